package io.lockservice.server.http.resource.service;

import com.fasterxml.jackson.core.JsonGenerator;
import io.lockservice.server.http.json.JsonText;
import io.lockservice.server.registry.Departure;
import io.lockservice.server.registry.Drain;
import io.lockservice.server.registry.Health;
import io.lockservice.server.registry.InstanceFiles.Result;
import io.lockservice.server.registry.Registered;
import io.lockservice.server.registry.StatusChange;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Writes why an instance has its status. Each method adds fields to the current object. */
final class VerdictJson {
    private VerdictJson() {}

    /** An instance with its three verdicts. */
    static void instance(JsonGenerator json, Registered instance) throws IOException {
        instance.writeFields(json);
        json.writeObjectFieldStart("verdicts");
        optional(json, "drain", instance.drain(), VerdictJson::drain);
        json.writeObjectFieldStart("program");
        verdict(json, instance.instance().health(), instance.reportedSinceMs());
        json.writeEndObject();
        optional(json, "check", instance.check(), VerdictJson::check);
        json.writeEndObject();
    }

    static void drain(JsonGenerator json, Drain drain) throws IOException {
        verdict(json, drain.health(), drain.sinceMs());
        json.writeStringField("teamReason", drain.isOfOperator() ? drain.teamReason() : null);
        json.writeStringField("by", drain.by());
        json.writeBooleanField("operator", drain.isOfOperator());
        json.writeStringField("address", drain.address().isEmpty() ? null : drain.address());
    }

    private static void check(JsonGenerator json, Result result) throws IOException {
        verdict(json, result.health(), result.sinceMs());
        json.writeStringField("skipped", result.skipped());
    }

    private static void verdict(JsonGenerator json, Health health, long sinceMs) throws IOException {
        json.writeStringField("status", health.status().label());
        json.writeStringField("reason", health.reason());
        JsonText.time(json, "since", sinceMs);
    }

    static void change(JsonGenerator json, StatusChange change) throws IOException {
        JsonText.time(json, "time", change.timeMs());
        json.writeStringField("source", change.source().label());
        json.writeStringField(
                "status", change.status() == null ? null : change.status().label());
        json.writeStringField("reason", change.reason());
    }

    static void departure(JsonGenerator json, Departure departure) throws IOException {
        json.writeStringField("id", departure.id());
        json.writeStringField("address", departure.address());
        JsonText.time(json, "time", departure.timeMs());
        json.writeStringField("cause", departure.cause().label());
        json.writeStringField("reason", departure.reason());
    }

    /** Writes an object with the fields of {@code value}, or null. */
    static <T> void optional(JsonGenerator json, String field, @Nullable T value, JsonText.Each<T> fields)
            throws IOException {
        if (value == null) {
            json.writeNullField(field);
        } else {
            json.writeObjectFieldStart(field);
            fields.fields(json, value);
            json.writeEndObject();
        }
    }
}
