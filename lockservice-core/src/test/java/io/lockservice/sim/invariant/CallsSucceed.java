package io.lockservice.sim.invariant;

import static io.lockservice.sim.cluster.Scheduler.MS;

import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.sim.cluster.Scheduler;
import java.util.function.Consumer;

/**
 * Under mild faults every call succeeds within the default timeout. So no session that is renewed expires, because its next keep-alive
 * would fail. The time of a keep-alive begins after the wait that it has asked for. The time of a write begins again at the end of each
 * stall of a majority of the disks.
 */
public final class CallsSucceed {
    /** The timeout of a call that names none. */
    public static final long WITHIN_MS = 5_000;

    private final Scheduler scheduler;
    private long writableFromNanos;
    private long succeeded;

    /** Checks calls in the true time of {@code scheduler}. */
    public CallsSucceed(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /** A majority of the disks stalls for the next {@code nanos}. */
    public void writesWaitFor(long nanos) {
        writableFromNanos = scheduler.now() + nanos;
    }

    /** A client sends {@code request} to {@code replica} now. It must pass the reply to the result. */
    public Consumer<Reply> sent(int replica, Request request) {
        Open call = new Open(replica, request);
        long waitMs = request instanceof Request.KeepAlive keepAlive ? keepAlive.waitMs() : 0;
        scheduler.after((waitMs + WITHIN_MS) * MS, call::check);
        return call::answered;
    }

    /** The number of calls that were answered. */
    public long succeeded() {
        return succeeded;
    }

    private final class Open {
        private final int replica;
        private final Request request;
        private final long sentMs = scheduler.now() / MS;
        private boolean isAnswered;

        Open(int replica, Request request) {
            this.replica = replica;
            this.request = request;
        }

        void answered(Reply reply) {
            if (reply instanceof Reply.Failed) {
                throw violation("fails: " + reply);
            }
            isAnswered = true;
            succeeded++;
        }

        void check() {
            if (isAnswered) {
                return;
            }
            long leftNanos = writableFromNanos + WITHIN_MS * MS - scheduler.now();
            if (!(request instanceof Request.Write) || leftNanos <= 0) {
                throw violation("times out");
            }
            scheduler.after(leftNanos, this::check);
        }

        private Violation violation(String what) {
            return new Violation(
                    CallsSucceed.class, request + ", sent to replica " + replica + " at " + sentMs + " ms, " + what);
        }
    }
}
