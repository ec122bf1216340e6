package io.lockservice.client.cli.shell;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.TypeConversionException;

/** Converts durations from and to text for people. */
public final class Durations {
    private static final double MS_PER_SECOND = 1_000;
    private static final long SECONDS_PER_MINUTE = 60;
    private static final long SECONDS_PER_HOUR = 3_600;
    private static final int WHOLE_SECONDS_FROM = 10;

    private static final Pattern TIME = Pattern.compile("([0-9.+-]+) *(ms|s|m|min|h|d)?");
    private static final Map<String, Double> UNITS =
            Map.of("ms", 0.001, "s", 1.0, "m", 60.0, "min", 60.0, "h", 3_600.0, "d", 86_400.0);

    private static final Pattern PART = Pattern.compile(
            "(\\d{1,9}(?:\\.\\d+)?) ?(ms|s|secs?|seconds?|m|mins?|minutes?|h|hours?|d|days?)(?![a-z]) ?");

    private Durations() {}

    /**
     * Parses a duration such as {@code 10}, {@code 0.5}, {@code 10s} or {@code 5m} into seconds. Without a unit, the
     * number means seconds.
     */
    public static double seconds(String text) {
        Matcher time = TIME.matcher(text.strip());
        try {
            if (time.matches()) {
                String unit = time.group(2);
                return Double.parseDouble(time.group(1)) * (unit == null ? 1 : UNITS.getOrDefault(unit, 1.0));
            }
        } catch (NumberFormatException notOne) {
            // Reported below.
        }
        throw new TypeConversionException("'" + text
                + "' is not a duration; write seconds, such as 0.5 or 10, or use a unit: 500ms, 10s, 5m, 1h");
    }

    /** Parses a duration in which each number has a unit, such as {@code 1h30m} or {@code 2 days}. Returns -1 for any other text. */
    public static long withUnitsMs(String text) {
        if (text.isEmpty() || !PART.matcher(text).replaceAll("").isEmpty()) {
            return -1;
        }
        double seconds = PART.matcher(text)
                .results()
                .mapToDouble(part -> seconds(part.group(1)
                        + (part.group(2).equals("ms") ? "ms" : part.group(2).substring(0, 1))))
                .sum();
        return Math.round(seconds * MS_PER_SECOND);
    }

    /** Formats a duration without rounding, in the largest unit that fits: {@code 30d}, {@code 90m}. */
    public static String exact(long ms) {
        for (String unit : List.of("d", "h", "m", "s")) {
            long unitMs = withUnitsMs("1" + unit);
            if (ms % unitMs == 0) {
                return ms / unitMs + unit;
            }
        }
        return ms + "ms";
    }

    /** Formats a duration as {@code 0.4 s}, {@code 12 s}, {@code 3 min} or {@code 5 h}. */
    public static String text(long ms) {
        double seconds = ms / MS_PER_SECOND;
        if (seconds < WHOLE_SECONDS_FROM) {
            return String.format(Locale.ROOT, "%.1f s", seconds);
        }
        if (seconds < 2 * SECONDS_PER_MINUTE) {
            return Math.round(seconds) + " s";
        }
        return seconds < 2 * SECONDS_PER_HOUR
                ? Math.round(seconds / SECONDS_PER_MINUTE) + " min"
                : Math.round(seconds / SECONDS_PER_HOUR) + " h";
    }

    /** Converts the value of an option from seconds to milliseconds. Throws a usage error if it is out of bounds. */
    public static long ms(String option, double seconds, double least, double most) {
        if (!(seconds >= least && seconds <= most)) {
            throw CommandFailure.usage(option + " must be " + trimmed(least) + " to " + trimmed(most) + " seconds, not "
                    + trimmed(seconds));
        }
        return Math.round(seconds * MS_PER_SECOND);
    }

    private static String trimmed(double value) {
        return value == Math.rint(value) && !Double.isInfinite(value)
                ? Long.toString((long) value)
                : Double.toString(value);
    }
}
