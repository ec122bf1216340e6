package io.lockservice.leader.call;

import io.lockservice.check.Check;
import io.lockservice.leader.step.Deadlines;
import io.lockservice.leader.step.Duty;
import io.lockservice.leader.step.DutyHost;
import io.lockservice.leader.step.StepBudget;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * All calls that wait at the leader. Each is in exactly one {@link Stage}, and a duty can keep a call only in a stage. So this table
 * recognises every retry, and cancels every call whose client or replica is gone, wherever the call waits.
 */
public final class PendingCalls implements Duty {
    /** Replicas resend their open calls every two seconds. One that has been silent for this long is dead or cut off, with its clients. */
    public static final long RESEND_NANOS = 7_000_000_000L;

    /** How far the calls of a stage have come. */
    public enum Phase {
        /** They arrived before the leader could serve, or behind such calls. */
        EARLY(false, false),
        /** They wait for a large change or for caches, and are not in the log. */
        HELD(true, false),
        PROPOSED(false, true),
        LOCK_QUEUE(true, true),
        KEEP_ALIVE(false, false);

        /** Whether a call could wait for long, and harm others if its client is gone. */
        private final boolean needsResend;

        private final boolean mayHaveEffect;

        Phase(boolean needsResend, boolean mayHaveEffect) {
            this.needsResend = needsResend;
            this.mayHaveEffect = mayHaveEffect;
        }
    }

    private final int self;
    private final DutyHost host;
    private final StepBudget.Share share;

    /** Only looked up, never iterated. */
    private final Map<CallKey, PendingCall> calls = new HashMap<>();

    private final List<Stage<?>> stages = new ArrayList<>();

    /** When other replicas must have sent their calls again, on a clock that stops while this leader is stalled. */
    private final Deadlines<CallKey> resends = new Deadlines<>();

    private long stalledNanos;

    public PendingCalls(int self, DutyHost host, StepBudget budget) {
        this.self = self;
        this.host = host;
        this.share = budget.share(StepBudget.Cost.CALL);
    }

    /** A stage that simply drops a cancelled call. */
    public Stage<PendingCall> stage(Phase phase) {
        return stage(phase, key -> stageOf(key).remove(key));
    }

    /** A stage that keeps a {@code T} for each call. {@code cancel} removes a call whose client is gone, now or once that is safe. */
    public <T> Stage<T> stage(Phase phase, Consumer<CallKey> cancel) {
        Stage<T> stage = new Stage<>(phase, cancel);
        stages.add(stage);
        return stage;
    }

    private Stage<?> stageOf(CallKey key) {
        return Check.present(Check.present(calls.get(key), "the call is pending").stage, "a pending call has a stage");
    }

    public boolean contains(CallKey key) {
        return calls.containsKey(key);
    }

    public boolean isProposed(CallKey key) {
        return contains(key) && stageOf(key).phase == Phase.PROPOSED;
    }

    /** Notes that a replica has sent a call. Returns whether the call is here already. */
    public boolean isRetry(CallKey key) {
        boolean isHere = contains(key);
        if (isHere) {
            expectResend(key, stageOf(key).phase);
        }
        return isHere;
    }

    private void expectResend(CallKey key, Phase phase) {
        if (phase.needsResend && key.replicaId() != self) {
            resends.put(key, host.nowNanos() - stalledNanos + RESEND_NANOS);
        }
    }

    /** The client of a call no longer waits. Returns whether the call may have an effect all the same. */
    public boolean cancel(CallKey key) {
        if (!contains(key)) {
            return false;
        }
        Stage<?> stage = stageOf(key);
        stage.cancel.accept(key);
        return stage.phase.mayHaveEffect;
    }

    /** The calls in all stages of a phase. */
    public List<PendingCall> in(Phase phase) {
        return stages.stream()
                .filter(stage -> stage.phase == phase)
                .flatMap(stage -> stage.entries.keySet().stream())
                .map(calls::get)
                .toList();
    }

    /** If a silent replica was only cut off, it sends its calls again, and they are then executed or get their outcome. */
    @Override
    public void tick(long nowNanos) {
        resends.takeDue(nowNanos - stalledNanos, share).forEach(this::cancel);
    }

    @Override
    public void stalled(long nanos, long nowNanos) {
        stalledNanos += nanos;
    }

    /** One reason to wait, with its calls in the order of their arrival. */
    public final class Stage<T> {
        private final Phase phase;
        private final Consumer<CallKey> cancel;
        private final Map<CallKey, T> entries = new LinkedHashMap<>();

        private Stage(Phase phase, Consumer<CallKey> cancel) {
            this.phase = phase;
            this.cancel = cancel;
        }

        /** Adds a call that is in no stage. */
        public void add(PendingCall call, T entry) {
            Check.that(calls.putIfAbsent(call.key(), call) == null, "a call waits in one stage");
            call.stage = this;
            entries.put(call.key(), entry);
            expectResend(call.key(), phase);
        }

        public @Nullable T find(CallKey key) {
            return entries.get(key);
        }

        /** Removes a call and returns its entry, or returns null if the call is not in this stage. */
        public @Nullable T remove(CallKey key) {
            T entry = entries.remove(key);
            if (entry != null) {
                Check.present(calls.remove(key), "the call is pending").stage = null;
                if (phase.needsResend) {
                    resends.remove(key);
                }
            }
            return entry;
        }

        /** Removes the oldest call of a stage that is not empty, and returns its entry. */
        public T removeFirst() {
            return Check.present(remove(entries.keySet().iterator().next()), "the stage has a first call");
        }

        /** A view of the entries. */
        public Collection<T> all() {
            return Collections.unmodifiableCollection(entries.values());
        }

        public int size() {
            return entries.size();
        }

        public boolean isEmpty() {
            return entries.isEmpty();
        }
    }
}
