package io.lockservice.server.http.resource.service;

import io.lockservice.server.http.json.JsonText;
import io.lockservice.server.registry.Departure;
import io.lockservice.server.registry.Drain;
import io.lockservice.server.registry.Health;
import io.lockservice.server.registry.InstanceFiles.Result;
import io.lockservice.server.registry.Registered;
import io.lockservice.server.registry.StatusChange;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/** Writes why an instance has its status. Each method adds fields to the current object. */
final class VerdictJson {
    private VerdictJson() {}

    /** An instance with its three verdicts. */
    static void instance(JsonGenerator json, Registered instance) {
        instance.writeFields(json);
        json.writeObjectPropertyStart("verdicts");
        optional(json, "drain", instance.drain(), VerdictJson::drain);
        json.writeObjectPropertyStart("program");
        verdict(json, instance.instance().health(), instance.reportedSinceMs());
        json.writeEndObject();
        optional(json, "check", instance.check(), VerdictJson::check);
        json.writeEndObject();
    }

    static void drain(JsonGenerator json, Drain drain) {
        verdict(json, drain.health(), drain.sinceMs());
        json.writeStringProperty("teamReason", drain.isOfOperator() ? drain.teamReason() : null);
        json.writeStringProperty("by", drain.by());
        json.writeBooleanProperty("operator", drain.isOfOperator());
        json.writeStringProperty("address", drain.address().isEmpty() ? null : drain.address());
    }

    private static void check(JsonGenerator json, Result result) {
        verdict(json, result.health(), result.sinceMs());
        json.writeStringProperty("skipped", result.skipped());
    }

    private static void verdict(JsonGenerator json, Health health, long sinceMs) {
        json.writeStringProperty("status", health.status().label());
        json.writeStringProperty("reason", health.reason());
        JsonText.time(json, "since", sinceMs);
    }

    static void change(JsonGenerator json, StatusChange change) {
        JsonText.time(json, "time", change.timeMs());
        json.writeStringProperty("source", change.source().label());
        json.writeStringProperty(
                "status", change.status() == null ? null : change.status().label());
        json.writeStringProperty("reason", change.reason());
    }

    static void departure(JsonGenerator json, Departure departure) {
        json.writeStringProperty("id", departure.id());
        json.writeStringProperty("address", departure.address());
        JsonText.time(json, "time", departure.timeMs());
        json.writeStringProperty("cause", departure.cause().label());
        json.writeStringProperty("reason", departure.reason());
    }

    /** Writes an object with the fields of {@code value}, or null. */
    static <T> void optional(JsonGenerator json, String field, @Nullable T value, JsonText.Each<T> fields) {
        if (value == null) {
            json.writeNullProperty(field);
        } else {
            json.writeObjectPropertyStart(field);
            fields.fields(json, value);
            json.writeEndObject();
        }
    }
}
