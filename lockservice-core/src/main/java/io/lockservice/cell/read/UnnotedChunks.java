package io.lockservice.cell.read;

import io.lockservice.api.Name;
import io.lockservice.api.event.EventPosition;
import io.lockservice.cell.history.History;
import io.lockservice.cell.history.PastVersion;
import io.lockservice.cell.state.State;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes a large deletion that version 8 has recorded, which did not note its chunks. One principal deletes full chunks of names in
 * falling order, and soon afterwards their directory. That is only likely to be one request, so it justifies no more than a refusal.
 */
final class UnnotedChunks {
    /** Smaller chunks look like ordinary writes. */
    private static final int MIN_SIZE = 100;

    private static final int MAX_REVISIONS_BETWEEN = 100;
    private static final long LONGEST_MS = 30_000;

    private final History history;
    private final int size;

    UnnotedChunks(State state) {
        history = state.history();
        size = state.trees().chunkSize();
    }

    /** If {@code first} begins a later chunk of such a deletion, the version that begins the chunk before; else null. */
    @Nullable
    PastVersion before(PastVersion first) {
        if (size < MIN_SIZE || first.position().index() != 1 || !isDeletedLike(first, first)) {
            return null;
        }
        Map.Entry<EventPosition, PastVersion> last = history.versions().byAge().lowerEntry(first.position());
        for (int i = 0; last != null && i < MAX_REVISIONS_BETWEEN; i++) {
            long revision = last.getKey().revision();
            if (last.getKey().index() == size && continues(last.getValue(), first)) {
                return history.versions().replacedIn(revision).firstEntry().getValue();
            }
            last = history.versions().byAge().lowerEntry(new EventPosition(revision, 1));
        }
        return null;
    }

    private boolean continues(PastVersion last, PastVersion first) {
        Name common = first.name();
        while (common != null && !common.isAbove(last.name())) {
            common = common.parent();
        }
        return common != null
                && last.name().compareTo(first.name()) > 0
                && isDeletedLike(last, first)
                && history.versions().of(common).stream()
                        .anyMatch(
                                past -> past.position().compareTo(first.position()) >= 0 && isDeletedLike(past, first));
    }

    private boolean isDeletedLike(PastVersion past, PastVersion other) {
        return history.after(past).kind() == null
                && history.chunks().endOf(past.position().revision()) == null
                && Objects.equals(past.replacedBy(), other.replacedBy())
                && Math.abs(past.replacedAt() - other.replacedAt()) <= LONGEST_MS;
    }
}
