package io.lockservice.server.registry;

import java.util.Objects;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.JsonNode;

/**
 * A status with its reason.
 *
 * @param reason for people; may be empty
 */
public record Health(Status status, String reason) {
    /** The longest reason that a request may give, in characters. */
    public static final int MAX_REASON_CHARS = 256;

    /** Up, without a reason. */
    public static final Health UP = new Health(Status.UP, "");

    /** The field for the time at which a status began, in a file that was written again since. */
    static final String SINCE = "since";

    /** An unknown status counts as up, because a file from before statuses existed may use the field for something else. */
    static Health of(JsonNode json) {
        Status status = Objects.requireNonNullElse(Status.of(FileJson.text(json.path("status"))), Status.UP);
        return new Health(status, FileJson.textOrEmpty(json.path("reason")));
    }

    /** A file that a client has written itself can have a reason of any length. */
    static String shortened(String reason) {
        boolean isLong = reason.codePointCount(0, reason.length()) > MAX_REASON_CHARS;
        return isLong ? reason.substring(0, reason.offsetByCodePoints(0, MAX_REASON_CHARS)) : reason;
    }

    /** Whether the instance should get traffic. */
    public boolean isUp() {
        return status == Status.UP;
    }

    /** {@code sinceMs} is 0 for a status that begins with this write. */
    void writeFields(JsonGenerator json, long sinceMs) {
        writeFields(json);
        if (sinceMs > 0) {
            json.writeNumberProperty(SINCE, sinceMs);
        }
    }

    void writeFields(JsonGenerator json) {
        json.writeStringProperty("status", status.label());
        if (!reason.isEmpty()) {
            json.writeStringProperty("reason", reason);
        }
    }
}
