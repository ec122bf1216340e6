package io.lockservice.server.http.resource.history;

import io.lockservice.api.history.Moment;
import io.lockservice.server.http.json.JsonFields;
import io.lockservice.server.http.request.Query;
import io.lockservice.server.http.resource.Replies;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import org.jspecify.annotations.Nullable;

/** Reads {@code revision} or {@code time}, with which a request names a moment in the past. */
public final class Moments {
    private static final int MAX_TIME_CHARS = 64;

    private Moments() {}

    /** The moment in a query, or null if it has none. */
    public static @Nullable Moment of(Query query) {
        long revision = query.number("revision", -1, 0, Long.MAX_VALUE);
        return either(revision, query.text("time"));
    }

    /** The moment in a body, or null if it has none. */
    static @Nullable Moment of(JsonFields fields) {
        long revision = fields.number("revision", -1, 0, Long.MAX_VALUE);
        return either(revision, fields.text("time", MAX_TIME_CHARS));
    }

    private static @Nullable Moment either(long revision, @Nullable String time) {
        if (time == null) {
            return revision < 0 ? null : Moment.ofRevision(revision);
        }
        long ms = parse(time);
        if (ms < 0) {
            throw Replies.badField(
                    "time",
                    "time must be from 1970 on and have its zone, such as 2030-01-02T03:04:05Z or 2030-01-02T05:04:05.678+02:00");
        } else if (revision >= 0) {
            throw Replies.badField("time", "give either revision or time");
        }
        return Moment.ofTime(ms);
    }

    /**
     * Negative if {@code text} is no time. RFC 3339 allows a space for the T, {@code date +%z} writes no colon, and a query turns the
     * zone's plus into a space.
     */
    private static long parse(String text) {
        String strict = text.strip()
                .replaceFirst("^(.{10}) ", "$1T")
                .replaceFirst("([+ -]\\d\\d)(\\d\\d)$", "$1:$2")
                .replaceFirst(" (\\d\\d:\\d\\d)$", "+$1");
        try {
            return OffsetDateTime.parse(strict).toInstant().toEpochMilli();
        } catch (DateTimeParseException | ArithmeticException invalid) {
            return -1;
        }
    }
}
