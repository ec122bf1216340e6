package io.lockservice.server.http.json;

import java.time.LocalDate;

/**
 * Times in the form {@code 2027-01-31T08:05:00.250Z}. All have the same length, so they sort as text. Most replies have two of them, and
 * the general formatter of the JDK would take longer than the rest of such a reply.
 */
public final class Rfc3339 {
    private static final String FORM = "0000-00-00T00:00:00.000Z";
    private static final long DAY_MS = 86_400_000;
    private static final long LAST_MS = 253_402_300_799_999L;

    private Rfc3339() {}

    /** The text for milliseconds since 1970. Times beyond the years 1970 to 9999 become the nearest time within them. */
    public static String format(long sinceMs) {
        long ms = Math.clamp(sinceMs, 0, LAST_MS);
        LocalDate date = LocalDate.ofEpochDay(ms / DAY_MS);
        int ofDay = (int) (ms % DAY_MS);
        char[] text = FORM.toCharArray();
        put(text, 4, date.getYear());
        put(text, 7, date.getMonthValue());
        put(text, 10, date.getDayOfMonth());
        put(text, 13, ofDay / 3_600_000);
        put(text, 16, ofDay / 60_000 % 60);
        put(text, 19, ofDay / 1_000 % 60);
        put(text, 23, ofDay % 1_000);
        return new String(text);
    }

    private static void put(char[] text, int end, int number) {
        for (int at = end - 1, left = number; left > 0; at--, left /= 10) {
            text[at] = (char) ('0' + left % 10);
        }
    }
}
