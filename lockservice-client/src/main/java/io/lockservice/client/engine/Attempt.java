package io.lockservice.client.engine;

import io.lockservice.api.ProblemCode;
import io.lockservice.client.calls.ApiRequest;
import io.lockservice.client.calls.Problems;
import io.lockservice.client.time.Loop;
import io.lockservice.client.transport.Address;
import io.lockservice.client.transport.Call;
import io.lockservice.client.transport.Lane;
import io.lockservice.client.transport.Push;
import io.lockservice.client.transport.Response;
import io.vertx.core.Promise;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One request to one replica. This class must be used only on the client's event loop. */
final class Attempt {
    /**
     * The assumed speed of a slow link. It is used to estimate how long sending a body takes, because the client cannot
     * see how much of the body has arrived.
     */
    private static final long BYTES_PER_SECOND = 8_000;

    /** Sending a body may use at most a third of the timeout, because two replicas of five may not respond. */
    private static final int BODY_TIMEOUT_DIVISOR = 3;

    final Address address;
    final long sentNanos;

    /** The attempt timeout, which begins when the response is due. */
    final long timeoutMs;

    /** How long after the sending the response is due. */
    final long dueAfterMs;

    /**
     * The reason why this attempt ended without a final response. It is null while the attempt is open, and after a
     * 401.
     */
    @Nullable
    Throwable failure;

    private final Loop loop;
    private final ApiRequest operation;
    private final Promise<Void> end = Promise.promise();
    private volatile long dueNanos;

    Attempt(Failover failover, ApiRequest operation, Address address, long sentNanos) {
        this.loop = failover.loop();
        this.operation = operation;
        this.address = address;
        this.sentNanos = sentNanos;
        this.timeoutMs = Math.max(1, failover.attemptMs(operation) / (isKeepAlive() ? 2 : 1));
        long bytes = operation.body() == null ? 0 : operation.body().length();
        long bodyMs = Math.min(bytes * 1_000 / BYTES_PER_SECOND, failover.withinMs(operation) / BODY_TIMEOUT_DIVISOR);
        this.dueAfterMs = operation.timing().waitMs() + bodyMs;
        this.dueNanos = loop.nanoTime() + TimeUnit.MILLISECONDS.toNanos(dueAfterMs);
    }

    boolean isKeepAlive() {
        return operation.timing().lane() == Lane.KEEP_ALIVE;
    }

    /**
     * Returns the priority of this call as a probe of the failure detector. A write is the worst probe, because it may
     * be waiting for a disk. A keep-alive is the best, because it also renews a lease.
     */
    int priority() {
        return isKeepAlive() ? 2 : isWrite() ? 0 : 1;
    }

    boolean isWrite() {
        return operation.isWrite() && !isKeepAlive();
    }

    boolean isLongPoll() {
        return operation.timing().waitMs() > 0;
    }

    boolean isStale() {
        return Call.isStale(operation.path());
    }

    boolean hasFailedWith(ProblemCode... codes) {
        return failure != null && Problems.isCode(failure, Set.of(codes));
    }

    /** Returns whether this attempt was sent to the same address as {@code other}, and no earlier. */
    boolean sharesConnection(Attempt other) {
        return address.equals(other.address) && sentNanos - other.sentNanos >= 0;
    }

    Push push(Consumer<Response> interim) {
        return new Push(interim, end.future(), () -> dueNanos = loop.nanoTime());
    }

    /**
     * Returns the latency of the response minus the requested wait time. The result is negative if a long poll returned
     * early.
     */
    long tookMs(long nowNanos) {
        return TimeUnit.NANOSECONDS.toMillis(nowNanos - sentNanos)
                - operation.timing().waitMs();
    }

    /**
     * Returns the time since the response was due, or since its last part arrived. The result is negative while no
     * response is due.
     */
    long delayMs() {
        return TimeUnit.NANOSECONDS.toMillis(loop.nanoTime() - dueNanos);
    }

    /**
     * Cancels the request at the replica. Cancelling closes an HTTP connection, so an attempt is usually left open when
     * its operation ends.
     */
    void abandon() {
        end.tryFail(new CancellationException("the attempt was given up"));
    }
}
