package io.lockservice.server.http.json;

import io.lockservice.api.Grant;
import io.lockservice.api.Reply;
import io.lockservice.api.TraceId;
import io.lockservice.request.SessionOrigin;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/** Writes locks, holders and grants as JSON. Each method adds fields to the current object. */
public final class LockJson {
    /** Only this many holders and waiters of a lock show their origin, because the limit of a reply does not count it. */
    public static final int MAX_ORIGINS = 1_000;

    private LockJson() {}

    /** A granted lock, for the session that acquired it. */
    public static void granted(JsonGenerator json, Reply.Granted granted) {
        Grant grant = granted.grant();
        json.writeStringProperty("name", grant.name());
        json.writeStringProperty("mode", grant.mode().label());
        json.writeStringProperty("session", grant.session());
        json.writeStringProperty("sequencer", grant.sequencer().toString());
        json.writeNumberProperty("token", grant.token());
        json.writeNumberProperty("lockGeneration", grant.lockGeneration());
        json.writeNumberProperty("instance", grant.instance());
        JsonText.known(json, "leaseRemainingMs", granted.leaseRemainingMs());
        trace(json, granted.trace());
    }

    /** A granted lock in the list of a session. */
    public static void held(JsonGenerator json, Grant grant) {
        json.writeStringProperty("name", grant.name());
        json.writeStringProperty("mode", grant.mode().label());
        json.writeStringProperty("sequencer", grant.sequencer().toString());
        json.writeNumberProperty("token", grant.token());
    }

    /** The length of the whole of {@code list}, which is the list with this index in its reply. */
    public static void count(JsonGenerator json, String field, List<?> list, Reply.@Nullable Part part, int index) {
        json.writeNumberProperty(
                field, part == null ? list.size() : part.counts().get(index));
    }

    /** The state of a lock, with its holders and waiters. */
    public static void state(JsonGenerator json, Reply.LockState lock, Origins origins) {
        json.writeStringProperty("name", lock.name());
        json.writeStringProperty(
                "mode", lock.mode() == null ? "free" : lock.mode().label());
        json.writeNumberProperty("lockGeneration", lock.lockGeneration());
        count(json, "holderCount", lock.holders(), lock.part(), 0);
        count(json, "waiterCount", lock.waiters(), lock.part(), 1);
        holders(json, "holders", lock.holders(), origins);
        sessions(json, "waiters", lock.waiters(), LockJson::waiter, waiter -> origins.of(waiter.session()));
        JsonText.known(json, "delayRemainingMs", lock.delayRemainingMs());
    }

    /** Finds where sessions were opened. */
    @FunctionalInterface
    public interface Origins {
        /** Null if the session is not known. */
        @Nullable
        SessionOrigin of(String session);
    }

    /** An array of holders. */
    public static void holders(JsonGenerator json, String field, List<Reply.Holder> holders, Origins origins) {
        sessions(json, field, holders, LockJson::holder, holder -> origins.of(holder.session()));
    }

    private static <T> void sessions(
            JsonGenerator json,
            String field,
            List<T> all,
            JsonText.Each<T> each,
            Function<T, @Nullable SessionOrigin> originOf) {
        json.writeArrayPropertyStart(field);
        for (int i = 0; i < all.size(); i++) {
            json.writeStartObject();
            each.fields(json, all.get(i));
            SessionOrigin origin = i < MAX_ORIGINS ? originOf.apply(all.get(i)) : null;
            if (origin != null && origin.address() != null) {
                json.writeStringProperty("host", origin.host());
                json.writeStringProperty("address", origin.address());
            }
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    private static void holder(JsonGenerator json, Reply.Holder holder) {
        json.writeStringProperty("session", holder.session());
        json.writeStringProperty("client", holder.client());
        json.writeStringProperty("mode", holder.mode().label());
        json.writeNumberProperty("token", holder.token());
        JsonText.known(json, "heldMs", holder.heldMs());
        json.writeStringProperty("note", holder.note());
        trace(json, holder.trace());
    }

    private static void trace(JsonGenerator json, @Nullable TraceId trace) {
        if (trace != null) {
            json.writeStringProperty("traceId", trace.toString());
        }
    }

    private static void waiter(JsonGenerator json, Reply.Waiter waiter) {
        json.writeStringProperty("session", waiter.session());
        json.writeStringProperty("client", waiter.client());
        json.writeStringProperty("mode", waiter.mode().label());
        JsonText.known(json, "waitedMs", waiter.waitedMs());
    }
}
