package io.lockservice.server.http.exchange;

import io.lockservice.api.Problem;
import io.lockservice.server.admission.Limit;
import io.lockservice.server.admission.ReplyQueue;
import io.lockservice.server.driver.LoopThrottler;
import io.lockservice.server.http.transport.RequestTransport;
import io.vertx.core.Context;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The wait of one request in the {@link ReplyQueue}. Threading: the event loop of the request. */
public final class ReplyTurn {
    private final Exchange exchange;
    private final RequestTransport transport;
    private final long sinceNanos;
    private ReplyQueue.@Nullable Claim claim;
    private Runnable repeat;
    private Consumer<Problem> refuse;
    private Runnable endTimer = () -> {};
    private boolean isWatcher;
    private boolean hasWaited;

    /** The request's timeout runs from {@code sinceNanos}, which for a long poll is the end of its {@code waitMs}. */
    ReplyTurn(Exchange exchange, RequestTransport transport, long sinceNanos) {
        this.exchange = exchange;
        this.transport = transport;
        this.sinceNanos = sinceNanos;
        this.repeat = () -> exchange.route().repeat(exchange);
        this.refuse = exchange::fail;
    }

    /** Sets what makes the reply again after a wait, instead of the route's whole handler. It must keep no large answer. */
    public void repeatWith(Runnable action) {
        repeat = action;
    }

    /** Marks a long poll or a stream. Its small replies take turns too, because one write wakes thousands. {@code onTimeout} ends it. */
    public void watches(Consumer<Problem> onTimeout) {
        isWatcher = true;
        refuse = onTimeout;
    }

    /** Whether a reply of about this length has to wait. If so, drop it: the request is repeated at its turn, or refused at its timeout. */
    public boolean mustWait(long bytes) {
        boolean isSmall = bytes < ReplyQueue.SMALL_BYTES;
        if (transport.isOver() || (isSmall && !isWatcher)) {
            return false;
        }
        if (claim == null) {
            Context loop = transport.loop();
            claim = exchange.caller()
                    .replies()
                    .claim((ms, task) -> LoopThrottler.afterWrites(loop, ms, task), () -> exchange.guard(this::resume));
        }
        // A channel sends long bodies in Base64.
        if (claim.take(isSmall || exchange.hasOwnConnection() ? bytes : bytes + bytes / 3)) {
            return false;
        }
        hasWaited = true;
        exchange.waiting().noticeLeaving();
        if (!exchange.waiting().isStream()) {
            transport.dropHeaders();
            EventSource source = exchange.events();
            endTimer = source.after(leftOf(source.timeoutMs()), () -> {
                end();
                refuse.accept(Limit.REPLY_BYTES.refusal());
            });
        }
        return true;
    }

    /** What the waits have left of the request's timeout. */
    long leftOf(long timeoutMs) {
        return hasWaited ? Math.max(1, timeoutMs - (System.nanoTime() - sinceNanos) / 1_000_000) : timeoutMs;
    }

    private void resume() {
        endTimer.run();
        exchange.waiting().check();
        if (!transport.isOver() && !exchange.waiting().isRefused()) {
            repeat.run();
        }
    }

    /** Gives up the place or the room. A stream calls this before each write. */
    public void end() {
        hasWaited = false;
        endTimer.run();
        if (claim != null) {
            claim.release();
        }
    }
}
