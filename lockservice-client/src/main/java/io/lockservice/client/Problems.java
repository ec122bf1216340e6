package io.lockservice.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockservice.api.LockMode;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.ProblemException;
import io.lockservice.api.Reply;
import io.lockservice.api.TraceId;
import io.lockservice.client.internal.Finality;
import io.lockservice.client.transport.Response;
import java.util.ArrayList;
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
        JsonNode body = response.json();
        String code = body.path("code").asText("http-" + response.status());
        String detail = body.path("detail").asText("the answer had status " + response.status() + " and no detail");
        return exception(code, detail, body).saidBy(response);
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
                        .saidBy(response)
                : refusal;
    }

    private static LockServiceException exception(String code, String detail, JsonNode body) {
        if (code.equals(ProblemCode.SESSION_EXPIRED.label())) {
            return new SessionExpiredException(code, detail);
        } else if (code.equals(ProblemCode.LOCK_HELD.label())) {
            return new LockHeldException(
                    detail, holders(body.path("holders")), body.path("waiters").asInt(0));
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

    /** Whether the cell refused one of these fields or parameters, as an older cell does with those that it does not know. */
    public static boolean isBadField(Throwable failure, String... fields) {
        Response said = failure instanceof LockServiceException refusal ? refusal.response() : null;
        return said != null
                && isCode(failure, ProblemCode.BAD_REQUEST)
                && List.of(fields).contains(said.json().path("field").asText());
    }

    /** The exception for a call that the client refuses itself, for example because of an invalid name. */
    public static LockServiceException of(ProblemException refusal) {
        return new LockServiceException(
                refusal.problem().code().label(), refusal.problem().detail());
    }

    /** Reads a list of holders, as in the answer to GET for a lock. */
    public static List<Reply.Holder> holders(JsonNode list) {
        List<Reply.Holder> holders = new ArrayList<>();
        for (JsonNode each : list) {
            holders.add(new Reply.Holder(
                    each.path("session").asText(""),
                    each.path("client").asText(""),
                    mode(each.path("mode").asText("")),
                    each.path("token").asLong(0),
                    each.path("heldMs").asLong(-1),
                    each.path("note").asText(""),
                    TraceId.parse(each.path("traceId").asText(""))));
        }
        return holders;
    }

    private static LockMode mode(String label) {
        for (LockMode mode : LockMode.values()) {
            if (mode.label().equals(label)) {
                return mode;
            }
        }
        // A newer cell may have more modes. Failing here, or leaving the holder out, would hide who has the lock.
        // The strictest mode is the safe guess: no program concludes from it that it can share the lock.
        return LockMode.EXCLUSIVE;
    }
}
