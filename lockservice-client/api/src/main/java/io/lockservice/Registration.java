package io.lockservice;

import java.util.concurrent.CompletableFuture;

/** A service instance that the client keeps registered. A registration is thread-safe. */
public interface Registration extends AutoCloseable {
    /** Returns the name of the service. */
    String service();

    /** Returns the id of the instance. */
    String id();

    /** Returns a future that completes when the cell has registered the instance for the first time. See {@link Subscription#started}. */
    CompletableFuture<Void> started();

    /**
     * Reports that the instance is ready to receive traffic. This does not override a failing health check or an operator's drain. This
     * method does not block.
     *
     * <p>The client stores the latest status, and keeps sending it until the cell has received it, even across an outage.
     *
     * @return a future that completes when the cell has received the status, or fails with {@link UnavailableException} if that takes
     *     longer than the client timeout
     */
    CompletableFuture<Void> reportUp();

    /** Reports that the instance is unhealthy, and should receive no traffic. See {@link #reportUp}. */
    CompletableFuture<Void> reportDown(String reason);

    /** Reports that the instance is still working, but should receive no new requests. See {@link #reportUp}. */
    CompletableFuture<Void> drain(String reason);

    /**
     * Deregisters the instance, and waits up to the client timeout for the cell to confirm. On an event loop, this method starts the
     * deregistration but does not wait. Calling this method again has no effect.
     */
    @Override
    void close();
}
