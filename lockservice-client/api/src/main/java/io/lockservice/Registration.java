package io.lockservice;

import java.util.concurrent.CompletableFuture;

/** An instance that the client keeps registered. Thread-safe. */
public interface Registration extends AutoCloseable {
    /** Completes when the cell has registered the instance for the first time. See {@link Subscription#started}. */
    default CompletableFuture<Void> started() {
        return CompletableFuture.completedFuture(null);
    }

    /**
     * Reports that the instance should get traffic. That overrides neither its check nor an operator's drain. Does not block.
     *
     * <p>The client keeps the last report, and sends it until the cell has it, also after an outage.
     *
     * @return completes when the cell has the report. Fails with {@link UnavailableException} if that takes longer than the timeout
     */
    default CompletableFuture<Void> reportUp() {
        throw Providers.missing(this);
    }

    /** Reports that the instance does not work. See {@link #reportUp}. */
    default CompletableFuture<Void> reportDown(String reason) {
        throw Providers.missing(this);
    }

    /** Reports that the instance still works, but should get no new requests. See {@link #reportUp}. */
    default CompletableFuture<Void> drain(String reason) {
        throw Providers.missing(this);
    }

    /**
     * Deregisters the instance, and waits up to the client's timeout for the cell to confirm. On an event loop, the deregistration starts but this method
     * does not wait. A second call does nothing.
     */
    @Override
    void close();
}
