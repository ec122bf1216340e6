package io.lockservice.client.service;

import io.lockservice.LockService;
import io.lockservice.client.internal.log.PlainLog;
import io.lockservice.client.internal.session.SessionKeeper;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Closes a service: tells the work and serves it until it has ended. Then ends all requests, and releases. Confined to the loop. */
final class Shutdown {
    private static final System.Logger LOG = PlainLog.of(LockService.class);
    private static final long UNWIND_MS = 1_000;

    private final Calls calls;
    private final SessionKeeper sessions;
    private final @Nullable Thread closer;
    private final Set<ClientHold> holds = new LinkedHashSet<>();
    private final Promise<Void> workEnded = Promise.promise();
    private int awaited = 1;

    /** {@code closer} is the thread that waits for the close. */
    Shutdown(Calls calls, SessionKeeper sessions, @Nullable Thread closer) {
        this.calls = calls;
        this.sessions = sessions;
        this.closer = closer;
    }

    Future<Void> begin() {
        long timeoutMs = calls.client.retries().operationTimeoutMs();
        List.copyOf(calls.holds).forEach(this::await);
        long limitMs = holds.stream().mapToLong(ClientHold::stopLeftMs).reduce(timeoutMs, Math::max);
        Future<Void> resources = calls.loop.within(timeoutMs, calls.endResources(this::await));
        oneLess();
        // A block that waits for a second lock must get the time to release its first.
        long blocksMs = timeoutMs - Math.min(UNWIND_MS, timeoutMs / 2);
        calls.loop.within(blocksMs, workEnded.future()).onSuccess(waited -> {
            if (!workEnded.future().isComplete()) {
                calls.endBlocks();
            }
        });
        Future<Void> released = calls.client
                .closing()
                .allowWork(limitMs, workEnded.future())
                .compose(ignored -> Future.join(
                                calls.loop.within(timeoutMs, calls.endRequests()), sessions.closeWhen(releaseUnused()))
                        .mapEmpty());
        // Until the work has stopped, a client that closes has to wait, or the leases would run out under it.
        return Future.join(released, resources).mapEmpty();
    }

    private void await(ClientHold hold) {
        if (holds.add(hold)) {
            awaited++;
            hold.serviceCloses(closer).onComplete(ignored -> oneLess());
        }
    }

    private void oneLess() {
        awaited--;
        if (awaited == 0) {
            workEnded.tryComplete();
        }
    }

    /** The end of the session releases all locks with one write. But a session with running work is left to expire. */
    private Future<Void> releaseUnused() {
        List<String> inUse =
                holds.stream().filter(ClientHold::isInUse).map(ClientHold::name).toList();
        if (inUse.isEmpty()) {
            return Future.succeededFuture();
        }
        LOG.log(
                System.Logger.Level.WARNING,
                "the client closes, but the work under " + String.join(", ", inUse)
                        + " has not ended. Close each hold in time, or raise the client's timeout or a leader's stopTimeout");
        List<Future<Void>> releases = holds.stream()
                .filter(hold -> !hold.isInUse())
                .map(ClientHold::release)
                .toList();
        return calls.loop.within(calls.client.retries().patienceMs(), Future.join(releases));
    }
}
