/**
 * The client's asynchronous locks. A lock is held with a session, reports when it is lost, and has a fencing token.
 *
 * <p>Recipes that use a lock have their own packages. Blocking locks for threads are in {@code client.threadlock}.
 */
@NullMarked
package io.lockservice.client.lock;

import org.jspecify.annotations.NullMarked;
