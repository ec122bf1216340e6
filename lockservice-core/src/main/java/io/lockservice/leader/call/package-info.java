/** Tracks the calls that wait at the leader, and those that the leader has refused. */
@NullMarked
package io.lockservice.leader.call;

import org.jspecify.annotations.NullMarked;
