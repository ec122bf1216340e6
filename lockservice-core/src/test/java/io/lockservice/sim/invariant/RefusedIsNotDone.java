package io.lockservice.sim.invariant;

import io.lockservice.api.ClientCall;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.cell.repeat.RequestId;
import io.lockservice.replica.Effect;
import io.lockservice.replica.Input;
import io.lockservice.replica.Message;
import io.lockservice.sim.cluster.Host;
import io.lockservice.sim.cluster.Observer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** If a replica tells its client that a forwarded write was refused, no leader executes that write, before or afterwards. */
public final class RefusedIsNotDone implements Observer {
    private record Asked(int replica, long process, long callId) {}

    private record Forwarded(int replica, long incarnation, long number) {}

    private final Map<Asked, ClientCall> writes = new HashMap<>();
    private final Map<Asked, Forwarded> forwarded = new HashMap<>();
    private final Map<Forwarded, Reply> refused = new HashMap<>();
    private final Map<Forwarded, Reply> done = new HashMap<>();

    @Override
    public void stepped(Host host, List<Input> inputs, List<Effect> effects) {
        for (Input input : inputs) {
            if (input instanceof Input.Called called && called.call().request() instanceof Request.Write) {
                writes.put(new Asked(host.id(), host.incarnation(), called.callId()), called.call());
            }
        }
        for (Effect effect : effects) {
            if (effect instanceof Effect.Send send && send.message() instanceof Message.Forward forward) {
                forwarded(host, forward);
            } else if (effect instanceof Effect.Send send
                    && send.message() instanceof Message.ForwardAnswer answer
                    && !(answer.answer().reply() instanceof Reply.Failed)) {
                Forwarded call = new Forwarded(send.to(), answer.incarnation(), answer.callId());
                done.put(call, answer.answer().reply());
                check(call);
            } else if (effect instanceof Effect.Respond respond) {
                responded(
                        new Asked(host.id(), host.incarnation(), respond.callId()),
                        respond.answer().reply());
            }
        }
    }

    /** Leaves out the few calls whose number is not their id, because an earlier call got a new number. */
    @SuppressWarnings("ReferenceEquality") // Two clients may make equal calls.
    private void forwarded(Host host, Message.Forward forward) {
        RequestId requestId = forward.requestId();
        Asked asked = new Asked(host.id(), host.incarnation(), requestId.callId());
        if (writes.get(asked) == forward.call()) {
            forwarded.put(asked, new Forwarded(host.id(), requestId.incarnation(), requestId.callId()));
        }
    }

    private void responded(Asked asked, Reply reply) {
        writes.remove(asked);
        Forwarded call = forwarded.remove(asked);
        if (call != null
                && reply instanceof Reply.Failed failed
                && isRefusal(failed.problem().code())) {
            refused.put(call, reply);
            check(call);
        }
    }

    /** A place in a queue is answered twice: that it exists, and later that the wait has failed. */
    private static boolean isRefusal(ProblemCode code) {
        return !code.kept() && !code.isUnanswered();
    }

    private void check(Forwarded call) {
        Violation.unless(
                !refused.containsKey(call) || !done.containsKey(call),
                RefusedIsNotDone.class,
                "%s was refused with %s, and done with %s",
                call,
                refused.get(call),
                done.get(call));
    }
}
