/**
 * The {@code lockctl} commands that register and find services.
 *
 * <p>Starting and stopping the registered program is in {@code cli.program}.
 */
@NullMarked
package io.lockservice.client.cli.registry;

import org.jspecify.annotations.NullMarked;
