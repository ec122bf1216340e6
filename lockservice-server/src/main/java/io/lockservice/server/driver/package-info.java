/**
 * Runs the replica on its event loop: collects its inputs and carries out its effects.
 *
 * <p>This package also defines the driver's interfaces. The HTTP and DNS servers call the replica through
 * {@link io.lockservice.server.driver.ReplicaCalls}. The interfaces to the disk and the network are implemented in {@code storage} and
 * {@code bus}. Every decision about locks or the log belongs to the core.
 */
@NullMarked
package io.lockservice.server.driver;

import org.jspecify.annotations.NullMarked;
