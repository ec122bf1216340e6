/**
 * Predicts what a call would cost in the current replicated state, and which pending work it would conflict with. Only the leader uses the
 * predictions. They never affect the result of applying a command, so a new release may change them without making replicas diverge.
 */
@NullMarked
package io.lockservice.cell.forecast;

import org.jspecify.annotations.NullMarked;
