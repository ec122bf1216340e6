package io.lockservice.server.http.request;

import io.lockservice.api.Problem;
import io.lockservice.api.ProblemException;
import io.lockservice.api.TraceId;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The request headers that the API reads. It ignores all others. */
public enum Header {
    SESSION("Lockservice-Session"),
    ACTOR("Lockservice-Actor"),
    SEQUENCER("Lockservice-Sequencer"),
    TIMEOUT("Lockservice-Timeout-Ms"),
    IDEMPOTENCY_KEY("Idempotency-Key"),
    FORGET_KEY("Lockservice-Forget-Key"),
    REASON("Lockservice-Reason"),
    REPLACE("Lockservice-Replace"),
    VIEW("Lockservice-View"),
    CELL_ID("Lockservice-Cell-Id"),
    CLIENT_HOST("Lockservice-Host"),
    BACKUP_REVISION("Lockservice-Backup-Revision"),
    CHANNEL_NOTICES("Lockservice-Notices"),
    CHANNEL_HEADERS("Lockservice-Headers"),
    CHANNEL_CHUNKS("Lockservice-Chunks"),
    ACCEPT("Accept"),
    AUTHORIZATION("Authorization"),
    CONNECTION("Connection"),
    CONTENT_ENCODING("Content-Encoding"),
    CONTENT_LENGTH("Content-Length"),
    CONTENT_RANGE("Content-Range"),
    CONTENT_TYPE("Content-Type"),
    ENVOY_TIMEOUT("X-Envoy-Expected-Rq-Timeout-Ms"),
    HOST("Host"),
    IF_MATCH("If-Match"),
    IF_NONE_MATCH("If-None-Match"),
    LAST_EVENT_ID("Last-Event-ID"),
    ORIGIN("Origin"),
    PREFER("Prefer"),
    TRACEPARENT(TraceId.HEADER),
    TRANSFER_ENCODING("Transfer-Encoding"),
    UPGRADE("Upgrade"),
    WEBSOCKET_KEY("Sec-WebSocket-Key"),
    WEBSOCKET_PROTOCOL("Sec-WebSocket-Protocol"),
    WEBSOCKET_VERSION("Sec-WebSocket-Version");

    /** The headers whose lines form one comma-separated list (RFC 9110, section 5.3). */
    static final List<Header> LISTS = List.of(ACCEPT, IF_MATCH, IF_NONE_MATCH);

    /** Contains each name in lowercase, and in its usual spelling so that most lookups need no conversion. */
    private static final Map<String, Header> BY_NAME = new HashMap<>();

    static {
        for (Header each : values()) {
            BY_NAME.put(each.label, each);
            BY_NAME.put(each.label.toLowerCase(Locale.ROOT), each);
        }
    }

    private final String label;
    private final String field;

    Header(String label) {
        this.label = label;
        this.field = "header:" + label;
    }

    /** Returns the header with this case-insensitive name, or null if the API does not read it. */
    public static @Nullable Header named(String name) {
        Header usual = BY_NAME.get(name);
        return usual != null ? usual : BY_NAME.get(name.toLowerCase(Locale.ROOT));
    }

    /** Returns the name by which a problem refers to this header. */
    public String field() {
        return field;
    }

    /** Returns a bad request that names this header. */
    public ProblemException refusal(String detail) {
        return new ProblemException(Problem.badField(field(), detail));
    }

    /** Returns the name as it is written in a request. */
    @Override
    public String toString() {
        return label;
    }
}
