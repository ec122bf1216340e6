package io.lockservice.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Condition;
import io.lockservice.api.Content;
import io.lockservice.api.HandleId;
import io.lockservice.api.HandleMode;
import io.lockservice.api.LockCreation;
import io.lockservice.api.LockMode;
import io.lockservice.api.Name;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.Request.CreateFile;
import io.lockservice.api.Sequencer;
import io.lockservice.api.event.Event;
import io.lockservice.cell.RandomCalls;
import io.lockservice.cell.Seeds;
import io.lockservice.cell.command.Command;
import io.lockservice.cell.repeat.RequestId;
import io.lockservice.settings.Settings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Work that has begun is finished while others go on writing, and it delays only the calls that depend on it. */
final class UnderLoadTest {
    private static final int CHUNK = 2;
    private static final int WATCHERS = 6 * CHUNK;
    private static final int OWNED = 20 * CHUNK;

    /** A limit for the commands until the work is done. Without fairness it is never done. */
    private static final int PATIENCE = 3_000;

    private LeadingAlone leader = new LeadingAlone(Settings.DEFAULT, CHUNK);

    /** Writes with many watchers. The estimate of a write's watchers sees only the first. */
    enum Load {
        CONTENTS(i -> List.of(write("watched/file", false))),
        SEQUENTIAL_FILES(i -> List.of(new CreateFile(
                node("watched/n" + CreateFile.NUMBER), Content.EMPTY, Map.of(), CreateFile.Lifetime.PERMANENT, true))),
        DIRECTORIES_OF_LOCKS(i -> List.of(new Request.Transaction(
                List.of(), List.of(acquire("watched/d/l", 0), new Request.Release(node("watched/d/l"))), List.of()))),
        FILES_THAT_ARE_CREATED_AGAIN(i -> List.of(new Request.Transaction(
                List.of(),
                List.of(
                        new Request.DeleteNode(node("watched/again"), false, Condition.NONE),
                        write("watched/again", false)),
                List.of()))),
        ENDS_OF_SESSIONS(i -> List.of(
                new Request.OpenSession("w" + i, "", 60_000, Map.of()),
                write("watched/e" + i + "/file", true),
                new Request.CloseSession("w" + i, 0)));

        @SuppressWarnings("ImmutableEnumChecker") // No lambda has state.
        private final IntFunction<List<Request>> round;

        Load(IntFunction<List<Request>> round) {
            this.round = round;
        }
    }

    @ParameterizedTest
    @EnumSource
    void anEndedSessionAndADeletionAreFinishedAndOtherWritesDoNotWait(Load load) {
        prepare(load == Load.CONTENTS ? Event.Type.CONTENT_CHANGED : Event.Type.NODE_CREATED);
        leader.hold();
        List<Writer> writers =
                List.of(new Writer(load, 0), new Writer(load, 1), new Writer(load, 2), new Writer(load, 3));
        for (int i = 0; i < 50; i++) {
            step(writers);
        }
        call(new Request.CloseSession("owner", 0), null);
        long deletion = call(new Request.DeleteNode(node("tree"), true, Condition.NONE), null);
        long next = call(acquire("lock", 60_000), "writer");
        int written = leader.answers().size();

        int commands = 0;
        while (!isAnswered(next) || !isAnswered(deletion)) {
            assertTrue(++commands < PATIENCE, "the work is not finished");
            call(write("other", false), null);
            assertTrue(leader.log().toString().contains("/other"), "an unrelated write is proposed at once");
            while (leader.log().toString().contains("/other")) {
                step(writers);
            }
            written++;
        }

        assertInstanceOf(Reply.Granted.class, leader.reply(next));
        assertTrue(leader.answers().size() > written + 10, "the writers have gone on");
    }

    /** Each chunk of either has one more chunk of events, so a count of all chunks would always choose the same. */
    @Test
    void aDeletionAndAnEndedSessionTakeTurnsAlthoughBothAreWatched() {
        prepare(Event.Type.CONTENT_CHANGED);
        for (int i = 0; i < 3; i++) {
            watch("s" + i, "tree", Event.Type.NODE_DELETED);
            watch("s" + i, "owned", Event.Type.NODE_DELETED);
        }
        leader.hold();
        call(new Request.CloseSession("owner", 0), null);
        call(new Request.DeleteNode(node("tree"), true, Condition.NONE), null);
        leader.choose(20);

        for (String directory : List.of("tree", "owned")) {
            int left = leader.state().subtree(node(directory)).size();
            assertTrue(left <= OWNED - 3 * CHUNK, directory + " still has " + left);
        }
    }

    @Test
    void writesThatWereSlowedGoTogetherAgainOnceTheEventsAreDelivered() {
        prepare(Event.Type.NODE_CREATED);
        leader.hold();
        call(Load.SEQUENTIAL_FILES.round.apply(0).get(0), null);
        leader.choose(1);
        List<Writer> writers = IntStream.range(0, 10)
                .mapToObj(i -> new Writer(Load.CONTENTS, i))
                .toList();
        for (int i = 0; i < 100; i++) {
            step(writers);
        }

        writers.forEach(Writer::writeNext);

        assertEquals(writers.size(), leader.log().size());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSessionWithAHandleOnAFileOfAnEndedOneWaitsOnlyToSaveTheLockOfAThird(boolean isLocked) {
        prepare(Event.Type.CONTENT_CHANGED);
        watch("s0", "owned/0", Event.Type.NODE_DELETED);
        if (isLocked) {
            call(acquire("owned/0", 0), "writer");
        }
        leader.hold();
        call(new Request.CloseSession("owner", 0), null);
        leader.choose(1);

        long close = call(new Request.CloseSession("s0", 0), null);
        leader.choose(3);

        assertEquals(!isLocked, isAnswered(close));
        while (leader.hasWork()) {
            leader.chooseOneIfAny();
        }
        assertInstanceOf(Reply.Done.class, leader.reply(close));
        assertEquals(isLocked, leader.state().held(node("owned/0"), "writer") != null);
    }

    @Test
    void randomCallsAreAllAnsweredAndNoWorkIsLeftForLong() {
        assertTrue(Seeds.sum(this::callAtRandom) > 100);
    }

    /** Returns the number of commands that met unfinished work. */
    private int callAtRandom(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        leader = new LeadingAlone(Settings.DEFAULT, 1 + random.nextInt(3));
        RandomCalls calls = new RandomCalls(random, leader.state());
        leader.apply(new Command.Client(
                leader.state().epoch(),
                new RequestId(3, 1, 1, 1),
                ClientCall.of(seed % 2 == 0 ? new Request.CloseCell() : write("open", false))));
        leader.hold();
        Map<Long, ClientCall> open = new HashMap<>();
        int met = 0;
        int busyFor = 0;
        for (int i = 0; i < 1_500; i++) {
            open.keySet().removeIf(this::isAnswered);
            ClientCall call = random.nextInt(4) == 0 ? calls.read() : calls.write();
            // Nobody here would acknowledge an invalidation.
            if (open.size() < 8 && !(call.request() instanceof Request.OpenSession session && session.caches())) {
                open.put(leader.call(withShortWait(call)), call);
            }
            leader.chooseOneIfAny();
            leader.passMs(10);
            busyFor = leader.state().pendingWork().changeCount() == 0 ? 0 : busyFor + 1;
            met += Math.min(1, busyFor);
            assertTrue(busyFor < 1_000, "the work is not finished");
        }
        for (int i = 0; i < PATIENCE && !open.isEmpty(); i++) {
            leader.chooseOneIfAny();
            leader.passMs(10);
            open.keySet().removeIf(this::isAnswered);
        }
        assertEquals(Map.of(), open);
        return met;
    }

    private static ClientCall withShortWait(ClientCall call) {
        return call.request() instanceof Request.Acquire acquire && acquire.waitMs() > 1_000
                ? ClientCall.of(new Request.GetLock(acquire.name()))
                : call;
    }

    @Test
    void aWriteWhoseClientHasGoneIsNotProposedAgainAfterALargeChange() {
        prepare(Event.Type.CONTENT_CHANGED);
        leader.hold();
        call(new Request.DeleteNode(node("tree"), true, Condition.NONE), null);
        leader.gone(call(write("tree/late", false), null));
        while (leader.hasWork()) {
            leader.chooseOneIfAny();
        }

        assertNull(leader.state().stat(node("tree")));
    }

    @Test
    void aSharedWaiterGetsTheLockWhenAnExpiredHolderReclaimsIt() {
        leader = new LeadingAlone();
        leader.open("waiter");
        call(new Request.OpenSession("first", "reader", 1_000, Map.of()), null);
        call(new Request.OpenSession("second", "reader", 60_000, Map.of()), null);
        Reply held = leader.reply(call(shared(0, null), "first"));
        leader.passMs(2_500);
        long waiting = call(shared(30_000, null), "waiter");
        assertFalse(isAnswered(waiting));

        call(shared(0, ((Reply.Granted) held).grant().sequencer()), "second");

        assertInstanceOf(Reply.Granted.class, leader.reply(waiting));
    }

    private static Request shared(long waitMs, @Nullable Sequencer reclaim) {
        return new Request.Acquire(
                node("table"), LockMode.SHARED, waitMs, false, LockCreation.EPHEMERAL, "", 5_000, reclaim);
    }

    private void prepare(Event.Type watched) {
        leader.open("owner");
        leader.open("writer");
        call(acquire("lock", 0), "owner");
        for (int i = 0; i < OWNED; i++) {
            call(write("owned/" + i, true), "owner");
            call(write("tree/" + i, false), null);
        }
        for (String file : List.of("file", "again", "n" + CreateFile.NUMBER)) {
            call(write("watched/" + file, false), null);
        }
        for (int i = 0; i < WATCHERS; i++) {
            leader.open("s" + i);
            watch("s" + i, "watched", watched);
        }
    }

    private void watch(String session, String name, Event.Type type) {
        HandleId handle = new HandleId(session, name);
        call(new Request.OpenHandle(handle, node(name), List.of(HandleMode.READ), List.of(type), null, 0), session);
    }

    private void step(List<Writer> writers) {
        writers.forEach(Writer::writeNext);
        leader.chooseOneIfAny();
    }

    /** Sends its next write as soon as the last one is answered. */
    private final class Writer {
        private final Load load;
        private final List<Request> next = new ArrayList<>();
        private int round;
        private long last;

        Writer(Load load, int number) {
            this.load = load;
            round = number * 1_000_000;
        }

        void writeNext() {
            if (last != 0 && !isAnswered(last)) {
                return;
            } else if (next.isEmpty()) {
                next.addAll(load.round.apply(++round));
            }
            Request request = next.remove(0);
            String session = load == Load.ENDS_OF_SESSIONS ? "w" + round : "writer";
            last = call(request, request instanceof Request.OpenSession ? null : session);
        }
    }

    private boolean isAnswered(long call) {
        return leader.answers().containsKey(call);
    }

    private long call(Request request, @Nullable String session) {
        return leader.call(new ClientCall(request, ClientCall.ANONYMOUS, session, null, null));
    }

    private static Request write(String name, boolean ephemeral) {
        return new Request.WriteFile(node(name), Content.EMPTY, Condition.NONE, true, ephemeral);
    }

    private static Request acquire(String name, long waitMs) {
        return new Request.Acquire(node(name), LockMode.EXCLUSIVE, waitMs, false, LockCreation.EPHEMERAL, "");
    }

    private static Name node(String path) {
        return Name.root(LeadingAlone.CELL).child(path);
    }
}
