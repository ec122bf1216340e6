/** The calls that wait at the leader, and those that it has refused. */
@NullMarked
package io.lockservice.leader.call;

import org.jspecify.annotations.NullMarked;
