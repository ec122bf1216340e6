/**
 * Follows files without a session: {@link io.lockservice.client.watch.Watch} reports events, and
 * {@link io.lockservice.client.watch.TreeCache} keeps a local copy of a file or a tree.
 *
 * <p>Events reach the client in one of three ways:
 *
 * <ul>
 *   <li>If the client has a WebSocket connection, the replica pushes them.
 *   <li>Without a WebSocket connection, the client uses long polling.
 *   <li>Watches and tree caches in excess of {@code ClientOptions.maxWaitingCalls} fall back to polling once a second. If a poll returns
 *       events, the next poll follows immediately.
 * </ul>
 *
 * <p>While a listener is running, its watch or tree cache fetches no further events.
 *
 * <p>The executor that runs the listeners must not drop a task silently. It may reject a task, which the client then resubmits.
 */
@NullMarked
package io.lockservice.client.watch;

import org.jspecify.annotations.NullMarked;
