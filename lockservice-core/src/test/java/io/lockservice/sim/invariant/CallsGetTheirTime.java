package io.lockservice.sim.invariant;

import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.replica.Effect;
import io.lockservice.replica.Input;
import io.lockservice.sim.cluster.Host;
import io.lockservice.sim.cluster.Observer;
import io.lockservice.wire.Feature;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * No client gets the answer that there is no leader before its call has timed out. This also holds if the call waited
 * while so many others were executed that the cell no longer knows whether it was executed. After a stall, a call may
 * have arrived at any time since the last step.
 */
public final class CallsGetTheirTime implements Observer {
    private static final long STOPPED_NANOS = 250_000_000;

    /** By replica: the time of its last step, on its own clock. */
    private final Map<Integer, Long> steppedNanos = new HashMap<>();

    /** By replica and call: when the call times out, on the replica's clock. */
    private final Map<Integer, Map<Long, Long>> deadlines = new HashMap<>();

    @Override
    public void crashed(Host host) {
        deadlines.remove(host.id());
        steppedNanos.remove(host.id());
    }

    @Override
    public void stepped(Host host, List<Input> inputs, List<Effect> effects) {
        Map<Long, Long> open = deadlines.computeIfAbsent(host.id(), id -> new HashMap<>());
        Long lastNanos = steppedNanos.put(host.id(), host.localNow());
        boolean wasStopped = lastNanos != null && host.localNow() - lastNanos >= STOPPED_NANOS;
        long sinceNanos = wasStopped ? lastNanos : host.localNow();
        for (Input input : inputs) {
            if (input instanceof Input.Called called) {
                open.put(called.callId(), sinceNanos + called.timeoutMs() * 1_000_000);
            }
        }
        for (Effect effect : effects) {
            if (effect instanceof Effect.Respond respond) {
                Long deadline = open.remove(respond.callId());
                boolean isGivenUp = respond.answer().reply() instanceof Reply.Failed failed
                        && failed.problem().code() == ProblemCode.NO_LEADER
                        // Version 1 cannot send a call again under a new number, and gets this code instead.
                        && Feature.RENUMBERING.isKnownTo(host.version());
                Violation.unless(
                        !isGivenUp || deadline == null || host.localNow() >= deadline,
                        CallsGetTheirTime.class,
                        "replica %d gives call %d up too early: %s",
                        host.id(),
                        respond.callId(),
                        respond.answer());
            }
        }
    }
}
