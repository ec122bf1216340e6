package io.lockservice.client.transport;

import io.lockservice.api.ProblemCode;
import java.io.IOException;
import java.net.ProtocolException;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Whether an answer comes from the cell, and what the client does next. Calls, streams and {@code lockctl} all decide that
 * here.
 *
 * <p>Replicas identify themselves in every answer, by HTTP and on a channel. Proxies, login pages and other servers do not, so
 * their answers show nothing about the cell, whatever the status. An answer to a path below {@code /v1} counts only if the
 * replica identifies itself. Requests to a single replica, for its health for example, are judged by the status, because older
 * replicas do not identify themselves there.
 *
 * @hidden
 */
public enum Verdict {
    /** The cell executed the request. */
    DONE,
    /** The cell refused the request for a reason that a retry does not change. */
    REFUSED,
    /** The replica was overloaded and did nothing. Retry after {@code Retry-After}. */
    BUSY,
    /** The replica does not know what became of the request, because there is no leader for example. Retry. */
    UNCERTAIN,
    /** Something other than a replica answered. Retry: the cell may or may not have received the request. */
    NOT_THE_CELL;

    private static final String CELL = "/v1/";
    private static final String REPLICA = "Lockservice-Replica";
    private static final int FIRST_REFUSAL = 400;
    private static final int BAD_REQUEST = 400;
    private static final int TOO_MANY_REQUESTS = 429;
    private static final int FIRST_FAILURE = 500;
    private static final int STORAGE_FULL = 507;

    /** Replicas, and most other servers, answer a request without TLS on a port with TLS in words that contain one of these. */
    private static final Pattern HTTPS = Pattern.compile("(?i)https|ssl-enabled");

    /** The failure to report for an answer that is {@link #NOT_THE_CELL}. The client treats it like a missing answer. */
    public static IOException notTheCell(Address address, Response response) {
        if (!address.tls()
                && response.status() == BAD_REQUEST
                && HTTPS.matcher(response.body().toString()).find()) {
            return new ProtocolException(address + " uses TLS; write https:// instead of http://");
        }
        return new ProtocolException(address + " responded with status " + response.status()
                + ", but not as a replica does. Check what runs at this address, and whether a proxy in between rejects"
                + " requests, removes the Lockservice headers of responses, or compresses or truncates their bodies");
    }

    static Verdict of(Response response, String path) {
        boolean isOfTheCell = path.startsWith(CELL);
        if (isOfTheCell && (response.header(REPLICA) == null || isEncoded(response))) {
            return NOT_THE_CELL;
        }
        int status = response.status();
        if (status < FIRST_REFUSAL) {
            return isWhole(response) ? DONE : NOT_THE_CELL;
        }
        // A proxy that replaces an error with a page of its own may keep the replica's headers.
        String code = response.json().path("code").asText("");
        if (isOfTheCell && code.isEmpty()) {
            return NOT_THE_CELL;
        }
        if (code.equals(ProblemCode.QUOTA_EXCEEDED.label())) {
            return REFUSED;
        }
        if (status == TOO_MANY_REQUESTS || code.equals(ProblemCode.OVERLOADED.label())) {
            return BUSY;
        }
        return status < FIRST_FAILURE || status == STORAGE_FULL ? REFUSED : UNCERTAIN;
    }

    /** Replicas never compress their answers, but a proxy may. */
    private static boolean isEncoded(Response response) {
        String encoding = response.header("Content-Encoding");
        return encoding != null && !encoding.strip().equalsIgnoreCase("identity");
    }

    /** A proxy that loses its connection to the replica may pass on half an answer as if it were complete. */
    private static boolean isWhole(Response response) {
        if (response.isWhole()) {
            return true;
        }
        String type = response.header("Content-Type");
        boolean isJson = type != null && type.strip().toLowerCase(Locale.ROOT).startsWith("application/json");
        return !isJson || response.body().length() == 0 || !response.json().isMissingNode();
    }
}
