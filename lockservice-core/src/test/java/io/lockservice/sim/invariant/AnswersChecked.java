package io.lockservice.sim.invariant;

import io.lockservice.api.Answer;
import io.lockservice.api.ClientCall;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.request.LockCaller;
import java.util.EnumMap;
import java.util.Map;

/** Checks that apply to every answer to a linearizable call. */
public final class AnswersChecked {
    private final RevisionsNeverGoBack revisions = new RevisionsNeverGoBack();
    private final EpochsGrow epochs;
    private final Map<ProblemCode, Integer> problems = new EnumMap<>(ProblemCode.class);

    /** Passes the epochs of the answers to {@code epochs}. */
    public AnswersChecked(EpochsGrow epochs) {
        this.epochs = epochs;
    }

    /**
     * Checks an answer.
     *
     * @param repeated whether the call was sent more than once, so that the answer may repeat an earlier outcome
     */
    public void answered(ClientCall call, Answer answer, long calledNanos, long answeredNanos, boolean repeated) {
        if (answer.reply() instanceof Reply.Failed failed) {
            ProblemCode code = failed.problem().code();
            problems.merge(code, 1, Integer::sum);
            // Only the scripts share their keys on purpose.
            boolean sharesKey =
                    call.request() instanceof Request.OpenSession open && LockCaller.hashIn(open.metadata()) != null;
            Violation.unless(
                    code != ProblemCode.INTERNAL && (code != ProblemCode.IDEMPOTENCY_MISMATCH || sharesKey),
                    AnswersChecked.class,
                    "%s was answered %s",
                    call,
                    failed.problem());
            if (!code.kept()) {
                return;
            }
        }
        epochs.told(calledNanos, answeredNanos, answer.epoch());
        if (!repeated) {
            revisions.told(calledNanos, answeredNanos, answer.revision());
        }
    }

    /** How often each problem was reported. */
    public Map<ProblemCode, Integer> problems() {
        return problems;
    }
}
