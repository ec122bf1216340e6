package io.lockservice.server.http.exchange;

import io.lockservice.api.LockCreation;
import io.lockservice.api.Problem;
import io.lockservice.api.Request;
import java.util.List;
import java.util.stream.Stream;

/**
 * Fits the advice of a refusal to the refused request. The advice is the text after the last semicolon.
 *
 * <p>The state machine gives one text to all requests with the same cause. It cannot change those texts, because outcomes are stored
 * with them and must be equal at replicas of all versions. So only the reply changes.
 */
final class RefusalAdvice {
    private RefusalAdvice() {}

    /** Returns {@code problem} with advice that the sender of {@code request} can follow. The code and all other fields stay. */
    static Problem fitted(Problem problem, Request request) {
        int end = problem.detail().lastIndexOf("; ");
        if (end < 0) {
            return problem;
        }
        String advice = problem.detail().substring(end);
        String fitted = request instanceof Request.Transaction transaction
                        && problem.extras() instanceof Problem.InOperation failed
                ? forOperation(advice, transaction, failed.index())
                : forRequest(advice, request);
        return new Problem(problem.code(), problem.detail().substring(0, end) + fitted, problem.extras());
    }

    private static String forRequest(String advice, Request request) {
        return switch (advice) {
            case "; make it first" -> forMissingNode(advice, request);
            case "; open a new one, nothing that the old one held is left" ->
                request instanceof Request.GetSession || request instanceof Request.CloseSession
                        ? ", so it holds nothing"
                        : advice;
            case "; run lockctl acl close first" -> "; run lockctl acl strict first";
            default -> advice;
        };
    }

    private static String forMissingNode(String advice, Request request) {
        if (request instanceof Request.GetLock || request instanceof Request.ForceRelease) {
            return ", so nobody holds its lock";
        } else if (request instanceof Request.DeleteNode) {
            return "; it is already gone, or the name is wrong";
        } else if (request instanceof Request.Acquire acquire && acquire.create() != LockCreation.NEVER) {
            return "; it was deleted during the wait, so ask for the lock again";
        }
        return request instanceof Request.Read ? "; check the name" : advice;
    }

    /**
     * An operation of a transaction can neither wait nor delete a tree. The refusal does not say which branch ran, so it gets advice only
     * if that fits both.
     */
    private static String forOperation(String advice, Request.Transaction transaction, int index) {
        String possible = advice.replace(", or use recursive=true", "").replace("wait for it with waitMs, or ", "");
        List<String> byBranch = Stream.of(transaction.then(), transaction.otherwise())
                .filter(branch -> index >= 0 && index < branch.size())
                .map(branch -> forRequest(possible, branch.get(index)))
                .distinct()
                .toList();
        return switch (byBranch.size()) {
            case 0 -> possible;
            case 1 -> byBranch.get(0);
            default -> "";
        };
    }
}
