package io.lockservice.leader;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Name;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.cell.Elapsed;
import io.lockservice.cell.RandomCommands;
import io.lockservice.cell.Seeds;
import io.lockservice.cell.StateMachine;
import io.lockservice.cell.command.Command;
import io.lockservice.cell.table.Span;
import io.lockservice.leader.Touched.Part;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The leader invalidates every cache entry that a command changes, with all of its pieces. */
final class RandomTouchedTest {
    private static final int COMMANDS = 1_500;

    @Test
    void everyReadThatChangesWasForeseen() {
        assertTrue(Seeds.sum(RandomTouchedTest::compare) > 500);
    }

    /** These seeds have found gaps: a handle that is opened again, and a condition on a directory of locks. */
    @ParameterizedTest
    @ValueSource(longs = {12, 165})
    void earlierGapsStayClosed(long seed) {
        compare(seed);
    }

    /** Returns the number of reads that have changed. */
    private static int compare(long seed) {
        StateMachine state = new StateMachine(LeadingAlone.CELL, 64);
        RandomCommands commands = RandomCommands.inPieces(seed, state);
        Map<Part, Reply> before = readAll(state);
        int changed = 0;
        for (int i = 0; i < COMMANDS; i++) {
            Command command = commands.next();
            Set<Part> foreseen = foreseen(command, state, before.keySet());
            long revision = state.revision();
            state.apply(command);
            for (Command piece = state.unfinished().next(0);
                    piece != null;
                    piece = state.unfinished().next(0)) {
                state.apply(piece);
            }
            if (state.revision() == revision) {
                continue;
            }
            Map<Part, Reply> after = readAll(state);
            Set<Part> all = new HashSet<>(before.keySet());
            all.addAll(after.keySet());
            for (Part part : all) {
                // A client can also cache that a node does not exist, but no list of its children.
                boolean wasCached = before.containsKey(part) || !part.children();
                if (wasCached && !Objects.equals(before.get(part), after.get(part))) {
                    changed++;
                    assertTrue(foreseen.contains(part) || isNumbered(part, command), part + " by " + command);
                }
            }
            before = after;
        }
        return changed;
    }

    /** The leader finds these among the entries that clients really have. {@code CachedReadsTest} covers that. */
    private static boolean isNumbered(Part part, Command command) {
        return Request.CreateFile.sequenceOf(part.name()) != null
                && command.toString().contains("sequential=true");
    }

    private static Set<Part> foreseen(Command command, StateMachine state, Set<Part> existing) {
        Copies copies = new Copies();
        List<Touched> all = new ArrayList<>();
        if (command instanceof Command.Client client) {
            all.add(Touched.by(
                    (Request.Write) client.call().request(), client.call().session(), state, copies));
        } else if (command instanceof Command.ExpireSessions expire) {
            expire.sessions().forEach(session -> all.add(Touched.byEndOf(session, state, copies)));
        } else if (command instanceof Command.Withdraw withdraw) {
            all.add(Touched.byLockOf(withdraw.name(), state, copies));
        } else if (command instanceof Command.EndLockDelay end) {
            all.add(Touched.byLockOf(end.name(), state, copies));
        } else if (command instanceof Command.RemoveEmptied remove) {
            all.add(Touched.byRemovalOf(remove.name(), state, copies));
        }
        Set<Part> parts = new HashSet<>();
        for (Touched touched : all) {
            parts.addAll(touched.parts());
            for (Touched.Search search : touched.searches()) {
                existing.stream()
                        .filter(part -> Span.below(search.top()).covers(part.name())
                                && search.mayChange().test(part.name()))
                        .forEach(parts::add);
            }
        }
        return parts;
    }

    private static Map<Part, Reply> readAll(StateMachine state) {
        Map<Part, Reply> replies = new HashMap<>();
        for (Name name : state.subtree(state.root())) {
            replies.put(new Part(name, false), read(state, new Request.GetStat(name, true)));
            if (read(state, new Request.ListChildren(name, 1_000, "")) instanceof Reply.Children children) {
                replies.put(new Part(name, true), children);
            }
        }
        return replies;
    }

    private static Reply read(StateMachine state, Request.Read read) {
        return state.query(new ClientCall(read, ClientCall.REPLICA, null, null, null), Elapsed.UNKNOWN);
    }
}
