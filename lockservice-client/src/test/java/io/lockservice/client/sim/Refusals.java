package io.lockservice.client.sim;

import io.lockservice.api.ClientCall;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Request;
import io.lockservice.cell.StateMachine;
import io.lockservice.cell.repeat.RequestId;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Which refusals a real cell can give to a call, apart from those that its state decides. A new code is drawn for every call. */
final class Refusals {
    /** These answer operators, and reads that allow old data. Only the state says not-found, for a handle that is closed. */
    private static final Set<ProblemCode> NOT_FOR_RECIPES = EnumSet.of(
            ProblemCode.CHANGE_IN_PROGRESS,
            ProblemCode.REPLICA_EXISTS,
            ProblemCode.REPLICA_UNAVAILABLE,
            ProblemCode.REPLICA_TOO_OLD,
            ProblemCode.QUORUM_AT_RISK,
            ProblemCode.NOT_FOUND,
            ProblemCode.WRONG_CELL_ID,
            ProblemCode.TOO_STALE);

    static final List<ProblemCode> CODES = Arrays.stream(ProblemCode.values())
            .filter(code -> (code.isBeforeLog() || leavesOutcomeOpen(code)) && !NOT_FOR_RECIPES.contains(code))
            .toList();

    private static final RequestId NEVER_SEEN = new RequestId(2, 1, 1, 0);

    private Refusals() {}

    /** Whether the cell may have executed a call that it answers with {@code code}. */
    static boolean leavesOutcomeOpen(ProblemCode code) {
        return !code.kept() && !code.isBeforeLog() && code.status() >= 500;
    }

    /** Whether {@code code} says that the request itself is wrong. */
    static boolean blamesRequest(ProblemCode code) {
        boolean isOutcomeOfTick = code == ProblemCode.TICK_FAILED || code == ProblemCode.TICK_SUPERSEDED;
        return !code.kept() && !code.isBeforeLog() && !leavesOutcomeOpen(code) && !isOutcomeOfTick;
    }

    static boolean fits(ProblemCode code, ClientCall call, StateMachine state) {
        Request request = call.request();
        // The leader does not refuse what it has executed before.
        boolean isNew = request instanceof Request.Write && !state.isRepeat(NEVER_SEEN, call);
        return switch (code) {
            case COMPACTED ->
                request instanceof Request.ReadEvents read
                        && read.after() != null
                        && read.after().revision() < state.revision();
            case CONTENT_TOO_LARGE ->
                request instanceof Request.WriteFile write && write.content().length() > 0;
            case STORAGE_FULL -> isNew && adds(request, call.session(), state);
            case QUOTA_EXCEEDED -> isNew && adds(request, call.session(), state);
            case RATE_LIMITED -> !(request instanceof Request.KeepAlive);
            default -> true;
        };
    }

    private static boolean adds(Request request, @Nullable String session, StateMachine state) {
        if (request instanceof Request.Transaction transaction) {
            return transaction.operations().anyMatch(each -> adds(each, session, state));
        }
        if (request instanceof Request.Acquire acquire) {
            return session != null
                    && state.held(acquire.name(), session) == null
                    && state.queued(acquire.name(), session) == null;
        }
        return request instanceof Request.WriteFile
                || request instanceof Request.Register
                || request instanceof Request.MakeDirectory
                || request instanceof Request.OpenHandle
                || request instanceof Request.OpenSession;
    }
}
