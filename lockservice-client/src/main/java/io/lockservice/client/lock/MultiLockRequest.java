package io.lockservice.client.lock;

import io.lockservice.client.LockServiceException;
import io.lockservice.client.Problems;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;

/**
 * Waits for several locks, one after the other in the order of their names. So such requests never wait for each other in a cycle. To
 * repeat a transaction until all are free would starve, because a transaction has no place in a queue. The result has the last lock,
 * whose token is the newest. Confined to the loop.
 *
 * @hidden
 */
public final class MultiLockRequest extends PendingLock {
    /** How long a failure waits for the releases, so that its caller usually finds the locks free. */
    private static final long RELEASE_MS = 500;

    private final DistributedLock locks;
    private final Iterator<String> names;
    private final LockOptions options;
    private final List<LockRequest> requests = new ArrayList<>();
    private final Map<String, HeldLock> held = new TreeMap<>();
    private boolean isOver;

    private MultiLockRequest(DistributedLock locks, Collection<String> names, LockOptions options) {
        super(locks.session().client().loop());
        this.locks = locks;
        this.names = locks.sortedAbsoluteNames(names).iterator();
        // One actor for all locks, so that the cell knows what this call holds while it waits.
        this.options = (options.actor().isEmpty() ? options.withOwnActor() : options).withResolvedActor();
    }

    /** Starts a request for at least one lock. */
    public static MultiLockRequest start(DistributedLock locks, Collection<String> names, LockOptions options) {
        MultiLockRequest request = new MultiLockRequest(locks, names, options);
        request.begin(request::next);
        return request;
    }

    /** Returns all locks. Call this method once, after the grant. */
    public HeldLocks locks() {
        return new HeldLocks(locks, held);
    }

    @Override
    public Future<Void> cancel() {
        loop.execute(() -> end(null, new CancellationException("the request for locks was cancelled")));
        return result().<Void>mapEmpty().otherwiseEmpty();
    }

    private void next() {
        Duration wait = options.waitTime();
        String name = names.next();
        LockRequest request =
                locks.request(name, wait == null ? options : options.waitAtMost(wait.minusMillis(waitedMs())));
        requests.add(request);
        request.result()
                .onComplete((result, failure) -> loop.execute(() -> {
                    if (result instanceof WaitResult.Granted granted) {
                        granted(granted);
                    } else if (result instanceof WaitResult.Busy busy) {
                        end(
                                new WaitResult.Busy(
                                        name, (LockServiceException) Problems.namingLock(name, busy.refusal())),
                                null);
                    } else {
                        end(result, failure);
                    }
                }));
    }

    private void granted(WaitResult.Granted granted) {
        granted.lock().addInternalLossListener(loss -> end(null, loss));
        held.put(granted.lock().name(), granted.lock());
        if (!isOver && names.hasNext()) {
            next();
        } else if (!isOver) {
            isOver = true;
            outcome.complete(granted);
        }
    }

    private void end(@Nullable WaitResult result, @Nullable Throwable failure) {
        if (!isOver) {
            isOver = true;
            loop.within(
                            RELEASE_MS,
                            Future.join(
                                    requests.stream().map(LockRequest::abandon).toList()))
                    .onComplete(ignored -> outcome.complete(result, failure));
        }
    }
}
