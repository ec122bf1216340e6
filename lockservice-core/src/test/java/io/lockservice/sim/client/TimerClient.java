package io.lockservice.sim.client;

import static io.lockservice.sim.cluster.Scheduler.MS;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.sim.invariant.TimersKept;
import java.util.Map;
import java.util.SplittableRandom;

/** Opens sessions and is silent for much of their lease. Then it renews them, closes them with a delay, or lets them expire. */
final class TimerClient {
    private final String client;
    private final Caller caller;
    private final SplittableRandom random;
    private final Timetable times;
    private final TimersKept kept;
    private final long leaseMs;
    private int opened;
    private boolean silent;

    TimerClient(
            String client, Caller caller, SplittableRandom random, ClientWorld world, TimersKept kept, long leaseMs) {
        this.client = client;
        this.caller = caller;
        this.random = random;
        this.times = world.times();
        this.kept = kept;
        this.leaseMs = leaseMs;
    }

    void start() {
        times.after(1 + random.nextLong(leaseMs * MS), this::open);
    }

    /** Stops sending anything. */
    void silence() {
        silent = true;
    }

    private void open() {
        if (silent) {
            return;
        }
        String session = client + "-" + ++opened;
        caller.call(ClientCall.of(new Request.OpenSession(session, client, leaseMs, Map.of())), 1, 300, 0, told -> {
            if (told.reply() instanceof Reply.SessionOpened reply) {
                renewed(session, told, reply.remainingMs());
            }
            start();
        });
    }

    private void renewed(String session, Told told, long remainingMs) {
        kept.promised(session, told.sentNanos(), remainingMs);
        times.after(1 + random.nextLong(leaseMs * MS), () -> renewOrClose(session));
    }

    private void renewOrClose(String session) {
        if (silent) {
            return;
        }
        if (random.nextInt(3) == 0) {
            long afterMs = 1 + random.nextLong(leaseMs);
            long leaseEndNanos = kept.promisedNanos(session);
            kept.closes(session, afterMs);
            caller.call(ClientCall.of(new Request.CloseSession(session, afterMs)), 1, 300, 0, told -> {
                // After the end of the lease, the session's expiry may be in the log already.
                if (told.reply() instanceof Reply.Done && told.answeredNanos() < leaseEndNanos) {
                    kept.promised(session, told.sentNanos(), afterMs);
                }
            });
        } else if (random.nextInt(3) > 0) {
            Request keepAlive = new Request.KeepAlive(session, 0, Request.KeepAlive.NO_ACK);
            caller.call(ClientCall.of(keepAlive), 1, 300, 0, told -> {
                if (told.reply() instanceof Reply.KeptAlive reply) {
                    renewed(session, told, reply.remainingMs());
                }
            });
        }
    }
}
