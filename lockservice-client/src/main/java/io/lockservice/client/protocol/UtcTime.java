package io.lockservice.client.protocol;

import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.Locale;

/** Reads the times of the cell. Most replies have two, and the general parser of the JDK would take longer than the rest of the reply. */
public final class UtcTime {
    private static final String FORM = "0000-00-00T00:00:00.000Z";

    private UtcTime() {}

    /** The milliseconds since 1970 of a time like {@code 2027-01-31T08:05:00.250Z}; 0 for any other text. */
    public static long parse(String text) {
        if (text.length() != FORM.length()) {
            return 0;
        }
        for (int i = 0; i < FORM.length(); i++) {
            char found = text.charAt(i);
            if (FORM.charAt(i) == '0' ? found < '0' || found > '9' : found != FORM.charAt(i)) {
                return 0;
            }
        }
        try {
            LocalDateTime time = LocalDateTime.of(
                    number(text, 0, 4),
                    number(text, 5, 7),
                    number(text, 8, 10),
                    number(text, 11, 13),
                    number(text, 14, 16),
                    number(text, 17, 19));
            return time.toEpochSecond(ZoneOffset.UTC) * 1_000 + number(text, 20, 23);
        } catch (DateTimeException noSuchTime) {
            return 0;
        }
    }

    /** The text that {@link #parse} reads. */
    public static String format(long ms) {
        LocalDateTime time = LocalDateTime.ofEpochSecond(Math.floorDiv(ms, 1_000), 0, ZoneOffset.UTC);
        return String.format(Locale.ROOT, "%1$tFT%1$tT.%2$03dZ", time, Math.floorMod(ms, 1_000));
    }

    private static int number(String text, int start, int end) {
        return Integer.parseInt(text, start, end, 10);
    }
}
