/**
 * The {@code lockctl} commands for files, directories and their events.
 *
 * <p>Options and output that other commands need too are in {@code cli.shell}.
 */
@NullMarked
package io.lockservice.client.cli.node;

import org.jspecify.annotations.NullMarked;
