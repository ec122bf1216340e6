package io.lockservice.sim.invariant;

import io.lockservice.api.Reply;
import io.lockservice.replica.Effect;
import io.lockservice.replica.Input;
import io.lockservice.replica.Message;
import io.lockservice.sim.cluster.Host;
import io.lockservice.sim.cluster.Observer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * No client gets the answer that there is no leader before its call has timed out. This also holds if the call waited
 * while so many others were executed that the cell no longer knows whether it was executed. After a stall, a call may
 * have arrived at any time since the last step.
 *
 * <p>The exception is a call whose answer was lost, and whose outcome the cell has forgotten since. The leader cannot distinguish that from
 * a call whose first copy was lost on the way to the leader.
 */
public final class CallsGetTheirTime implements Observer {
    private static final long STOPPED_NANOS = 250_000_000;

    /** By replica: the time of its last step, on its own clock. */
    private final Map<Integer, Long> steppedNanos = new HashMap<>();

    /** By replica and call: when the call times out, on the replica's clock. */
    private final Map<Integer, Map<Long, Long>> deadlines = new HashMap<>();

    /** By replica: its calls for which a leader has sent the outcome, or whose first copy was lost. */
    private final Map<Integer, Set<Long>> excused = new HashMap<>();

    /** By replica and call: how many copies the replica has forwarded. Absent once a copy has arrived. */
    private final Map<Integer, Map<Long, Integer>> forwarded = new HashMap<>();

    @Override
    public void crashed(Host host) {
        forwarded.remove(host.id());
        excused.remove(host.id());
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
                copiesOf(host.id()).put(called.callId(), 0);
            } else if (input instanceof Input.Received received
                    && received.message() instanceof Message.Forward forward) {
                long callId = forward.requestId().callId();
                Integer copies = copiesOf(received.from()).remove(callId);
                if (copies != null && copies > 1) {
                    excused.computeIfAbsent(received.from(), id -> new HashSet<>())
                            .add(callId);
                }
            }
        }
        for (Effect effect : effects) {
            if (effect instanceof Effect.Send send
                    && send.message() instanceof Message.ForwardAnswer sent
                    && (!(sent.answer().reply() instanceof Reply.Failed refused)
                            || refused.problem().code().kept())) {
                excused.computeIfAbsent(send.to(), id -> new HashSet<>()).add(sent.callId());
            } else if (effect instanceof Effect.Send send && send.message() instanceof Message.Forward forward) {
                copiesOf(host.id()).computeIfPresent(forward.requestId().callId(), (id, copies) -> copies + 1);
            } else if (effect instanceof Effect.Respond respond) {
                boolean isExcused = excused.computeIfAbsent(host.id(), id -> new HashSet<>())
                        .remove(respond.callId());
                Long deadline = open.remove(respond.callId());
                boolean isGivenUp = respond.answer().reply() instanceof Reply.Failed failed
                        && failed.problem().code().isUnanswered()
                        && !(isExcused && failed.problem().detail().contains("no longer known"));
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

    private Map<Long, Integer> copiesOf(int replica) {
        return forwarded.computeIfAbsent(replica, id -> new HashMap<>());
    }
}
