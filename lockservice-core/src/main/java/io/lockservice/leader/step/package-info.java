/** What all duties of a leader share: the replica around them, timers, and the budget of a step. */
@NullMarked
package io.lockservice.leader.step;

import org.jspecify.annotations.NullMarked;
