/**
 * The code that all {@code lockctl} commands share: options, connection to the cell, output and errors.
 *
 * <p>Code for a single command belongs to its topic's package.
 */
@NullMarked
package io.lockservice.client.cli.shell;

import org.jspecify.annotations.NullMarked;
