package io.lockservice.client.fencing;

import io.lockservice.api.InvalidSequencer;
import io.lockservice.api.ProblemCode;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * Problem details (RFC 9457) with the same fields as the cell's own refusals.
 *
 * @param code the problem code, which also determines the HTTP status
 * @param detail a sentence for people
 * @param extra the name of one more field, or null
 * @param value the value of {@code extra}
 */
record ProblemDetails(
        ProblemCode code,
        String detail,
        @Nullable String extra,
        @Nullable String value) {
    static final String MEDIA_TYPE = "application/problem+json";

    static ProblemDetails superseded(StaleTokenException stale) {
        return invalid(stale.detail(), InvalidSequencer.SUPERSEDED.label());
    }

    static ProblemDetails invalid(String detail, @Nullable String reason) {
        return new ProblemDetails(ProblemCode.SEQUENCER_INVALID, detail, reason == null ? null : "reason", reason);
    }

    static ProblemDetails badHeader(String detail) {
        return new ProblemDetails(ProblemCode.BAD_REQUEST, detail, "field", "header:" + FencingPolicy.HEADER);
    }

    int status() {
        return code.status();
    }

    Buffer body() {
        JsonObject json = new JsonObject()
                .put("type", "/problems/" + code.label())
                .put("title", code.title())
                .put("status", code.status())
                .put("code", code.label())
                .put("detail", detail);
        if (extra != null) {
            json.put(extra, value);
        }
        return json.toBuffer();
    }
}
