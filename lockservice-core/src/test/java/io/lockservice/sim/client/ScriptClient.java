package io.lockservice.sim.client;

import static io.lockservice.sim.cluster.Scheduler.MS;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Condition;
import io.lockservice.api.Content;
import io.lockservice.api.LockCreation;
import io.lockservice.api.LockMode;
import io.lockservice.api.Name;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.request.Footprint;
import io.lockservice.request.ImplicitSession;
import io.lockservice.sim.cluster.Conditions;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Takes a lock in implicit sessions, and loses it in every way. Between the rounds it writes an ephemeral file, like a restarted program. */
final class ScriptClient {

    private static final Name LOCK = Name.root(Conditions.CELL).child("script-lock");
    private static final Name FILE = Name.root(Conditions.CELL).child("script-file");
    private static final long LEASE_MS = 1_000;

    private final int id;
    private final Caller caller;
    private final SplittableRandom random;
    private final Timetable times;
    private int rounds;
    private boolean silent;

    ScriptClient(int id, Caller caller, SplittableRandom random, Timetable times) {
        this.id = id;
        this.caller = caller;
        this.random = random;
        this.times = times;
    }

    void start() {
        times.after(1 + random.nextLong(400 * MS), this::round);
    }

    /** Stops sending anything. */
    void silence() {
        silent = true;
    }

    private void round() {
        boolean locks = random.nextInt(3) > 0;
        String wanted = (locks ? ImplicitSession.prefix(id) : "script" + id) + "_" + ++rounds;
        send(new Request.OpenSession(wanted, "", LEASE_MS, Map.of()), null, reply -> {
            String session = ((Reply.SessionOpened) reply).session();
            if (locks) {
                long waitMs = random.nextInt(3) * 100L;
                Request acquire =
                        new Request.Acquire(LOCK, LockMode.EXCLUSIVE, waitMs, false, LockCreation.EPHEMERAL, "");
                send(acquire, session, granted -> times.after(random.nextLong(150 * MS), () -> lose(session)));
            } else {
                send(
                        new Request.WriteFile(FILE, Content.EMPTY, Condition.NONE, false, true),
                        session,
                        written -> start());
            }
        });
    }

    private void lose(String session) {
        List<Request> ways = List.of(
                new Request.Release(LOCK),
                new Request.CloseSession(session, 0),
                new Request.ForceRelease(LOCK),
                new Request.DeleteNode(LOCK, false, Condition.NONE),
                new Request.KeepAlive(session, 0, Request.KeepAlive.NO_ACK));
        Request way = ways.get(random.nextInt(ways.size()));
        send(way, way instanceof Request.Release ? session : null, done -> start());
    }

    /** A call that fails ends its round. */
    private void send(Request request, @Nullable String session, Consumer<Reply> next) {
        if (silent) {
            return;
        }
        long waitMs = Footprint.operation(request).waitMs();
        caller.call(new ClientCall(request, ClientCall.ANONYMOUS, session, null, null), 1, 300, waitMs, told -> {
            Reply reply = told.reply();
            if (reply == null || reply instanceof Reply.Failed) {
                start();
            } else {
                next.accept(reply);
            }
        });
    }
}
