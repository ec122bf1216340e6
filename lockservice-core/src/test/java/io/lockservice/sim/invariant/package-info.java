/** Invariants of a cell, one class each. They see what can be observed from outside the replicas, and the state after the chosen log. */
@NullMarked
package io.lockservice.sim.invariant;

import org.jspecify.annotations.NullMarked;
