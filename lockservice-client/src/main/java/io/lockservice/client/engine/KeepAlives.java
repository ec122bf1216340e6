package io.lockservice.client.engine;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockservice.client.calls.ApiCall;
import io.lockservice.client.calls.ApiRequest;
import io.lockservice.client.calls.SessionApi;
import io.lockservice.client.time.Lease;
import io.lockservice.client.time.Loop;
import io.lockservice.client.transport.Lane;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a session alive (Burrows, section 2.8). One keep-alive is always waiting at the cell, so that the cell can
 * deliver events immediately. The next keep-alive acknowledges those events. If a waiting keep-alive fails or is late,
 * the client sends one that does not wait, and retries it at all replicas until one responds. Every response renews the
 * lease. This class must be used only on the client's event loop.
 *
 * <p>As long as no keep-alive fails, half of the lease always remains, so an application may reserve that much time for
 * stopping its work. The lease starts at the time when the keep-alive was sent, plus the wait time that the cell
 * reports.
 */
public final class KeepAlives {
    /**
     * The percentage of the lease that remains after a keep-alive has waited. It is half of the lease plus a margin for
     * the round trips.
     */
    private static final int RESERVE_PERCENT = 54;

    private static final int PAUSES_PER_LEASE = 12;

    /** This limit is shorter than the timeouts of common proxies. */
    private static final long MAX_WAIT_MS = 20_000;

    private final Failover failover;
    private final String session;
    private final Lease lease;
    private final Listener listener;
    private final Loop loop;
    private final int driftPercent;
    private long leaseMs;
    private long ack;
    private long waitedNanos;
    private boolean stopped;
    private boolean blocksWriters;
    private Loop.@Nullable Timer timer;
    private @Nullable CellCall<?> inProgress;

    /** Receives the results of the keep-alives. */
    public interface Listener {
        /**
         * Reports that the cell has extended the lease until {@code endNanos}, on the clock {@link Loop#elapsedNanos}.
         */
        void renewed(long endNanos);

        /** Delivers an event from the cell. The next keep-alive acknowledges it. */
        void event(JsonNode event);

        /** Reports that a keep-alive has failed. The keep-alives continue unless the session has ended. */
        void failed(Throwable failure);
    }

    /** Creates the keep-alives of a new session with its initial lease. Nothing is sent before {@link #start}. */
    public KeepAlives(
            Failover failover, String session, long leaseMs, Lease lease, int driftPercent, Listener listener) {
        this.failover = failover;
        this.session = session;
        this.leaseMs = leaseMs;
        this.lease = lease;
        this.driftPercent = driftPercent;
        this.listener = listener;
        this.loop = failover.loop();
        // The first keep-alive does not wait if opening the session took long. 0 would be wrong here, because a
        // monotonic clock may be negative.
        this.waitedNanos = loop.elapsedNanos();
    }

    public void start() {
        send();
    }

    /**
     * Sets whether the session has a cache. Writers wait for the keep-alives of such a session, so it reconnects
     * without a pause.
     */
    public void setBlocksWriters(boolean value) {
        blocksWriters = value;
    }

    /** Stops renewing the lease. */
    public void stop() {
        stopped = true;
        if (timer != null) {
            timer.cancel();
        }
        if (inProgress != null) {
            inProgress.cancel(new IllegalStateException("the session is no longer renewed"));
        }
    }

    /** Sends a keep-alive. It waits at the cell only if half of the lease will remain afterwards. */
    private void send() {
        send(hasTimeToWait());
    }

    private boolean hasTimeToWait() {
        return leftMs() - waitMs() >= leaseMs / 2;
    }

    private long leftMs() {
        return TimeUnit.NANOSECONDS.toMillis(lease.remainingNanos(loop.nanoTime(), loop.sleptNanos()));
    }

    private void send(boolean waits) {
        long waitMs = waits ? waitMs() : 0;
        waitedNanos = waits ? loop.elapsedNanos() : waitedNanos;
        ApiCall<SessionApi.KeptAlive> call = keepAlive(waitMs);
        CellCall<Failover.Result> started = failover.start(call.operation());
        inProgress = started;
        started.resendAs(keepAlive(0).operation(), result -> {
            if (!stopped) {
                // Ignore the events of this response. They are not acknowledged, so the cell sends them again.
                extendLease(call.read(result.response()), result.sentNanos());
            }
        });
        started.future().onComplete((result, failure) -> {
            if (stopped) {
                return;
            }
            if (result != null) {
                renewed(call.read(result.response()), result.sentNanos(), started.tried() == 1 ? waitMs : 0);
            } else if (failure != null) {
                failed(failure, waits);
            }
        });
    }

    /**
     * Creates a keep-alive. The pauses between its retries are short compared to the lease. A keep-alive that waits at
     * the cell is sent only once, because its retry must not wait again.
     *
     * @param waitMs how long the cell may wait for events; 0 for no wait
     */
    private ApiCall<SessionApi.KeptAlive> keepAlive(long waitMs) {
        long attemptMs = Math.max(200, leaseMs / 6);
        boolean waits = waitMs > 0;
        ApiRequest.Timing timing = new ApiRequest.Timing(
                leaseMs, attemptMs, waitMs, Math.max(50, leaseMs / 24), Lane.KEEP_ALIVE, waits, null);
        return SessionApi.keepAlive(session, ack, timing);
    }

    private long waitMs() {
        long reserveMs = leaseMs * RESERVE_PERCENT / 100;
        long spareMs = leftMs() - reserveMs;
        return Math.min(MAX_WAIT_MS, Math.max(pauseMs(), spareMs));
    }

    private void renewed(SessionApi.KeptAlive response, long sentNanos, long requestedWaitMs) {
        long tookMs = extendLease(response, sentNanos);
        boolean hasNewEvents = deliverNewEvents(response.events());
        if (!stopped) {
            next(tookMs, requestedWaitMs, hasNewEvents);
        }
    }

    /** Extends the lease, and returns how long the response took, in milliseconds. */
    private long extendLease(SessionApi.KeptAlive response, long sentNanos) {
        leaseMs = Math.max(1, Objects.requireNonNullElse(response.leaseMs(), leaseMs));
        long remainingMs = Math.min(leaseMs, Objects.requireNonNullElse(response.remainingMs(), leaseMs));
        long tookMs = TimeUnit.NANOSECONDS.toMillis(loop.elapsedNanos() - sentNanos);
        long waitedMs = Math.max(0, Math.min(tookMs, response.waitedMs()));
        listener.renewed(Lease.endNanos(sentNanos, waitedMs + remainingMs, driftPercent));
        return tookMs;
    }

    private boolean deliverNewEvents(List<SessionApi.Event> events) {
        boolean hasNewEvents = false;
        for (SessionApi.Event event : events) {
            if (event.seq() > ack && !stopped) {
                ack = event.seq();
                hasNewEvents = true;
                listener.event(event.json());
            }
        }
        return hasNewEvents;
    }

    /**
     * Sends the next keep-alive, after a pause if the client would otherwise send them in a tight loop. That happens if
     * a response without events arrived earlier than requested, if every waiting keep-alive fails and only the retries
     * succeed, or if too little of the lease remains to wait.
     */
    private void next(long tookMs, long requestedWaitMs, boolean hasNewEvents) {
        boolean waited = requestedWaitMs > 0;
        long sinceWaitMs = TimeUnit.NANOSECONDS.toMillis(loop.elapsedNanos() - waitedNanos);
        long pauseMs = waited
                ? Math.min(requestedWaitMs, waitMs()) - tookMs
                : pauseMs() - (hasTimeToWait() ? sinceWaitMs : tookMs);
        if (hasNewEvents || pauseMs <= 0 || (waited && tookMs >= requestedWaitMs / 2)) {
            send();
        } else {
            timer = loop.after(pauseMs, this::send);
        }
    }

    private long pauseMs() {
        return Math.max(50, leaseMs / PAUSES_PER_LEASE);
    }

    /**
     * Retries after a failure. Any failure other than the end of the session may be temporary, so the retries continue
     * as long as the session may be alive.
     */
    private void failed(Throwable failure, boolean waited) {
        listener.failed(failure);
        if (stopped) {
            return;
        }
        long spareMs =
                leftMs() - leaseMs * RESERVE_PERCENT / 100 - failover.detector().slowMs();
        if (!waited) {
            timer = loop.after(pauseMs(), () -> send(false));
        } else if (spareMs > 0 && !blocksWriters) {
            timer = loop.after(failover.retries().spreadMs(spareMs), () -> send(false));
        } else {
            send(false);
        }
    }
}
