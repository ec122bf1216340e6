package io.lockservice.client.cli.shell;

import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.TypeConversionException;

/** Converts durations from and to text for people. */
public final class Durations {
    private static final double MS_PER_SECOND = 1_000;
    private static final long SECONDS_PER_MINUTE = 60;
    private static final long SECONDS_PER_HOUR = 3_600;
    private static final int WHOLE_SECONDS_FROM = 10;

    private static final String NUMBER = "(?:\\d+\\.?\\d*|\\.\\d+)";
    private static final Pattern PART =
            Pattern.compile("(" + NUMBER + ") *(ms|s|secs?|seconds?|m|mins?|minutes?|h|hours?|d|days?)(?![a-z]) *");

    private Durations() {}

    /** Parses the value of an option into seconds. It is a duration as for {@link #withUnitsMs}, or a plain number of seconds. */
    public static double seconds(String text) {
        String value = text.strip();
        if (value.matches("[+-]?" + NUMBER)) {
            return Double.parseDouble(value);
        }
        long ms = withUnitsMs(value);
        if (ms < 0) {
            throw new TypeConversionException("'" + text
                    + "' is not a duration; write seconds, such as 0.5 or 10, or use units: 500ms, 10s, 5m, 1h30m");
        }
        return ms / MS_PER_SECOND;
    }

    /** Parses a duration in which each number has a unit, such as {@code 1h30m} or {@code 2 days}. Returns -1 for any other text, and on overflow. */
    public static long withUnitsMs(String text) {
        Matcher part = PART.matcher(text);
        double ms = 0;
        do {
            if (!part.lookingAt()) {
                return -1;
            }
            ms += Double.parseDouble(part.group(1)) * unitMs(part.group(2));
            part.region(part.end(), text.length());
        } while (part.regionStart() < text.length());
        return ms < Long.MAX_VALUE ? Math.round(ms) : -1;
    }

    private static long unitMs(String unit) {
        return switch (unit.charAt(0)) {
            case 'd' -> 86_400_000;
            case 'h' -> 3_600_000;
            case 'm' -> unit.equals("ms") ? 1 : 60_000;
            default -> 1_000;
        };
    }

    /** Formats a duration without rounding, in the largest unit that fits: {@code 30d}, {@code 90m}. */
    public static String exact(long ms) {
        for (String unit : List.of("d", "h", "m", "s")) {
            long unitMs = unitMs(unit);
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
