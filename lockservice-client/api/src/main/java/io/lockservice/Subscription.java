package io.lockservice;

import java.util.concurrent.CompletableFuture;

/** A listener's subscription to the changes of a file or a service. Thread-safe. */
public interface Subscription extends AutoCloseable {
    /**
     * Completes when the first call of the listener has ended. Only a client that {@linkplain LockService.Builder#startInBackground starts in
     * the background} returns a subscription before that.
     *
     * @return fails if a close comes first, or if the cell has refused the last attempt. The client tries on after a refusal, so you may
     *     ask again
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
