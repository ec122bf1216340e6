package io.lockservice.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.ProblemException;
import io.lockservice.api.Reply;
import io.lockservice.client.calls.LockApi;
import io.lockservice.client.calls.Records;
import io.lockservice.client.calls.Refusal;
import io.lockservice.client.internal.Finality;
import io.lockservice.client.transport.Response;
import io.lockservice.text.Advice;
import java.util.List;
import java.util.Set;

/**
 * Converts problem details (RFC 9457) into exceptions, and reads the holders of a lock.
 *
 * @hidden
 */
public final class Problems {
    private Problems() {}

    /** The exception for a refusal. If the body is not a problem document, the code is {@code http-} and the status. */
    public static LockServiceException of(Response response) {
        Refusal said = Records.read(response.json(), Refusal.class);
        String code = said.code().isEmpty() ? "http-" + response.status() : said.code();
        String detail = said.detail().isEmpty()
                ? "the response had status " + response.status() + " and no detail"
                : said.detail();
        return exception(code, detail, said).withResponse(response);
    }

    /** The same as {@link #of(Response)}, for a write of which an earlier attempt may have been executed. */
    public static LockServiceException afterUnknownAttempt(Response response) {
        LockServiceException refusal = of(response);
        // The cell forgets the idempotency keys of a session when the session ends.
        return refusal instanceof SessionExpiredException
                ? new SessionExpiredException(
                                refusal.code(),
                                refusal.detail() + ". An earlier attempt of this write may have been executed",
                                true)
                        .withResponse(response)
                : refusal;
    }

    /** Adds which lock is not free, because the cell does not say that. Returns any other failure as it is. */
    public static Throwable namingLock(String name, Throwable failure) {
        if (failure instanceof LockServiceException refusal
                && isCode(failure, Set.of(ProblemCode.LOCK_HELD, ProblemCode.LOCK_DELAYED))) {
            Response said = refusal.response();
            if (said != null) {
                return exception(refusal.code(), name + " is not free: " + refusal.detail(), Refusal.of(failure))
                        .withResponse(said);
            }
        }
        return failure;
    }

    /** The detail with {@code advice} in place of the cell's, which is for users of HTTP. What the client itself has said stays. */
    public static String advised(LockServiceException refusal, String advice) {
        String ofCell = Refusal.of(refusal).detail();
        return ofCell.isEmpty()
                ? refusal.detail()
                : refusal.detail().replace(ofCell, Advice.removedFrom(ofCell) + "; " + advice);
    }

    private static LockServiceException exception(String code, String detail, Refusal said) {
        if (code.equals(ProblemCode.SESSION_EXPIRED.label())) {
            return new SessionExpiredException(code, detail);
        } else if (code.equals(ProblemCode.LOCK_HELD.label())) {
            return new LockHeldException(detail, LockApi.offered(said.holders()), said.waiters());
        }
        return new LockServiceException(code, detail);
    }

    /**
     * Whether retrying is pointless, because the cell has refused the call or this program has closed its session or client.
     * A missing answer, or one that did not come from a replica, is never definite.
     */
    public static boolean isDefinite(Throwable failure) {
        return Finality.of(failure) != Finality.UNANSWERED;
    }

    /** Whether the cell refused with this code. */
    public static boolean isCode(Throwable failure, String code) {
        return failure instanceof LockServiceException refusal && refusal.code().equals(code);
    }

    /** Whether the cell refused with this code. */
    public static boolean isCode(Throwable failure, ProblemCode code) {
        return isCode(failure, code.label());
    }

    /** Whether the cell refused with one of these codes. */
    public static boolean isCode(Throwable failure, Set<ProblemCode> codes) {
        return codes.stream().anyMatch(code -> isCode(failure, code));
    }

    /** The exception for a call that the client refuses itself, for example because of an invalid name. */
    public static LockServiceException of(ProblemException refusal) {
        return new LockServiceException(
                refusal.problem().code().label(), refusal.problem().detail());
    }

    /** Reads a list of holders, as in the answer to GET for a lock. */
    public static List<Reply.Holder> holders(JsonNode list) {
        return LockApi.offered(Records.list(list, LockApi.Holder.class));
    }
}
