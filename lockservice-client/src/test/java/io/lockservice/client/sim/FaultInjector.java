package io.lockservice.client.moments;

import io.lockservice.client.moments.Moment.Kind;
import io.vertx.core.Promise;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** Brings the bad moments of a run about, at random times. They overlap. */
final class Storm {
    private static final int BEGINS_WITHIN_MS = 20_000;

    /** Shorter than an attempt, than the deadline of a call, than a lease with its grace period, and longer. */
    private static final List<Integer> LENGTHS_MS =
            List.of(2_000, 8_000, 8_000, 25_000, 25_000, 25_000, 25_000, 70_000);

    private final World world;
    private final Dice dice;
    private final Programs programs;
    private final Operator operator;
    private final Set<Program> stopped = new HashSet<>();
    private int lengthMs = BEGINS_WITHIN_MS;

    Storm(World world, Programs programs, Operator operator) {
        this.world = world;
        this.dice = world.dice;
        this.programs = programs;
        this.operator = operator;
    }

    void plan(Moment moment) {
        int beginMs = dice.between(0, BEGINS_WITHIN_MS);
        int mostMs = dice.oneOf(LENGTHS_MS);
        int lastsMs = dice.between(mostMs / 3, mostMs);
        List<String> victims = dice.percent(50) ? World.PROGRAMS : List.of(dice.oneOf(World.PROGRAMS));
        Weather.Spell spell = new Weather.Spell(moment, victims, dice.oneOf(List.of(30, 70, 100, 100)));
        lengthMs = Math.max(lengthMs, beginMs + lastsMs);
        world.after(beginMs, () -> {
            world.story.tell("storm", spell + " for " + lastsMs + " ms");
            begin(spell, lastsMs);
        });
    }

    /** When the last of the planned moments is over. */
    int lengthMs() {
        return lengthMs;
    }

    private void begin(Weather.Spell spell, int lastsMs) {
        Kind kind = spell.moment().kind();
        Program victim = programs.named(dice.oneOf(spell.victims()));
        switch (kind) {
            case OUTAGE -> atCall(victim, kind, () -> lasting(world.cell.stop(), lastsMs, world.cell::start));
            case DENIAL ->
                atCall(victim, kind, () -> {
                    operator.deny(spell.victims());
                    return lasting(true, lastsMs, () -> operator.allow(spell.victims()));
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
                world.weather.begin(spell);
                world.after(lastsMs, () -> world.weather.end(spell));
                spell.victims().forEach(name -> programs.named(name).meet(kind));
            }
        }
    }

    /** Most of the time nothing is on its way, so a sudden moment waits up to a second for a call. */
    private void atCall(Program victim, Kind kind, BooleanSupplier happens) {
        Promise<Void> due = Promise.promise();
        victim.network.duringNextCall(due::tryComplete);
        world.after(1_000, due::tryComplete);
        due.future().onSuccess(ignored -> {
            if (happens.getAsBoolean()) {
                world.story.tell("storm", kind + " at a call of " + victim.name);
                world.story.mark(kind.name());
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
