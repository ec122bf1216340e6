package io.lockservice.request;

import io.lockservice.api.Name;
import io.lockservice.api.Request;
import java.util.NavigableSet;
import org.jspecify.annotations.Nullable;

/**
 * The names that a recursive request reaches. Those besides the top are contiguous in name order.
 *
 * @param top the node or the rule that the request names
 * @param start what the other names begin with
 */
public record NameRange(Name top, String start) {
    /** Ends the name of a rule for a prefix. */
    public static final String ANY_END = "*";

    /** The range of a request, or null if it is not recursive. */
    public static @Nullable NameRange of(Request request) {
        return Footprint.operation(request).range();
    }

    /** Whether a rule of this name is for all names in its directory that begin like it. */
    public static boolean isPrefix(Name rule) {
        return rule.parent() != null && rule.path().endsWith(ANY_END);
    }

    /** The node of a rule, or for a prefix the directory above. */
    public static Name homeOf(Name rule) {
        Name directory = rule.parent();
        return directory != null && isPrefix(rule) ? directory : rule;
    }

    /** A node and everything below it. */
    public static NameRange below(Name top) {
        return new NameRange(top, top.path() + "/");
    }

    /** The names to which a rule can apply. */
    public static NameRange ofRule(Name rule) {
        return NameRange.isPrefix(rule)
                ? new NameRange(rule, rule.path().substring(0, rule.path().length() - 1))
                : below(rule);
    }

    /** Whether {@code name} is the top or one of the other names. */
    public boolean covers(Name name) {
        return name.equals(top) || name.path().startsWith(start);
    }

    /** Whether a name is in both ranges. */
    public boolean overlaps(NameRange other) {
        return covers(other.top) || other.covers(top) || start.startsWith(other.start) || other.start.startsWith(start);
    }

    /** The names of {@code all} that begin with {@link #start}, as a view. */
    public NavigableSet<Name> within(NavigableSet<Name> all) {
        // No name continues with a low surrogate, which sorts after all other characters.
        return all.subSet(new Name(start), true, new Name(start + Character.MAX_LOW_SURROGATE), false);
    }

    /** Whether it covers any of {@code names}. */
    public boolean coversAny(NavigableSet<Name> names) {
        return names.contains(top) || !within(names).isEmpty();
    }
}
