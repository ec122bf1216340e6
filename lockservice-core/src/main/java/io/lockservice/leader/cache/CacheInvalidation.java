package io.lockservice.leader.cache;

import io.lockservice.api.Name;
import io.lockservice.cell.command.Command;
import io.lockservice.leader.cache.WriteSet.Part;
import io.lockservice.leader.step.Proposals;
import io.lockservice.request.NameRange;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Takes back the cache entries that one command makes outdated: it finds them, tells their sessions, and says for whom the command still waits. No
 * client gets new cache entries of these nodes meanwhile. So a check can resume where the previous one stopped, and need not start over.
 */
final class CacheInvalidation {
    /** One look at the told parts passes over at most this many whose cache entries are gone. */
    private static final int MAX_PASSED = 5_000;

    private final CacheEntries entries;
    private final WriteSet writeSet;
    private final ArrayDeque<WriteSet.Search> searches;

    /** The parts that may have sessions to tell, and those whose sessions were all told. */
    private final ArrayDeque<Part> toTell = new ArrayDeque<>();

    private final ArrayDeque<Part> toAwait = new ArrayDeque<>();

    /** The last part that the first search has looked at. */
    private @Nullable Part searched;

    CacheInvalidation(CacheEntries entries, WriteSet writeSet) {
        this.entries = entries;
        this.writeSet = writeSet;
        this.searches = new ArrayDeque<>(writeSet.searches());
        writeSet.parts().stream().filter(entries::has).forEach(toTell::add);
    }

    WriteSet writeSet() {
        return writeSet;
    }

    /** A node that the command changes, for messages. */
    Name name() {
        return writeSet.parts().isEmpty()
                ? writeSet.searches().getFirst().top()
                : writeSet.parts().iterator().next().name();
    }

    /** Whether all cache entries are found, and their invalidations are proposed. */
    boolean hasToldAll() {
        return searches.isEmpty() && toTell.isEmpty();
    }

    /** Looks at up to {@code most} cache entries, and proposes one invalidation for them. Returns how many it has looked at. */
    int tell(int most, CacheEntries.GivenUp givenUp, Proposals proposals) {
        int left = most;
        Map<Name, TreeSet<String>> untold = new TreeMap<>();
        for (Iterator<Part> parts = toTell.iterator(); left > 0 && parts.hasNext(); ) {
            Part part = parts.next();
            List<String> sessions = entries.untold(part, left);
            left -= Math.max(1, sessions.size());
            for (String session : sessions) {
                if (!entries.forgetsUntold(part, session, givenUp)) {
                    untold.computeIfAbsent(part.name(), _ -> new TreeSet<>()).add(session);
                }
            }
        }
        List<Command.Invalidate.Entries> batch = new ArrayList<>();
        untold.forEach((name, sessions) -> batch.add(new Command.Invalidate.Entries(name, List.copyOf(sessions))));
        if (!batch.isEmpty() && proposals.propose(new Command.Invalidate(List.copyOf(batch)))) {
            entries.beingTold(batch);
        }
        while (!toTell.isEmpty() && entries.untold(toTell.getFirst(), 1).isEmpty()) {
            toAwait.add(toTell.remove());
        }
        return most - left;
    }

    /** Looks at up to {@code most} parts of which sessions have cache entries. Returns how many it has looked at. */
    int search(int most) {
        int looked = 0;
        for (; looked < most && !searches.isEmpty(); looked++) {
            WriteSet.Search search = searches.getFirst();
            Part part = searched == null ? new Part(search.top(), false) : entries.after(searched);
            searched = part;
            // Names such as "top-2" sort between the top and what is below it.
            if (part == null || !part.name().path().startsWith(search.top().path())) {
                searches.remove();
                searched = null;
            } else if (NameRange.below(search.top()).covers(part.name())
                    && search.mayChange().test(part.name())) {
                toTell.add(part);
            }
        }
        return looked;
    }

    /**
     * Whether the command has to wait for sessions that were told, or may have to.
     *
     * @param awaited gets such a session, if this call comes to one
     */
    boolean waits(CacheEntries.GivenUp givenUp, Predicate<String> isConcerned, Consumer<String> awaited) {
        int passed = 0;
        for (int left = toAwait.size(); left > 0; left--) {
            Part part = toAwait.getFirst();
            String session = entries.awaited(part, givenUp, isConcerned);
            if (session != null) {
                awaited.accept(session);
                return true;
            }
            toAwait.remove();
            if (entries.has(part)) {
                // A session that is not concerned now may be so later.
                toAwait.add(part);
            } else if (++passed == MAX_PASSED) {
                return true;
            }
        }
        return false;
    }
}
