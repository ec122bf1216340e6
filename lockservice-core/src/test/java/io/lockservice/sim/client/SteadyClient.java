package io.lockservice.sim.client;

import static io.lockservice.sim.cluster.Scheduler.MS;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Condition;
import io.lockservice.api.Content;
import io.lockservice.api.Name;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.replica.Input;
import io.lockservice.sim.cluster.Conditions;
import io.lockservice.sim.cluster.Host;
import io.lockservice.sim.cluster.Scheduler;
import io.lockservice.sim.cluster.Trace;
import io.lockservice.sim.invariant.CallsSucceed;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/** Stays with one replica and never retries. It renews a session, reads and writes, and none of these waits for another. */
public final class SteadyClient {
    private static final long LEASE_MS = 12_000;

    /** {@link CallsSucceed} decides when a call has timed out, because only it knows about the disks. */
    private static final long TIMEOUT_MS = 60_000;

    private final Host host;
    private final Scheduler scheduler;
    private final SplittableRandom random;
    private final CallsSucceed calls;
    private final Trace trace;
    private final String who;

    /** A client of the replica on {@code host}. */
    public SteadyClient(Host host, Scheduler scheduler, SplittableRandom random, CallsSucceed calls, Trace trace) {
        this.host = host;
        this.scheduler = scheduler;
        this.random = random;
        this.calls = calls;
        this.trace = trace;
        this.who = "c" + host.id();
    }

    /** Starts the calls, which go on until the run ends. */
    public void start() {
        call(new Request.OpenSession(who, who, LEASE_MS, Map.of(), false), opened -> {
            String session = ((Reply.SessionOpened) opened).session();
            repeat(new Request.KeepAlive(session, LEASE_MS / 4, Request.KeepAlive.NO_ACK), 1);
        });
        Name file = Name.root(Conditions.CELL).child(who);
        Request write = new Request.WriteFile(file, Content.EMPTY, Condition.NONE, false, false);
        call(write, written -> {
            repeat(write, 600);
            repeat(new Request.ReadFile(file), 600);
        });
    }

    private void repeat(Request request, long mostPauseMs) {
        scheduler.after(random.nextLong(mostPauseMs * MS), () -> call(request, reply -> repeat(request, mostPauseMs)));
    }

    private void call(Request request, Consumer<Reply> then) {
        trace.line(scheduler.now(), who, request);
        Consumer<Reply> checked = calls.sent(host.id(), request).andThen(then);
        host.call(ClientCall.of(request), TIMEOUT_MS, Input.Called.LINEARIZABLE, answer -> {
            trace.line(scheduler.now(), who, answer);
            checked.accept(answer.reply());
        });
    }
}
