package io.lockservice.server.checks;

import io.lockservice.api.InstanceMark;
import io.lockservice.api.Name;
import io.lockservice.api.Reply;
import io.lockservice.replica.Message;
import io.lockservice.replica.ReplicaStatus;
import io.lockservice.server.driver.ReplicaCalls;
import io.lockservice.server.networks.Networks;
import io.lockservice.server.registry.HealthCheck;
import io.lockservice.server.registry.HealthCheck.Amount;
import io.lockservice.server.registry.InstanceFiles;
import io.lockservice.server.registry.InstanceFiles.Registration;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Runs the checks while this replica leads, and repeats single ones for the leader otherwise. Threading: the event loop of the checks. */
final class Checker {
    /** Checks start together at this interval, which saves wake-ups. */
    private static final long TICK_MS = 100;

    /** Limits the CPU time that checks can take. Beyond it they are late. */
    private static final int MOST_IN_A_TICK = 250;

    /** Limits the sockets that silent instances can take. */
    private static final int MOST_RUNNING = 2_000;

    private static final long NOT_LEADING = -1;

    /** The pause before the leader tries again to delete a result that has no instance. */
    private static final long RETRY_MS = 5_000;

    private final Context loop;
    private final ReplicaCalls replica;
    private final Networks allowed;
    private final BiConsumer<Integer, Message> send;
    private final IndirectProbes others;
    private final StatusWrites writes;
    private final Schedule schedule = new Schedule();
    private final Map<Name, CheckState> tracked = new HashMap<>();
    private final Set<Name> running = new HashSet<>();
    private @Nullable Prober prober;
    private long epoch = NOT_LEADING;
    private boolean isTicking;

    Checker(Context loop, ReplicaCalls replica, Networks allowed, BiConsumer<Integer, Message> send) {
        this.loop = loop;
        this.replica = replica;
        this.allowed = allowed;
        this.send = send;
        this.others = new IndirectProbes(loop.owner(), send);
        this.writes = new StatusWrites(replica, loop);
    }

    /** See {@link io.lockservice.server.registry.ServiceView.Follower}. */
    void changed(Map<Name, InstanceFiles> instances, boolean isAll) {
        if (isAll) {
            List.copyOf(tracked.keySet()).stream()
                    .filter(name -> !instances.containsKey(name))
                    .forEach(name -> update(name, InstanceFiles.NONE));
        }
        instances.forEach(this::update);
        if (!isTicking) {
            tick();
        }
    }

    private void update(Name name, InstanceFiles files) {
        if (!files.concernChecks() || !InstanceMark.CHECK.fitsBeside(name)) {
            tracked.remove(name);
            schedule.remove(name);
            return;
        }
        long nowNanos = System.nanoTime();
        if (tracked.computeIfAbsent(name, CheckState::new).update(files, nowNanos) || files.target() == null) {
            schedule.put(name, nowNanos);
        }
    }

    private void tick() {
        isTicking = !tracked.isEmpty();
        if (!isTicking) {
            return;
        }
        loop.owner().setTimer(TICK_MS, due -> tick());
        long nowNanos = System.nanoTime();
        noticeLeadership(nowNanos);
        for (int i = 0; epoch != NOT_LEADING && i < MOST_IN_A_TICK && running.size() < MOST_RUNNING; i++) {
            Name due = schedule.takeDue(nowNanos);
            if (due == null) {
                return;
            }
            CheckState instance = tracked.get(due);
            if (instance != null && running.add(due)) {
                run(instance, nowNanos);
            }
        }
    }

    /** A new leader spreads its first checks over their intervals. */
    private void noticeLeadership(long nowNanos) {
        ReplicaStatus status = replica.status();
        long now = status.role().equals("leader") && status.ready() ? status.epoch() : NOT_LEADING;
        if (now != epoch && now != NOT_LEADING) {
            for (CheckState each : tracked.values()) {
                each.forgetOutcomes();
                boolean canWait = each.files().checked() != null;
                schedule.put(
                        each.name(),
                        nowNanos + (canWait ? ThreadLocalRandom.current().nextLong(intervalNanos(each)) : 0));
            }
        }
        epoch = now;
    }

    private void run(CheckState instance, long startNanos) {
        Name name = instance.name();
        String target = instance.files().target();
        long startEpoch = epoch;
        BooleanSupplier isCurrent = () -> epoch == startEpoch
                && instance.equals(tracked.get(name))
                && Objects.equals(target, instance.files().target());
        confirmed(instance)
                .compose(outcome -> {
                    if (!isCurrent.getAsBoolean()) {
                        return Future.<Void>succeededFuture();
                    }
                    instance.count(outcome);
                    return instance.write(startEpoch, System.nanoTime()) == null
                            ? Future.<Void>succeededFuture()
                            : writes.send(() -> instance.write(startEpoch, System.nanoTime()));
                })
                .onComplete(over -> {
                    running.remove(name);
                    if (tracked.containsKey(name)) {
                        schedule.put(name, startNanos + (isCurrent.getAsBoolean() ? intervalNanos(instance) : 0));
                    }
                });
    }

    /** Checks an instance, and asks the other replicas if it does not reply. */
    private Future<ProbeResult> confirmed(CheckState instance) {
        HealthCheck check = instance.files().check();
        return probe(instance).compose(own -> {
            if (check == null || own.kind() != ProbeResult.Kind.UNREACHED) {
                return Future.succeededFuture(own);
            }
            ReplicaStatus status = replica.status();
            List<Integer> peers = status.cell().replicas().stream()
                    .filter(each -> each.id() != status.leader() && each.reachable())
                    .map(Reply.ReplicaState::id)
                    .toList();
            // A leader that reaches no other replica can only write if it needs none.
            return peers.isEmpty()
                    ? Future.succeededFuture(ProbeResult.failed(own.reason()))
                    : others.ask(instance.name(), own, peers, check.get(Amount.TIMEOUT_MS));
        });
    }

    private Future<ProbeResult> probe(@Nullable CheckState instance) {
        InstanceFiles files = instance == null ? InstanceFiles.NONE : instance.files();
        Registration registration = files.registration();
        HealthCheck check = files.check();
        if (registration == null || check == null) {
            return Future.succeededFuture(ProbeResult.unreached("there is nothing to check"));
        }
        if (prober == null) {
            prober = new Prober(loop.owner(), allowed);
        }
        return prober.probe(registration.instance().address(), check);
    }

    private static long intervalNanos(CheckState instance) {
        HealthCheck check = instance.files().check();
        return TimeUnit.MILLISECONDS.toNanos(check == null ? RETRY_MS : check.get(Amount.INTERVAL_MS));
    }

    /** A question names only the instance. So this replica connects only to what its own state and configuration allow. */
    void received(int from, Message.OfChecks message) {
        if (message instanceof Message.CheckAgain question) {
            probe(tracked.get(question.instance()))
                    .onSuccess(outcome -> send.accept(
                            from, new Message.CheckedAgain(question.number(), outcome.equals(ProbeResult.PASSED))));
        } else if (message instanceof Message.CheckedAgain reply) {
            others.received(from, reply);
        }
    }
}
