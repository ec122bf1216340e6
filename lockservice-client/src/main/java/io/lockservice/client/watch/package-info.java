/**
 * Follows files without a session: {@link io.lockservice.client.watch.Watch} reports events, and
 * {@link io.lockservice.client.watch.TreeCache} keeps a local copy of a file or a tree.
 *
 * <p>The replica pushes events over the client's WebSocket channel. Without a channel, the client uses long polls. If there are more
 * watches and tree caches than {@code ClientOptions.maxWaitingCalls}, the extra ones poll once a second, or immediately if their previous
 * poll returned events.
 *
 * <p>While a listener is running, its watch or tree cache fetches no further events. If the listeners' executor rejects a task, the client
 * submits it again. The executor must not drop a task silently.
 */
@NullMarked
package io.lockservice.client.watch;

import org.jspecify.annotations.NullMarked;
