/**
 * The {@code lockctl} commands for locks and sessions, including those that run a program while a lock is held.
 *
 * <p>Starting and stopping the program is in {@code cli.program}.
 */
@NullMarked
package io.lockservice.client.cli.lock;

import org.jspecify.annotations.NullMarked;
