package io.lockservice.cell.event;

import io.lockservice.api.Name;
import io.lockservice.api.event.Event;
import io.lockservice.api.event.EventPosition;
import io.lockservice.cell.table.AclRules;
import io.lockservice.wire.Hash64;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An index of the events that delete a node with an ACL for reading. That ACL has also hidden the events from before it was set, and those
 * of deleted names below the node. The deletion must not show them again.
 */
public final class ProtectedDeletions {
    private static final int ENTRY_BYTES = 40;

    private final ArrayDeque<Deletion> deletions = new ArrayDeque<>();

    /** A hash stands for the name, because each release of a protected lock can add an entry. */
    private record Deletion(long revision, long nameHash, String readAcl) {}

    ProtectedDeletions() {}

    void note(Event event) {
        if (event.type() == Event.Type.NODE_DELETED && event.name() != null && event.readAcl() != null) {
            deletions.add(new Deletion(
                    event.revision(), hash(event.name()), event.readAcl().intern()));
        }
    }

    /** No event before this revision is left. */
    void forgetThrough(long revision) {
        while (!deletions.isEmpty() && deletions.getFirst().revision() <= revision) {
            deletions.removeFirst();
        }
    }

    /** Selects the events after a position that a later deletion hides from a reader, whom the ACLs of {@code admits} list. */
    public Predicate<Event> hiding(EventPosition after, Predicate<String> admits, AclRules rules) {
        return new Predicate<>() {
            // Most reads want no event at all, and need not pay for this.
            private @Nullable Map<Long, Long> hiddenBefore;

            @Override
            public boolean test(Event event) {
                Map<Long, Long> hidden = hiddenBefore == null ? refusing(after, admits) : hiddenBefore;
                hiddenBefore = hidden;
                Name name = hidden.isEmpty() || event.name() == null ? null : new Name(event.name());
                while (name != null && hidden.getOrDefault(hash(name.path()), 0L) <= event.revision()) {
                    name = rules.sourceOf(name);
                }
                return name != null;
            }
        };
    }

    /** For the hash of each name, the revision of its last deletion whose ACL refuses the reader. */
    private Map<Long, Long> refusing(EventPosition after, Predicate<String> admits) {
        // Both are only looked up, never iterated.
        Map<String, Boolean> admitted = new HashMap<>();
        Map<Long, Long> hiddenBefore = new HashMap<>();
        for (Iterator<Deletion> older = deletions.descendingIterator(); older.hasNext(); ) {
            Deletion each = older.next();
            if (each.revision() <= after.revision()) {
                break;
            } else if (!admitted.computeIfAbsent(each.readAcl(), admits::test)) {
                hiddenBefore.putIfAbsent(each.nameHash(), each.revision());
            }
        }
        return hiddenBefore;
    }

    private static long hash(String name) {
        return new Hash64().add(name).value();
    }

    long heapBytes() {
        return (long) ENTRY_BYTES * deletions.size();
    }
}
