package io.lockservice.sim.invariant;

import io.lockservice.api.Answer;
import io.lockservice.api.ClientCall;
import io.lockservice.api.Name;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.cell.StateMachine;
import io.lockservice.cell.WrittenPast;
import io.lockservice.cell.command.Applied;
import io.lockservice.cell.command.Command;
import io.lockservice.sim.cluster.Conditions;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongConsumer;

/**
 * Each version that a client gets of one tree is what the log has written, and each rollback gives the tree what it held. The cell keeps
 * what its rules say. {@link WrittenPast} judges that.
 */
public final class PastIsRightOrGone implements ChosenLog.Reader {
    /** The tree. */
    public static final Name TOP = Name.root(Conditions.CELL).child("past");

    private final WrittenPast past = new WrittenPast(TOP, why -> {
        throw new Violation(PastIsRightOrGone.class, why);
    });

    /** What judges the result of each rollback, by the idempotency key of its transaction. */
    private final Map<ClientCall.Idempotency, LongConsumer> rollbacks = new HashMap<>();

    private final boolean isTight;
    private long revision;

    /** If the cell {@code isTight}, its quotas or its heap may take any version. */
    public PastIsRightOrGone(boolean isTight) {
        this.isTight = isTight;
    }

    @Override
    public void applied(Command command, Applied applied, StateMachine state) {
        ClientCall call = command instanceof Command.Client client ? client.call() : null;
        past.note(call, applied.reply(), state);
        if (isTight && state.revision() > revision) {
            past.mayForgetAll();
        }
        LongConsumer judge = call != null && applied.reply() instanceof Reply.Transacted
                ? rollbacks.remove(call.idempotency())
                : null;
        if (judge != null) {
            judge.accept(revision + 1);
        }
        revision = state.revision();
    }

    /** A client has got this answer to a read of the history. */
    public void told(ClientCall call, Answer answer) {
        // The clocks of the replicas differ by up to a minute, so a time may be refused.
        boolean isTimeRefused = call.request() instanceof Request.ReadVersion read
                && read.moment().isTime()
                && answer.reply() instanceof Reply.Failed failed
                && failed.problem().code() == ProblemCode.BAD_REQUEST;
        if (!isTimeRefused) {
            past.judge(call, answer.reply(), answer.revision());
        }
    }

    /** A client is about to send the transaction of a plan, which it has got at revision {@code asOf}. */
    public void rollsBack(
            ClientCall.Idempotency key, Request.PlanRollback request, Reply.RollbackPlan plan, long asOf) {
        rollbacks.put(key, doneAt -> past.judgeResult(request, plan, asOf, doneAt));
    }
}
