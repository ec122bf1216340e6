package io.lockservice.sim.mutant;

import io.lockservice.cell.repeat.RequestOutcomes;
import io.lockservice.sim.cluster.Memory;
import io.lockservice.sim.cluster.Wording;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Changes production sources so that a simulated run can control their {@link Wording} and {@link Memory}. */
final class Seams {
    /**
     * Only classes that create problems are changed, since the text of a problem may become part of the replicated
     * state.
     */
    private static final String SAYS_SOMETHING = "new Problem(";

    /** Matches comments and literals. Only a string with a space in it is a message, and it is in group 1. */
    private static final Pattern TEXT = Pattern.compile("(?s)/\\*.*?\\*/|//[^\n]*|'(?:\\\\.|[^'\\\\])'|"
            + "(\"(?:\\\\.|[^\"\\\\])* (?:\\\\.|[^\"\\\\])*\")|\"(?:\\\\.|[^\"\\\\])*\"");

    private static final String REMEMBERS = "class " + RequestOutcomes.class.getSimpleName() + " ";
    private static final Pattern REMEMBERED = Pattern.compile("(>=?) KEPT\\b");

    /** A leader notes the age of idempotency keys once a minute, and no run is that long. */
    private static final String MARKS_KEYS = ">= MARK_EVERY_NANOS";

    private static final String COUNTS_COMMANDS = "Math.max(MAX_COMMANDS,";

    private Seams() {}

    /** Returns {@code source} with its seams, or unchanged if it has none. */
    static String in(String source) {
        if (source.contains(REMEMBERS)) {
            return REMEMBERED.matcher(source).replaceAll("$1 " + Memory.class.getName() + ".of(KEPT)");
        }
        if (source.contains(MARKS_KEYS)) {
            return source.replace(MARKS_KEYS, ">= Math.min(MARK_EVERY_NANOS, keepNanos)");
        }
        if (source.contains(COUNTS_COMMANDS)) {
            return source.replace(COUNTS_COMMANDS, "Math.max(" + Memory.class.getName() + ".commands(MAX_COMMANDS),");
        }
        return source.contains(SAYS_SOMETHING) ? worded(source) : source;
    }

    private static String worded(String source) {
        return TEXT.matcher(source)
                .replaceAll(found -> Matcher.quoteReplacement(
                        found.group(1) == null
                                ? found.group()
                                : Wording.class.getName() + ".worded(" + found.group(1) + ")"));
    }
}
