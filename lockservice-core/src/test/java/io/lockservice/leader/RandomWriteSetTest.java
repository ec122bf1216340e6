package io.lockservice.leader;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Name;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.cell.RandomCommands;
import io.lockservice.cell.Seeds;
import io.lockservice.cell.StateMachine;
import io.lockservice.cell.command.Command;
import io.lockservice.cell.state.Elapsed;
import io.lockservice.leader.cache.CacheEntries;
import io.lockservice.leader.cache.WriteSet;
import io.lockservice.leader.cache.WriteSet.Part;
import io.lockservice.request.Footprint;
import io.lockservice.request.NameRange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The leader invalidates every cache entry that a command changes, with all of its chunks. */
@Tag("long")
final class RandomWriteSetTest {
    private static final int COMMANDS = 1_500;

    @Test
    void everyReadThatChangesWasForeseen() {
        assertTrue(Seeds.sum(RandomWriteSetTest::compare) > 500);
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
        RandomCommands commands = RandomCommands.inChunks(seed, state);
        Map<Part, Reply> before = readAll(state);
        int changed = 0;
        for (int i = 0; i < COMMANDS; i++) {
            Command command = commands.next();
            Set<Part> foreseen = foreseen(command, state, before.keySet());
            long revision = state.revision();
            state.apply(command);
            for (Command chunk = state.pendingWork().next(0);
                    chunk != null;
                    chunk = state.pendingWork().next(0)) {
                state.apply(chunk);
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
        CacheEntries copies = new CacheEntries();
        List<WriteSet> all = new ArrayList<>();
        if (command instanceof Command.Client client) {
            all.add(WriteSet.by(
                    Footprint.of(client.call().request()),
                    client.call().session(),
                    client.call().filesView(),
                    state,
                    copies));
        } else if (command instanceof Command.ExpireSessions expire) {
            expire.sessions().forEach(session -> all.add(WriteSet.byEndOf(session, state, copies)));
        } else if (command instanceof Command.Withdraw withdraw) {
            all.add(WriteSet.byLockOf(withdraw.name(), state, copies));
        } else if (command instanceof Command.EndLockDelay end) {
            all.add(WriteSet.byLockOf(end.name(), state, copies));
        } else if (command instanceof Command.RemoveEmptied remove) {
            all.add(WriteSet.byRemovalOf(remove.name(), state, copies));
        }
        Set<Part> parts = new HashSet<>();
        for (WriteSet touched : all) {
            parts.addAll(touched.parts());
            for (WriteSet.Search search : touched.searches()) {
                existing.stream()
                        .filter(part -> NameRange.below(search.top()).covers(part.name())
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
