package io.lockservice.client.protocol;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import io.lockservice.api.Name;
import io.lockservice.api.ProblemException;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Checks arguments as soon as a program passes them. Otherwise the cell would refuse them later, and the error might reach a
 * different caller. For recipes.
 */
public final class Checked {
    /** Longer than any program runs, but short enough to be added to a clock in nanoseconds without overflow. */
    private static final Duration MAX_WAIT = Duration.ofDays(36_500);

    private static final String ROOT = "/ls/";

    private static final int MAX_QUOTED = 200;

    private Checked() {}

    /**
     * Checks the name of a node and returns it. The cell in the name may be any, because the client's own is not known yet.
     *
     * @param what what the node is for, such as "an election"
     * @throws IllegalArgumentException if it is not a valid name of a node
     */
    public static String nodeName(String what, String name) {
        int end = name.indexOf('/', ROOT.length());
        String cell = name.startsWith(ROOT) && end > 0 ? name.substring(ROOT.length(), end) : "local";
        try {
            Name.parse(name, cell);
            return name;
        } catch (ProblemException e) {
            throw new IllegalArgumentException(
                    what + " has the name of a node, such as /ls/local/app/leader, not " + quoted(name) + ": "
                            + e.problem().detail(),
                    e);
        }
    }

    /** A name may come from data, so its line breaks must not reach a log. */
    private static String quoted(String name) {
        String start = name.length() > MAX_QUOTED ? name.substring(0, MAX_QUOTED) + "..." : name;
        return '"' + new String(JsonStringEncoder.getInstance().quoteAsString(start)) + '"';
    }

    /** Throws an {@link IllegalArgumentException} unless the cell accepts a lock-delay of this length. */
    public static void lockDelayMs(long value) {
        if (value < 0 || value > 60_000) {
            throw new IllegalArgumentException("lockDelayMs must be 0 to 60,000, not " + value);
        }
    }

    /** Same as {@link #nodeName}, but also lets the root of any cell pass. Only the cell can tell whether that is its own. */
    public static void nodeOrRoot(String what, String name) {
        nodeName(what, name.replaceFirst("^/ls/[^/]+$", "/ls/local"));
    }

    /**
     * Checks a text that the cell stores, and returns it.
     *
     * @param what what the text is, such as "a note"
     * @throws IllegalArgumentException if it has more than {@code maxChars} characters
     */
    public static String text(String what, String text, int maxChars) {
        int chars = text.codePointCount(0, text.length());
        if (chars > maxChars) {
            throw new IllegalArgumentException(what + " has at most " + maxChars + " characters; this has " + chars
                    + ": '" + shortened(text) + "'");
        }
        return text;
    }

    /** Limits a waiting time to the range from zero to 100 years. */
    public static Duration wait(Duration time) {
        if (time.isNegative()) {
            return Duration.ZERO;
        }
        return time.compareTo(MAX_WAIT) > 0 ? MAX_WAIT : time;
    }

    /** Limits a waiting time in milliseconds to 100 years. */
    public static long waitMs(long ms) {
        return Math.min(ms, TimeUnit.DAYS.toMillis(MAX_WAIT.toDays()));
    }

    private static String shortened(String text) {
        return text.substring(0, text.offsetByCodePoints(0, 40)) + "...";
    }

    /** The id of a cell in lower case, or an empty text for null and blanks. Throws if {@code text} is something else. */
    public static String cellId(@Nullable String text) {
        String id = text == null ? "" : text.strip().toLowerCase(Locale.ROOT);
        if (!id.matches("([0-9a-f]{16})?")) {
            throw new IllegalArgumentException("'" + text
                    + "' is not the id of a cell; give the 16 hexadecimal digits that `lockctl status` shows");
        }
        return id;
    }

    /** Returns {@code sequencer}, unless the write has a different one already. The cell would check only one of the two. */
    public static String onlyFence(@Nullable String earlier, String sequencer) {
        if (earlier != null && !earlier.equals(sequencer)) {
            throw new IllegalArgumentException("a write can have only one fence, but this has " + earlier + " and "
                    + sequencer + "; keep that of the lock which guards the data");
        }
        return sequencer;
    }
}
