package io.lockservice.client.lock;

import io.lockservice.client.Loop;
import io.lockservice.client.Pending;
import io.lockservice.client.Problems;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;

/**
 * Waits for several locks, one after the other in the order of their names. So such requests never wait for each other in a cycle. To
 * repeat a transaction until all are free would starve, because a transaction has no place in a queue. Confined to the loop.
 */
final class MultiLockRequest {
    /** How long a failure waits for the releases, so that its caller usually finds the locks free. */
    private static final long RELEASE_MS = 500;

    private final DistributedLock locks;
    private final Loop loop;
    private final Iterator<String> names;
    private final LockOptions options;
    private final long startNanos;
    private final List<LockRequest> requests = new ArrayList<>();
    private final Map<String, HeldLock> held = new TreeMap<>();
    private final Promise<HeldLocks> promise = Promise.promise();
    private boolean isOver;

    MultiLockRequest(DistributedLock locks, SortedSet<String> names, LockOptions options) {
        this.locks = locks;
        this.loop = locks.session().client().loop();
        this.names = names.iterator();
        // One actor for all locks, so that the cell knows what this call holds while it waits.
        this.options = (options.actor().isEmpty() ? options.withOwnActor() : options).withResolvedActor();
        this.startNanos = loop.nanoTime();
    }

    Pending<HeldLocks> begin() {
        Future<HeldLocks> result = loop.call(() -> {
            next();
            return promise.future();
        });
        return new Pending<>(
                        result,
                        () -> loop.execute(
                                () -> fail(new CancellationException("the request for locks was cancelled"))))
                .undoneBy(HeldLocks::release);
    }

    private void next() {
        if (isOver) {
            return;
        } else if (!names.hasNext()) {
            isOver = true;
            promise.complete(new HeldLocks(locks, held));
            return;
        }
        Duration wait = options.waitTime();
        String name = names.next();
        LockRequest request = locks.request(
                name, wait == null ? options : options.waitAtMost(wait.minusNanos(loop.nanoTime() - startNanos)));
        requests.add(request);
        request.held()
                .onComplete(
                        lock -> loop.execute(() -> got(lock)),
                        failure -> loop.execute(() -> fail(Problems.namingLock(name, failure))));
    }

    private void got(HeldLock lock) {
        lock.addInternalLossListener(this::fail);
        held.put(lock.name(), lock);
        next();
    }

    private void fail(Throwable why) {
        if (!isOver) {
            isOver = true;
            loop.within(
                            RELEASE_MS,
                            Future.join(
                                    requests.stream().map(LockRequest::abandon).toList()))
                    .onComplete(ignored -> promise.fail(why));
        }
    }
}
