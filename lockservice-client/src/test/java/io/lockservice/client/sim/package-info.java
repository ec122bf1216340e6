/**
 * Drives the recipes of the client through faults, on virtual time. A {@link io.lockservice.client.sim.Run} follows from
 * one seed: programs with production clients use a production replica behind the production HTTP resources.
 */
@NullMarked
package io.lockservice.client.sim;

import org.jspecify.annotations.NullMarked;
