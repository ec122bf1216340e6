package io.lockservice.client.lock;

import io.lockservice.api.Name;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.ProblemException;
import io.lockservice.client.LockServiceException;
import io.lockservice.client.Operation;
import io.lockservice.client.Problems;
import io.lockservice.client.Session;
import io.lockservice.client.calls.LockApi;
import io.lockservice.client.internal.GivingBack;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The locks of a session (Burrows, section 2.4). A lock belongs to the session, not to a thread: any thread that has the
 * {@link HeldLock} may release it. A session can hold any number of locks.
 *
 * <p>A second request for a name in the same session waits until the first hold ends, unless both are shared.
 * Futures complete as {@link io.lockservice.client.LockServiceClient} describes, and fail with
 * a {@link LockServiceException}.
 */
public final class DistributedLock {
    private static final Set<ProblemCode> GONE =
            Set.of(ProblemCode.NOT_HELD, ProblemCode.NO_SUCH_NODE, ProblemCode.SEQUENCER_INVALID);

    private final Session session;
    private final LocalQueues queues;

    private DistributedLock(Session session) {
        this.session = session;
        this.queues = new LocalQueues(session);
    }

    /** The locks of {@code session}; always the same object. */
    public static DistributedLock of(Session session) {
        return session.recipe(DistributedLock.class, DistributedLock::new);
    }

    /**
     * Acquires the lock of the node {@code name}, and waits for it as long as {@code options} allow.
     *
     * @return the lock once it is held. Fails as {@link LockRequest#held()} does
     */
    public Future<HeldLock> acquire(String name, LockOptions options) {
        try {
            return request(name, options).held();
        } catch (LockServiceException e) {
            return Future.failedFuture(e);
        }
    }

    /**
     * Acquires the lock if it is free.
     *
     * @return the lock. Fails with {@link io.lockservice.client.LockHeldException}, which shows who holds it, if it is not free
     */
    public Future<HeldLock> tryAcquire(String name, LockOptions options) {
        return acquire(name, options.waitAtMost(Duration.ZERO));
    }

    /**
     * Same as {@link #acquire}, but the request can be cancelled.
     *
     * @throws LockServiceException {@code bad-name} or {@code wrong-cell}, which {@link #acquire} reports in its future
     */
    public LockRequest request(String name, LockOptions options) {
        String absolute = absolute(name);
        return request(absolute, options, LockApi.acquireLock(absolute).operation());
    }

    /** Same as {@link #request(String, LockOptions)}, but sends {@code put}, which may go through a handle for example. */
    public LockRequest request(String name, LockOptions options, Operation put) {
        LockRequest request = new LockRequest(this, absolute(name), options, put);
        request.begin();
        return request;
    }

    Session session() {
        return session;
    }

    LocalQueues queues() {
        return queues;
    }

    /**
     * Releases the grant that {@code sequencer} describes, but no newer one of {@code name} in the same session. Without a
     * sequencer it removes the session's queue entry, or releases the lock if that was granted in the meantime.
     */
    GivingBack giveBack(String name, @Nullable String sequencer) {

        return session.client()
                .retries()
                .giveBack(
                        "the lock of " + name,
                        session::execute,
                        LockApi.releaseLock(name).fencedBy(sequencer).operation(),
                        GONE);
    }

    /** The path of the node's lock in the HTTP API. */
    public static String path(String name) {
        return LockApi.getLock(name).operation().path();
    }

    private String absolute(String name) {
        try {
            return Name.parse(name, session.cell()).path();
        } catch (ProblemException e) {
            throw Problems.of(e);
        }
    }
}
