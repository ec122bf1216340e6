package io.lockservice.server.http;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.function.LongSupplier;

/** The Date header of replies (RFC 9110, section 6.6.1), formatted once a second. Threading: one event loop. */
final class HttpDate {
    /** This format has its own names of days and months. A pattern would load Java's locale data on the event loop. */
    private static final DateTimeFormatter FORMAT = DateTimeFormatter.RFC_1123_DATE_TIME.withZone(ZoneOffset.UTC);

    private final LongSupplier unixMs;
    private long second = -1;
    private String text = "";

    HttpDate(LongSupplier unixMs) {
        this.unixMs = unixMs;
    }

    String now() {
        long nowMs = unixMs.getAsLong();
        if (nowMs / 1_000 != second) {
            second = nowMs / 1_000;
            String date = FORMAT.format(Instant.ofEpochMilli(nowMs));
            // HTTP wants two digits for the day.
            text = date.charAt("Mon, 1".length()) == ' ' ? date.replace(", ", ", 0") : date;
        }
        return text;
    }
}
