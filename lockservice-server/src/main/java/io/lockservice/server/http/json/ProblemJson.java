package io.lockservice.server.http.json;

import com.fasterxml.jackson.core.JsonGenerator;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import java.io.IOException;

/** Writes problem details (RFC 9457) as JSON. */
public final class ProblemJson {
    private ProblemJson() {}

    /** Adds the fields of {@code problem} to the current object. */
    public static void fields(JsonGenerator json, Problem problem) throws IOException {
        fields(json, problem, session -> null);
    }

    /** The same for a problem that may name the holders of a lock. */
    public static void fields(JsonGenerator json, Problem problem, LockJson.Origins origins) throws IOException {
        ProblemCode code = problem.code();
        json.writeStringField("type", "/problems/" + code.label());
        json.writeStringField("title", code.title());
        json.writeNumberField("status", code.status());
        json.writeStringField("code", code.label());
        json.writeStringField("detail", problem.detail());
        extras(json, problem.extras(), origins);
    }

    private static void waiting(JsonGenerator json, Problem.Waiting waiting) throws IOException {
        json.writeStringField("session", waiting.session());
        json.writeStringField("client", waiting.client());
        json.writeStringField("name", waiting.name());
    }

    private static void extras(JsonGenerator json, Problem.Extras extras, LockJson.Origins origins) throws IOException {
        switch (extras) {
            case Problem.None _ -> {}
            case Problem.InOperation in -> {
                json.writeNumberField("index", in.index());
                extras(json, in.extras(), origins);
            }
            case Problem.Field field -> json.writeStringField("field", field.field());
            case Problem.Held held -> {
                LockJson.holders(json, "holders", held.holders(), origins);
                json.writeNumberField("waiters", held.waiters());
            }
            case Problem.Delayed delayed -> JsonText.known(json, "remainingMs", delayed.remainingMs());
            case Problem.Compacted compacted -> json.writeNumberField("oldestRevision", compacted.oldestRevision());
            case Problem.Cycle cycle -> JsonText.objects(json, "cycle", cycle.cycle(), ProblemJson::waiting);
            case Problem.Current current -> {
                if (current.stat() == null) {
                    json.writeNullField("stat");
                } else {
                    NodeJson.statField(json, current.stat());
                }
            }
            case Problem.Invalid invalid ->
                json.writeStringField("reason", invalid.reason().label());
            case Problem.Owned owned -> json.writeStringField("owner", owned.owner());
            case Problem.Limit limit -> json.writeNumberField("limit", limit.limitBytes());
            case Problem.Quota quota -> json.writeStringField("quota", quota.quota());
        }
    }
}
