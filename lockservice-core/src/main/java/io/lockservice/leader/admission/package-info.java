/** Decides whether a write may go into the log, and counts the writes that are in flight. */
@NullMarked
package io.lockservice.leader.admission;

import org.jspecify.annotations.NullMarked;
