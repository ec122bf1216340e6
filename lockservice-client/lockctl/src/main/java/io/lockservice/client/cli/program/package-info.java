/**
 * Runs a user's program for {@code lockctl}, and stops it together with all processes it has started.
 *
 * <p>The commands decide when a program may run, for example only while a lock is held.
 */
@NullMarked
package io.lockservice.client.cli.program;

import org.jspecify.annotations.NullMarked;
