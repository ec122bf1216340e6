package io.lockservice.cell.table;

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
public record Span(Name top, String start) {
    /** The span of a request, or null if it is not recursive. */
    public static @Nullable Span of(Request request) {
        if (request instanceof Request.DeleteNode delete && delete.recursive()) {
            return below(delete.name());
        } else if (request instanceof Request.SetAcl set && set.recursive()) {
            return below(set.name());
        }
        return request instanceof Request.SetAclRule set ? ofRule(set.rule().name()) : null;
    }

    /** A node and everything below it. */
    public static Span below(Name top) {
        return new Span(top, top.path() + "/");
    }

    /** The names to which a rule can apply. */
    public static Span ofRule(Name rule) {
        return AclRules.isPrefix(rule)
                ? new Span(rule, rule.path().substring(0, rule.path().length() - 1))
                : below(rule);
    }

    /** Whether {@code name} is the top or one of the other names. */
    public boolean covers(Name name) {
        return name.equals(top) || name.path().startsWith(start);
    }

    /** Whether a name is in both spans. */
    public boolean overlaps(Span other) {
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
