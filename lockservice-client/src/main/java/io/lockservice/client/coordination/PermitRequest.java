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
 * A request for a permit. It takes a permit at once if the free permits outnumber the waiting requests. Otherwise it waits until it is
 * first in the queue, takes the next permit that becomes free, and lets the next request proceed.
 */
public final class PermitRequest extends PendingLock {
    /** After the wait time is over, how long the cell has to report the holders. */
    private static final long ANSWER_GRACE_MS = 500;

    /**
     * How long a {@code tryAcquire} lets the waiting requests take the free permits before it fails. The waiters may leave a permit over.
     */
    private static final long WAITERS_FIRST_MS = 2_000;

    private static final long DELAYED_POLL_MS = 500;
    private static final long POLL_MS = 20_000;

    private final Session session;
    private final String name;
    private final PermitOptions options;
    private final Promise<Void> cleanedUp = Promise.promise();

    /** The locks that the request holds or asks for, except a permit that it has delivered. */
    private final List<LockRequest> locks = new ArrayList<>();

    private @Nullable SemaphoreUse semaphoreUse;
    private @Nullable Waiting<Void> freeSlotWait;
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
            return semaphoreUse == null ? Future.succeededFuture() : cleanedUp.future();
        });
    }

    /** Starts the request and returns it. {@code nodes} throws if the semaphore's name is not valid in this cell. */
    PermitRequest start(Supplier<SemaphoreNodes> nodes) {
        begin(() -> {
            semaphoreUse = SemaphoreUse.enter(session, nodes.get());
            Duration wait = options.waitTime();
            if (wait != null && !isTry()) {
                deadline = loop.after(wait.toMillis(), this::onWaitTimeout);
            }
            PermitRounds.add(this);
        });
        return this;
    }

    SemaphoreUse use() {
        return Objects.requireNonNull(semaphoreUse, "the request has begun");
    }

    /** Whether the request is neither over nor in the queue. */
    boolean isNew() {
        return !isOver && !use().queued().contains(this);
    }

    /** Whether the request does not wait for others. */
    boolean isTry() {
        return options.waitTime() != null && options.waitTime().isZero();
    }

    /**
     * Tries to take the permit whose lock is the node {@code slot}. The result is true if the request has ended, and false if another
     * request was faster.
     */
    Future<Boolean> take(String slot) {
        if (isOver || !use().claim(slot)) {
            return Future.succeededFuture(isOver);
        }
        LockRequest slotRequest = request(slot, options.slot().waitAtMost(Duration.ZERO));
        return slotRequest.held().transform(result -> {
            if (result.succeeded() && !isOver) {
                locks.remove(slotRequest);
                deliver(result.result());
                return Future.succeededFuture(true);
            }
            use().unclaim(slot);
            if (isOver) {
                return Future.succeededFuture(true);
            }
            if (result.cause() instanceof LockHeldException
                    || Problems.isCode(result.cause(), ProblemCode.LOCK_DELAYED)) {
                locks.remove(slotRequest);
                return Future.succeededFuture(false);
            }
            return Future.failedFuture(result.cause());
        });
    }

    /**
     * Called when every permit is held or is due to a waiting request; {@code free} counts the latter. Joins the queue, unless this request
     * does not wait. Such a request fails if no permit is free, or after {@link #WAITERS_FIRST_MS}.
     */
    void onNoSparePermit(List<Reply.Holder> holders, int free) {
        if (isOver) {
            return;
        }
        if (!isTry()) {
            joinQueue();
            return;
        }
        if (behindWaitersSinceNanos == null) {
            behindWaitersSinceNanos = loop.nanoTime();
        }
        if (free == 0 || msSince(behindWaitersSinceNanos) >= WAITERS_FIRST_MS) {
            fail(refusal(holders));
        }
    }

    private void joinQueue() {
        SemaphoreNodes nodes = use().nodes();
        LockOptions queueOptions =
                LockOptions.exclusive().withNote(options.note()).withOwnActor();
        use().queued().add(this);
        if (use().queued().size() > 1) {
            request(nodes.newTicket(session.client()), queueOptions).held().onFailure(this::fail);
        }
        if (!isOver) {
            request(nodes.queue(), queueOptions).held().onComplete(head -> awaitSlot(), this::fail);
        }
    }

    private void awaitSlot() {
        if (!isOver) {
            Waiting<Void> waiting =
                    Waiting.in(session, use().nodes().slots(), "the wait for a permit of " + name, new FreeSlot());
            freeSlotWait = waiting;
            waiting.future().onFailure(this::fail);
        }
    }

    private LockRequest request(String node, LockOptions lockOptions) {
        LockRequest request = DistributedLock.of(session).request(node, lockOptions);
        locks.add(request);
        return request;
    }

    private void onWaitTimeout() {
        Future<List<Reply.Holder>> holders = use().holders();
        // Ask for the holders only briefly, because the caller's wait is over even if the cell does not respond.
        loop.within(ANSWER_GRACE_MS, holders)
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

    /** Hands the permit to the caller. The session's use of the semaphore now lasts until the permit is released or lost. */
    private void deliver(HeldLock permit) {
        SemaphoreUse currentUse = use();
        end().onComplete(cleanedUp);
        permit.atEnd(() -> {
            currentUse.unclaim(permit.name());
            currentUse.leave();
        });
        promise.complete(permit);
    }

    void fail(Throwable cause) {
        if (semaphoreUse == null) {
            promise.tryFail(cause);
        } else if (!isOver) {
            Future.join(end(), use().leave()).<Void>mapEmpty().onComplete(cleanedUp);
            promise.fail(cause);
        }
    }

    /** Releases what the request has in the cell: its queue entry, its ticket, or a permit that comes too late. */
    private Future<Void> end() {
        isOver = true;
        use().queued().remove(this);
        if (deadline != null) {
            deadline.cancel();
        }
        if (freeSlotWait != null) {
            freeSlotWait.cancel();
        }
        return Future.join(List.copyOf(locks).stream().map(LockRequest::abandon).toList())
                .mapEmpty();
    }

    /** The condition that a permit is free and could be taken. The request waits for it while it is first in the queue. */
    private final class FreeSlot implements Waiting.Condition<Void> {
        private boolean areAllHeld;

        @Override
        public Future<Boolean> isMet() {
            SemaphoreNodes nodes = use().nodes();
            return nodes.taken(session.client()).compose(taken -> {
                List<String> free = nodes.free(taken, List.of(use()));
                areAllHeld = free.isEmpty() && SemaphoreNodes.holders(taken).size() == taken.size();
                return takeOneOf(free.iterator());
            });
        }

        /**
         * Polls often unless all permits are held, because no event reports that a lock-delay has ended, or that this session has noticed
         * the loss of a permit.
         */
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
