package io.lockservice.client.coordination;

import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.client.LockHeldException;
import io.lockservice.client.Loop;
import io.lockservice.client.Problems;
import io.lockservice.client.Session;
import io.lockservice.client.lock.DistributedLock;
import io.lockservice.client.lock.HeldLock;
import io.lockservice.client.lock.LockOptions;
import io.lockservice.client.lock.LockRequest;
import io.lockservice.client.lock.PendingLock;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A request for a permit. It takes one at once if more are free than requests wait. Otherwise it waits until it is first in the queue,
 * takes the next permit that becomes free, and lets the next request proceed.
 */
public final class PermitRequest extends PendingLock {
    /** After the wait time is over, how long the cell has to report the holders. */
    private static final long ANSWER_MS = 500;

    /** How long a request that does not wait gives the waiters to take the free permits. They may leave one. */
    private static final long WAITERS_FIRST_MS = 2_000;

    private static final long DELAYED_POLL_MS = 500;
    private static final long POLL_MS = 20_000;

    private final Session session;
    private final String name;
    private final PermitOptions options;
    private final Promise<Void> undone = Promise.promise();

    /** The locks that the request holds or asks for, except a permit that it has delivered. */
    private final List<LockRequest> locks = new ArrayList<>();

    private @Nullable SemaphoreUse use;
    private @Nullable Waiting<Void> atHead;
    private Loop.@Nullable Timer deadline;
    private @Nullable Long behindWaitersSinceNanos;
    private boolean isOver;

    PermitRequest(Session session, String name, PermitOptions options) {
        super(session.client().loop());
        this.session = session;
        this.name = name;
        this.options = options;
    }

    /**
     * Cancels the request and leaves the queue. Has no effect on a permit that is already held: release it instead.
     *
     * @return completes when the cell has nothing left of the request
     */
    @Override
    public Future<Void> cancel() {
        return loop.call(() -> {
            fail(new CancellationException("the request for a permit of " + name + " was cancelled"));
            return use == null ? Future.succeededFuture() : undone.future();
        });
    }

    /** {@code nodes} throws if the name is not one of this cell. */
    PermitRequest begun(Supplier<SemaphoreNodes> nodes) {
        begin(() -> {
            use = SemaphoreUse.enter(session, nodes.get());
            Duration wait = options.waitTime();
            if (wait != null && !isTry()) {
                deadline = loop.after(wait.toMillis(), this::timeIsOver);
            }
            PermitRounds.add(this);
        });
        return this;
    }

    SemaphoreUse use() {
        return Objects.requireNonNull(use, "the request has begun");
    }

    /** Whether the request is neither over nor in the queue. */
    boolean isNew() {
        return !isOver && !use().queued().contains(this);
    }

    /** Whether the request does not wait for others. */
    boolean isTry() {
        return options.waitTime() != null && options.waitTime().isZero();
    }

    /** Tries to take this slot. Returns true if the request is over, and false if somebody else was faster. */
    Future<Boolean> take(String slot) {
        if (isOver || !use().claim(slot)) {
            return Future.succeededFuture(isOver);
        }
        LockRequest taking = request(slot, options.slot().waitAtMost(Duration.ZERO));
        return taking.held().transform(result -> {
            if (result.succeeded() && !isOver) {
                locks.remove(taking);
                deliver(result.result());
                return Future.succeededFuture(true);
            }
            use().unclaim(slot);
            if (isOver) {
                return Future.succeededFuture(true);
            }
            if (result.cause() instanceof LockHeldException
                    || Problems.isCode(result.cause(), ProblemCode.LOCK_DELAYED)) {
                locks.remove(taking);
                return Future.succeededFuture(false);
            }
            return Future.failedFuture(result.cause());
        });
    }

    /** The {@code free} permits, if there are any, are for requests that wait. */
    void noneIsSpare(List<Reply.Holder> holders, int free) {
        if (isOver) {
            return;
        }
        if (!isTry()) {
            queue();
            return;
        }
        if (behindWaitersSinceNanos == null) {
            behindWaitersSinceNanos = loop.nanoTime();
        }
        if (free == 0 || msSince(behindWaitersSinceNanos) >= WAITERS_FIRST_MS) {
            fail(refusal(holders));
        }
    }

    private void queue() {
        SemaphoreNodes nodes = use().nodes();
        LockOptions place = LockOptions.exclusive().withNote(options.note()).withOwnActor();
        use().queued().add(this);
        if (use().queued().size() > 1) {
            request(nodes.newTicket(session.client()), place).held().onFailure(this::fail);
        }
        if (!isOver) {
            request(nodes.queue(), place).held().onComplete(head -> awaitSlot(), this::fail);
        }
    }

    private void awaitSlot() {
        if (!isOver) {
            Waiting<Void> waiting =
                    Waiting.in(session, use().nodes().slots(), "the wait for a permit of " + name, new FreeSlot());
            atHead = waiting;
            waiting.future().onFailure(this::fail);
        }
    }

    private LockRequest request(String node, LockOptions how) {
        LockRequest request = DistributedLock.of(session).request(node, how);
        locks.add(request);
        return request;
    }

    private void timeIsOver() {
        Future<List<Reply.Holder>> holders = use().holders();
        // The caller's wait time is over, even if the cell does not respond.
        loop.within(ANSWER_MS, holders)
                .onComplete(ignored -> fail(
                        holders.succeeded()
                                ? refusal(holders.result())
                                : new LockHeldException(
                                        "the cell did not answer in time whether a permit of " + name + " is free"
                                                + session.client().retries().becauseOfIdentity(),
                                        List.of(),
                                        0)));
    }

    private LockHeldException refusal(List<Reply.Holder> holders) {
        int permits = use().nodes().permits();
        return new LockHeldException(
                holders.size() + " of the " + permits + " permits of " + name + " were taken after "
                        + waitedMs() + " ms"
                        + (holders.size() < permits
                                ? "; any other was for an earlier request or in its lock-delay"
                                : ""),
                holders,
                0);
    }

    private long msSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(loop.nanoTime() - nanos);
    }

    /** The permit replaces the request as a user of the semaphore. */
    private void deliver(HeldLock permit) {
        SemaphoreUse its = use();
        end().onComplete(undone);
        permit.atEnd(() -> {
            its.unclaim(permit.name());
            its.leave();
        });
        promise.complete(permit);
    }

    void fail(Throwable why) {
        if (use == null) {
            promise.tryFail(why);
        } else if (!isOver) {
            Future.join(end(), use().leave()).<Void>mapEmpty().onComplete(undone);
            promise.fail(why);
        }
    }

    /** Releases what the request has in the cell: its queue entry, its ticket, or a permit that comes too late. */
    private Future<Void> end() {
        isOver = true;
        use().queued().remove(this);
        if (deadline != null) {
            deadline.cancel();
        }
        if (atHead != null) {
            atHead.cancel();
        }
        return Future.join(List.copyOf(locks).stream().map(LockRequest::abandon).toList())
                .mapEmpty();
    }

    /** What the request waits for while it holds the queue's lock. */
    private final class FreeSlot implements Waiting.Condition<Void> {
        private boolean areAllHeld;

        @Override
        public Future<Boolean> look() {
            SemaphoreNodes nodes = use().nodes();
            return nodes.taken(session.client()).compose(taken -> {
                List<String> free = nodes.free(taken, List.of(use()));
                areAllHeld = free.isEmpty() && SemaphoreNodes.holders(taken).size() == taken.size();
                return takeOneOf(free.iterator());
            });
        }

        /** No event reports the end of a lock-delay, or that this session has noticed the loss of a permit. */
        @Override
        public long pollMs() {
            return areAllHeld ? POLL_MS : DELAYED_POLL_MS;
        }

        private Future<Boolean> takeOneOf(Iterator<String> free) {
            return free.hasNext()
                    ? take(free.next()).compose(over -> over ? Future.succeededFuture(true) : takeOneOf(free))
                    : Future.succeededFuture(false);
        }
    }
}
