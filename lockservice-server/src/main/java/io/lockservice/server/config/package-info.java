/**
 * Reads the server's configuration file and command line. Everything is checked before the replica starts.
 *
 * <p>Numbers are declared with their defaults and bounds in {@link io.lockservice.settings.Setting}. The parts of a replica get the values,
 * and not the file.
 */
@NullMarked
package io.lockservice.server.config;

import org.jspecify.annotations.NullMarked;
