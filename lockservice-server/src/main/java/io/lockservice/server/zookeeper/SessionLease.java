package io.lockservice.server.zookeeper;

import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.server.zookeeper.wire.Disconnect;

/**
 * Keeps a session alive while its client is heard, and knows for how long the client may hear from this replica.
 *
 * <p>A client counts itself as connected until two thirds of its timeout after the last frame that it got. Its session must outlast that. So
 * nothing goes to the client unless the leader has confirmed a lease that is long enough. The lease is a sixth longer than the timeout, which
 * lets most requests go without a keep-alive of their own.
 */
final class SessionLease {
    static final int MIN_TIMEOUT_MS = 1_000;
    static final int MAX_TIMEOUT_MS = 600_000;

    private static final long NANOS_PER_MS = 1_000_000;
    private static final long RETRY_MS = 100;

    private final ConnectionWaits waits;
    private final String session;
    private final int timeoutMs;
    private final Runnable onRenewed;
    private long askedNanos;
    private long heardNanos;
    private long safeUntilNanos;
    private boolean isAsking;
    private boolean isEnding;

    /** A lease of {@code leaseMs}, of which {@code remainingMs} were left at {@code askedNanos}. */
    SessionLease(
            ConnectionWaits waits,
            String session,
            long leaseMs,
            long remainingMs,
            long askedNanos,
            Runnable onRenewed) {
        this.waits = waits;
        this.session = session;
        this.timeoutMs = (int) (leaseMs - leaseMs / 7);
        this.onRenewed = onRenewed;
        this.askedNanos = askedNanos;
        this.heardNanos = System.nanoTime();
        confirm(remainingMs);
    }

    /** The lease for a client that asks for this timeout. */
    static long leaseMs(int askedMs) {
        int timeoutMs = Math.min(MAX_TIMEOUT_MS, Math.max(MIN_TIMEOUT_MS, askedMs));
        return timeoutMs + timeoutMs / 6L;
    }

    int timeoutMs() {
        return timeoutMs;
    }

    private void confirm(long remainingMs) {
        safeUntilNanos = askedNanos + (remainingMs - timeoutMs * 2L / 3) * NANOS_PER_MS;
    }

    /** The client has sent something, or may have. */
    void heard() {
        heardNanos = System.nanoTime();
        if (isDue()) {
            ask();
        }
    }

    private boolean isDue() {
        return heardNanos - askedNanos >= timeoutMs / 6 * NANOS_PER_MS;
    }

    /** Whether the client has been silent for its whole timeout. */
    boolean isSilent(long nowNanos) {
        return nowNanos - heardNanos > timeoutMs * NANOS_PER_MS;
    }

    /** Whether the client may get a frame now. If not, the next keep-alive decides. */
    boolean isSafe() {
        return isEnding || System.nanoTime() - safeUntilNanos < 0;
    }

    /** The client closes its session, so it relies on it no more. */
    void end() {
        isEnding = true;
    }

    private void ask() {
        if (isAsking || isEnding) {
            return;
        }
        isAsking = true;
        askedNanos = System.nanoTime();
        waits.call(
                new Request.KeepAlive(session, 0, Request.KeepAlive.NO_ACK),
                null,
                timeoutMs,
                answer -> answered(answer.reply()));
    }

    private void answered(Reply reply) {
        if (reply instanceof Reply.KeptAlive kept) {
            isAsking = false;
            confirm(kept.remainingMs());
            if (isDue()) {
                ask();
            }
            onRenewed.run();
        } else if (reply instanceof Reply.Failed failed && failed.problem().code() == ProblemCode.OVERLOADED) {
            waits.after(RETRY_MS, () -> {
                isAsking = false;
                ask();
            });
        } else if (reply instanceof Reply.Failed failed && !isEnding) {
            throw new Disconnect(failed.problem());
        }
    }
}
