package io.lockservice.client.sim;

import io.lockservice.client.sim.Fault.Kind;
import io.vertx.core.Promise;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** Brings the faults of a run about, at random times. They overlap. */
final class FaultInjector {
    private static final int BEGINS_WITHIN_MS = 20_000;

    /** Shorter than an attempt, than the deadline of a call, than a lease with its grace period, and longer. */
    private static final List<Integer> LENGTHS_MS =
            List.of(2_000, 8_000, 8_000, 25_000, 25_000, 25_000, 25_000, 70_000);

    private final World world;
    private final SeededRandom random;
    private final Programs programs;
    private final Operator operator;
    private final Set<Program> stopped = new HashSet<>();
    private int lengthMs = BEGINS_WITHIN_MS;

    FaultInjector(World world, Programs programs, Operator operator) {
        this.world = world;
        this.random = world.random;
        this.programs = programs;
        this.operator = operator;
    }

    void plan(Fault fault) {
        int beginMs = random.between(0, BEGINS_WITHIN_MS);
        int mostMs = random.oneOf(LENGTHS_MS);
        int lastsMs = random.between(mostMs / 3, mostMs);
        List<String> victims = random.percent(50) ? World.PROGRAMS : List.of(random.oneOf(World.PROGRAMS));
        ActiveFaults.Episode episode =
                new ActiveFaults.Episode(fault, victims, random.oneOf(List.of(30, 70, 100, 100)));
        lengthMs = Math.max(lengthMs, beginMs + lastsMs);
        world.after(beginMs, () -> {
            world.trace.tell("injector", episode + " for " + lastsMs + " ms");
            begin(episode, lastsMs);
        });
    }

    /** When the last of the planned faults is over. */
    int lengthMs() {
        return lengthMs;
    }

    private void begin(ActiveFaults.Episode episode, int lastsMs) {
        Kind kind = episode.fault().kind();
        Program victim = programs.named(random.oneOf(episode.victims()));
        switch (kind) {
            case OUTAGE -> atCall(victim, kind, () -> lasting(world.cell.stop(), lastsMs, world.cell::start));
            case DENIAL ->
                atCall(victim, kind, () -> {
                    operator.deny(episode.victims());
                    return lasting(true, lastsMs, () -> operator.allow(episode.victims()));
                });
            case FORCED_RELEASE -> atCall(victim, kind, operator::forceRelease);
            case FORCED_SESSION_END -> atCall(victim, kind, operator::endSession);
            case PAUSE ->
                atCall(victim, kind, () -> stop(victim, lastsMs, victim.machine::pause, victim.machine::resume));
            case SUSPENSION ->
                atCall(victim, kind, () -> stop(victim, lastsMs, victim.machine::suspend, victim.machine::wake));
            case CLOSED_SESSION -> atCall(victim, kind, () -> inProcess(victim, victim::closeSession));
            case CLOSED_CLIENT -> atCall(victim, kind, () -> inProcess(victim, () -> programs.restart(victim)));
            default -> {
                world.activeFaults.begin(episode);
                world.after(lastsMs, () -> world.activeFaults.end(episode));
                episode.victims().forEach(name -> programs.named(name).meet(kind));
            }
        }
    }

    /** Most of the time nothing is on its way, so a sudden fault waits up to a second for a call. */
    private void atCall(Program victim, Kind kind, BooleanSupplier happens) {
        Promise<Void> due = Promise.promise();
        victim.network.duringNextCall(due::tryComplete);
        world.after(1_000, due::tryComplete);
        due.future().onSuccess(ignored -> {
            if (happens.getAsBoolean()) {
                world.trace.tell("injector", kind + " at a call of " + victim.name);
                world.trace.mark(kind.name());
            }
        });
    }

    private boolean lasting(boolean hasBegun, int lastsMs, Runnable end) {
        if (hasBegun) {
            world.after(lastsMs, end);
        }
        return hasBegun;
    }

    private boolean stop(Program victim, int lastsMs, Runnable stop, Runnable resume) {
        if (!stopped.add(victim)) {
            return false;
        }
        victim.pauses();
        stop.run();
        return lasting(true, lastsMs, () -> {
            stopped.remove(victim);
            victim.resumes();
            resume.run();
        });
    }

    private static boolean inProcess(Program victim, Runnable action) {
        victim.machine.after(0, action);
        return true;
    }
}
