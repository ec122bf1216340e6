package io.lockservice;

import java.util.concurrent.CompletableFuture;

/** A listener's subscription to the changes of a file or a service. A subscription is thread-safe. */
public interface Subscription extends AutoCloseable {
    /**
     * Returns a future that completes when the first call to the listener has finished. Only a client that
     * {@linkplain LockService.Builder#startInBackground starts in the background} returns a subscription before that point.
     *
     * @return a future that fails if the subscription or the client is closed first, or if the cell rejected the most recent attempt. The
     *     client keeps retrying after a rejection, so you can call this method again
     */
    default CompletableFuture<Void> started() {
        return CompletableFuture.completedFuture(null);
    }

    /**
     * Stops calling the listener. This method does not wait for a running listener to return, so a listener may close its own subscription.
     */
    @Override
    void close();
}
