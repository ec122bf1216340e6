/** The basis of the leader's duties: their interface to the replica, their timers, and the limit on the work in one step. */
@NullMarked
package io.lockservice.leader.step;

import org.jspecify.annotations.NullMarked;
