package io.lockservice.client.lock;

import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.client.LockHeldException;
import io.lockservice.client.LockServiceException;
import io.lockservice.client.Problems;
import io.vertx.core.Future;
import java.util.List;

/**
 * The result of waiting for a lock. Only the public methods of the clients convert a result into an exception.
 *
 * @hidden
 */
public sealed interface WaitResult {
    /** Returns the result as the public methods of the full client report it. They throw {@link LockHeldException} for all but a grant. */
    Future<HeldLock> toLock();

    /** Whether the cell rejected a request because the lock is held or in its lock-delay. */
    static boolean isBusy(Throwable failure) {
        return failure instanceof LockHeldException || Problems.isCode(failure, ProblemCode.LOCK_DELAYED);
    }

    /**
     * The caller holds the lock.
     *
     * @hidden
     */
    record Granted(HeldLock lock) implements WaitResult {
        @Override
        public Future<HeldLock> toLock() {
            return Future.succeededFuture(lock);
        }
    }

    /**
     * The request was still queued behind another request of its session, so the request never reached the cell.
     *
     * @hidden
     */
    record Queued(String name, String detail) implements WaitResult {
        @Override
        public Future<HeldLock> toLock() {
            return Future.failedFuture(new LockHeldException(detail, List.of(), 0));
        }
    }

    /**
     * The cell responded that the lock is not free.
     *
     * @hidden
     */
    record Busy(String name, LockServiceException refusal) implements WaitResult {
        /** Creates the result from the holders and the number of waiters that the cell reported. */
        public Busy(String name, String detail, List<Reply.Holder> holders, int waiters) {
            this(name, new LockHeldException(detail, holders, waiters));
        }

        @Override
        public Future<HeldLock> toLock() {
            return Future.failedFuture(refusal);
        }
    }

    /**
     * The wait expired before the cell responded, so the lock may be free.
     *
     * @hidden
     */
    record NoResponse(String detail) implements WaitResult {
        @Override
        public Future<HeldLock> toLock() {
            return Future.failedFuture(new LockHeldException(detail, List.of(), 0));
        }
    }
}
