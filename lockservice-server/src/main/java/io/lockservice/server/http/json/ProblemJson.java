package io.lockservice.server.http.json;

import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import tools.jackson.core.JsonGenerator;

/** Writes problem details (RFC 9457) as JSON. */
public final class ProblemJson {
    private ProblemJson() {}

    /** Adds the fields of {@code problem} to the current object. */
    public static void fields(JsonGenerator json, Problem problem) {
        fields(json, problem, _ -> null);
    }

    /** The same for a problem that may name the holders of a lock. */
    public static void fields(JsonGenerator json, Problem problem, LockJson.Origins origins) {
        ProblemCode code = problem.code();
        json.writeStringProperty("type", "/problems/" + code.label());
        json.writeStringProperty("title", code.title());
        json.writeNumberProperty("status", code.status());
        json.writeStringProperty("code", code.label());
        json.writeStringProperty("detail", problem.detail());
        extras(json, problem.extras(), origins);
    }

    private static void waiting(JsonGenerator json, Problem.Waiting waiting) {
        json.writeStringProperty("session", waiting.session());
        json.writeStringProperty("client", waiting.client());
        json.writeStringProperty("name", waiting.name());
    }

    private static void extras(JsonGenerator json, Problem.Extras extras, LockJson.Origins origins) {
        switch (extras) {
            case Problem.None _ -> {}
            case Problem.InOperation in -> {
                json.writeNumberProperty("index", in.index());
                extras(json, in.extras(), origins);
            }
            case Problem.Field field -> json.writeStringProperty("field", field.field());
            case Problem.Held held -> {
                LockJson.holders(json, "holders", held.holders(), origins);
                json.writeNumberProperty("waiters", held.waiters());
            }
            case Problem.Delayed delayed -> JsonText.known(json, "remainingMs", delayed.remainingMs());
            case Problem.Compacted compacted -> json.writeNumberProperty("oldestRevision", compacted.oldestRevision());
            case Problem.Cycle cycle -> JsonText.objects(json, "cycle", cycle.cycle(), ProblemJson::waiting);
            case Problem.Current current -> {
                if (current.stat() == null) {
                    json.writeNullProperty("stat");
                } else {
                    NodeJson.statField(json, current.stat());
                }
            }
            case Problem.Invalid invalid ->
                json.writeStringProperty("reason", invalid.reason().label());
            case Problem.Owned owned -> json.writeStringProperty("owner", owned.owner());
            case Problem.Limit limit -> json.writeNumberProperty("limit", limit.limitBytes());
            case Problem.Quota quota -> json.writeStringProperty("quota", quota.quota());
        }
    }
}
