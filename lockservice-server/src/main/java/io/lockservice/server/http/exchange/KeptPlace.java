package io.lockservice.server.http.exchange;

import io.lockservice.api.ClientCall;
import io.lockservice.api.LockCreation;
import io.lockservice.api.Request;
import io.lockservice.replica.Input;
import io.lockservice.server.driver.ReplicaCalls;

/** A place in a lock's queue that {@code keepPlace} lets outlast its request. It must not outlast the proof of that request. */
final class KeptPlace {
    /** The time in which a client with a new proof can ask again, and so keep its place. */
    private static final long GRACE_MS = 1_000;

    /** Short, because this replica's view of the queue may be outdated if no leader answers. */
    private static final long TIMEOUT_MS = 2_000;

    private KeptPlace() {}

    /**
     * Gives up the place that {@code call} has kept, if there is one. The session asks once more, without {@code keepPlace}: at
     * the end of that wait the leader withdraws the place, unless another request waits there. A release would not do. It could
     * take away a lock that the client has got with a new proof in the meantime.
     */
    static void giveUp(ClientCall call, ReplicaCalls replica) {
        String session = call.session();
        if (!(call.request() instanceof Request.Acquire kept)
                || !kept.keepPlace()
                || session == null
                || !replica.isQueued(kept.name(), session)) {
            return;
        }
        Request last = new Request.Acquire(
                kept.name(), kept.mode(), GRACE_MS, false, LockCreation.NEVER, kept.note(), kept.lockDelayMs(), null);
        replica.call(
                new ClientCall(last, call.principal(), session, null, null, call.handle(), call.actor()),
                TIMEOUT_MS,
                Input.Called.LINEARIZABLE,
                answer -> {});
    }
}
