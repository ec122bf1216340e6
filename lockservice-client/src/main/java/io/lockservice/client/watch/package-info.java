/**
 * Follows files without a session: {@link io.lockservice.client.watch.Watch} reports events, and
 * {@link io.lockservice.client.watch.TreeCache} keeps a local copy of a file or a tree.
 *
 * <p>The replica pushes events over the channel. Without a channel, the client polls. If there are more watches and tree caches than
 * {@code ClientOptions.maxWaitingCalls}, the extra ones poll once a second, and again at once after they got events.
 *
 * <p>The client fetches nothing more until a listener returns. An executor for listeners may refuse a task, which the client then offers
 * again, but must not drop it silently.
 */
@NullMarked
package io.lockservice.client.watch;

import org.jspecify.annotations.NullMarked;
