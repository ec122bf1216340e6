package io.lockservice.client.calls;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lockservice.client.protocol.Paths;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The calls for sessions. */
public final class SessionApi {
    private SessionApi() {}

    public record Opened(
            String session,
            @Nullable String client,
            @Nullable Long leaseMs,
            @Nullable String cell,
            Leader leader) {}

    /** {@code url} is empty if the cell does not know it. */
    public record Leader(int replica, String url) {}

    public record Summary(
            String session,
            String client,
            String principal,
            String host,
            String address,
            long leaseMs,
            @Nullable Long remainingMs,
            Map<String, String> metadata,
            JsonNode json) {}

    public record SessionPage(List<Summary> sessions, String next) implements Page {}

    public record Detail(
            String session,
            String client,
            String principal,
            String host,
            String address,
            long leaseMs,
            @Nullable Long remainingMs,
            Map<String, String> metadata,
            List<Held> locks,
            List<String> waiting,
            List<String> ephemerals,
            List<OpenHandle> handles,
            String next,
            JsonNode json)
            implements Page {
        /** Merges the lists of all pages into one response. */
        public static Detail joined(List<Detail> pages) {
            ObjectNode all = pages.getFirst().json().deepCopy();
            all.remove("next");
            for (Detail page : pages.subList(1, pages.size())) {
                for (String list : List.of("locks", "waiting", "ephemerals", "handles")) {
                    page.json().path(list).forEach(all.withArrayProperty(list)::add);
                }
            }
            return Records.read(all, Detail.class);
        }
    }

    public record Held(String name, String mode, String sequencer, long token) {}

    public record OpenHandle(String handle, String name, long instance, List<String> modes, List<String> events) {}

    public record KeptAlive(
            @Nullable Long leaseMs, @Nullable Long remainingMs, long waitedMs, List<Event> events) {}

    /** {@code json} has the fields of a {@code SessionListener.Event}. */
    public record Event(long seq, JsonNode json) {}

    public static ApiCall<Opened> openSession(
            String client, long leaseMs, Map<String, String> metadata, boolean cache, String host) {
        JsonObject body = JsonObject.of("client", client, "leaseMs", leaseMs);
        if (!metadata.isEmpty()) {
            body.put("metadata", new JsonObject(new LinkedHashMap<>(metadata)));
        }
        if (cache) {
            body.put("cache", true);
        }
        return ApiCall.of(ApiRequest.post(Paths.SESSIONS).json(body), Opened.class)
                .header("Lockservice-Host", host)
                .map(opened -> {
                    if (opened.session().isEmpty()) {
                        throw Records.lacks("session");
                    }
                    return opened;
                });
    }

    /** Lists the sessions of {@code principal}. If it is empty, the call lists all sessions that the caller may see. */
    public static ApiCall<SessionPage> listSessions(String principal) {
        return ApiCall.of(ApiRequest.get(Paths.sessionsOf(principal)), SessionPage.class);
    }

    /** Returns the details of a session. The response is paginated only if the call has a {@link ApiCall#limit}. */
    public static ApiCall<Detail> getSession(String id) {
        return ApiCall.of(ApiRequest.get(Paths.session(id)), Detail.class);
    }

    /** Ends the session after {@code afterMs}, or now if that is 0 or less. */
    public static ApiCall<Void> closeSession(String id, long afterMs) {
        return ApiCall.done(ApiRequest.delete(Paths.session(id))).query("afterMs", afterMs > 0 ? afterMs : null);
    }

    /** A keep-alive has no idempotency key, because a retry would then return the first response and extend nothing. */
    public static ApiCall<KeptAlive> keepAlive(String id) {
        return ApiCall.of(ApiRequest.query(Paths.keepAlive(id)), KeptAlive.class);
    }

    /**
     * Creates a keep-alive that acknowledges the events up to {@code ack}, and waits for further events as long as
     * {@code timing} specifies.
     */
    public static ApiCall<KeptAlive> keepAlive(String id, long ack, ApiRequest.Timing timing) {
        JsonObject body = JsonObject.of("ack", ack);
        return ApiCall.of(
                ApiRequest.of(HttpMethod.POST, Paths.keepAlive(id), false, timing)
                        .json(timing.waitMs() > 0 ? body.put("waitMs", timing.waitMs()) : body),
                KeptAlive.class);
    }
}
