package io.lockservice.cell.read;

import io.lockservice.api.Name;
import io.lockservice.api.event.EventPosition;
import io.lockservice.cell.history.History;
import io.lockservice.cell.history.PastVersion;
import io.lockservice.cell.history.PastVersions;
import io.lockservice.cell.history.RevisionAndTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/** Orders versions as clients saw them replaced: the chunks of a large deletion stay together, whatever was written between them. */
final class VersionOrder {
    private final History history;
    private final PastVersions versions;
    private final Comparator<EventPosition> order;

    VersionOrder(History history) {
        this.history = history;
        versions = history.versions();
        order = Comparator.comparingLong(this::seenIn).thenComparing(Comparator.naturalOrder());
    }

    private long seenIn(EventPosition position) {
        RevisionAndTime end = history.chunks().endOf(position.revision());
        return end == null ? position.revision() : end.revision();
    }

    /** Up to {@code most} versions before a position, the newest first. For a large tree they include those of other names. */
    Iterator<PastVersion> newestFirst(Name top, EventPosition before, int most) {
        List<PastVersion> found = new ArrayList<>(versions.of(top));
        for (Name name : versions.namesBelow(top)) {
            found.addAll(versions.of(name));
            if (found.size() >= most) {
                found = outsideChunks(before, most);
                found.addAll(inChunks(before, most));
                break;
            }
        }
        return found.stream()
                .filter(past -> order.compare(past.position(), before) < 0)
                .sorted(Comparator.comparing(PastVersion::position, order.reversed()))
                .limit(most)
                .iterator();
    }

    private List<PastVersion> outsideChunks(EventPosition before, int most) {
        List<PastVersion> found = new ArrayList<>();
        EventPosition reached = seenIn(before) == before.revision() ? before : new EventPosition(seenIn(before), 1);
        for (Map.Entry<EventPosition, PastVersion> next = versions.byAge().lowerEntry(reached);
                next != null && found.size() < most;
                next = versions.byAge().lowerEntry(reached)) {
            reached = next.getKey();
            if (seenIn(reached) == reached.revision()) {
                found.add(next.getValue());
            } else {
                reached = new EventPosition(reached.revision(), 1);
            }
        }
        return found;
    }

    private List<PastVersion> inChunks(EventPosition before, int most) {
        return history.chunks().all().stream()
                .filter(chunk -> chunk.end() != null)
                .map(chunk -> new EventPosition(chunk.revision(), 1))
                .filter(first -> order.compare(first, before) < 0)
                .sorted(order.reversed())
                .flatMap(first -> versions.replacedIn(first.revision()).descendingMap().values().stream())
                .filter(past -> order.compare(past.position(), before) < 0)
                .limit(most)
                .toList();
    }
}
