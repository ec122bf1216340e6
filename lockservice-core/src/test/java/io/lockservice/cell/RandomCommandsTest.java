package io.lockservice.cell;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Grant;
import io.lockservice.api.LockMode;
import io.lockservice.api.Name;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.TraceId;
import io.lockservice.api.codec.Coverage;
import io.lockservice.api.codec.ReplyCodec;
import io.lockservice.api.codec.SealedTypes;
import io.lockservice.api.event.Event;
import io.lockservice.api.history.Moment;
import io.lockservice.cell.command.Applied;
import io.lockservice.cell.command.Command;
import io.lockservice.cell.command.CommandCodec;
import io.lockservice.cell.repeat.RequestId;
import io.lockservice.cell.snapshot.Snapshot;
import io.lockservice.cell.snapshot.StateSnapshot;
import io.lockservice.cell.state.Elapsed;
import io.lockservice.cell.table.Lock;
import io.lockservice.cell.table.Node;
import io.lockservice.cell.table.Session;
import io.lockservice.request.Action;
import io.lockservice.request.Footprint;
import io.lockservice.wire.WireWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The state stays consistent after any commands in any order, and every replica gets the same state.
 * See {@link Seeds}.
 */
@Tag("long")
class RandomCommandsTest {
    private static final int COMMANDS = 1_500;

    private static final Set<Class<?>> SUCCESSES = Set.of(
            Reply.Acl.class,
            Reply.Transacted.class,
            Reply.Done.class,
            Reply.SessionOpened.class,
            Reply.Granted.class,
            Reply.Queued.class,
            Reply.Released.class,
            Reply.ForceReleased.class,
            Reply.HandleOpened.class,
            Reply.Written.class);

    private static final Set<ProblemCode> REFUSALS = EnumSet.of(
            ProblemCode.BAD_REQUEST,
            ProblemCode.NO_SUCH_NODE,
            ProblemCode.NOT_FOUND,
            ProblemCode.PERMISSION_DENIED,
            ProblemCode.LOCK_HELD,
            ProblemCode.LOCK_DELAYED,
            ProblemCode.DEADLOCK,
            ProblemCode.NOT_HELD,
            ProblemCode.NODE_EXISTS,
            ProblemCode.NOT_EMPTY,
            ProblemCode.NOT_A_FILE,
            ProblemCode.NOT_A_DIRECTORY,
            ProblemCode.SESSION_EXPIRED,
            ProblemCode.GENERATION_MISMATCH,
            ProblemCode.SEQUENCER_INVALID,
            ProblemCode.CONTENT_TOO_LARGE,
            ProblemCode.IDEMPOTENCY_MISMATCH,
            ProblemCode.SESSION_REQUIRED,
            ProblemCode.NO_LEADER);

    static List<Long> seeds() {
        return Seeds.all();
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void invariantsHoldAfterEveryCommand(long seed) {
        StateMachine machine = machine();
        RandomCommands commands = new RandomCommands(seed, machine);
        long lastToken = 0;
        for (int i = 0; i < COMMANDS; i++) {
            Map<Name, Node> before = nodes(machine);
            List<Session> sessions = withoutTurns(machine);
            long revision = machine.revision();
            Set<Name> grantable = Set.copyOf(machine.state().namespace().grantable());
            Command command = commands.next();
            Applied applied = machine.apply(command);
            StateInvariants.check(machine);
            assertTrue(
                    grantable.containsAll(machine.state().namespace().grantable()) || reclaims(command),
                    "a waiter could have the lock");
            if (i % 10 == 0) {
                // A digest that has missed a change stays wrong.
                assertEquals(machine.recomputedDigest(), machine.digest(), "the digest keeps up with every change");
            }
            checkRevision(machine, revision, command, applied);
            if (machine.revision() == revision) {
                assertEquals(before, nodes(machine), "a change without a revision");
                if (command instanceof Command.NoteTimeLeft) {
                    assertEquals(withoutTimes(sessions), withoutTimes(withoutTurns(machine)), "more than a note");
                } else {
                    assertEquals(sessions, withoutTurns(machine), "a change without a revision");
                }
            }
            for (Grant grant : applied.grants()) {
                assertTrue(grant.token() > lastToken, "tokens grow");
                lastToken = grant.token();
            }
            if (!reclaims(command)) {
                // A client that reclaims its lock rightly overtakes the queue.
                checkQueues(before, machine, applied);
            }
        }
    }

    /** Clients get the time left from the leader's timers, never from a note. */
    private static List<Session> withoutTimes(List<Session> sessions) {
        return sessions.stream()
                .map(each -> each.isClosing() ? each.closing(1) : each.withLeaseLeft(0))
                .toList();
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void replicasThatApplyTheSameLogAgree(long seed) {
        StateMachine leader = machine();
        StateMachine follower = machine();
        RandomCommands commands = new RandomCommands(seed, leader);
        for (int i = 0; i < COMMANDS; i++) {
            Command command = commands.next();
            byte[] logged = CommandCodec.encode(command);
            assertEquals(leader.apply(command), follower.apply(CommandCodec.decode(logged)));
            if (i % 50 == 0) {
                assertEquals(leader.digest(), follower.digest());
            }
        }
        assertEquals(leader.digest(), follower.digest());
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void aRepeatedCallNeverChangesWhatClientsSee(long seed) {
        StateMachine machine = machine();
        RandomCommands commands = new RandomCommands(seed, machine);
        Map<RequestId, Reply> first = new HashMap<>();
        for (int i = 0; i < COMMANDS; i++) {
            Command command = commands.next();
            Applied applied = machine.apply(command);
            if (command instanceof Command.Client client && client.epoch() == machine.epoch()) {
                Reply reply = TestCell.reply(applied);
                Reply earlier = first.putIfAbsent(client.requestId(), reply);
                if (earlier != null && !(earlier instanceof Reply.Queued) && isNotForgotten(reply)) {
                    assertEquals(earlier, reply);
                }
                long revision = machine.revision();
                Applied repeated = machine.apply(command);
                assertEquals(revision, machine.revision());
                assertEquals(List.of(), repeated.events());
                assertEquals(reply, repeated.reply());
            }
        }
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void aRestoredStateIsEqualAndStaysEqual(long seed) {
        StateMachine machine = machine();
        RandomCommands commands = new RandomCommands(seed, machine);
        for (int i = 0; i < COMMANDS / 2; i++) {
            machine.apply(commands.next());
        }
        StateSnapshot snapshot = machine.snapshot();
        StateMachine same = restored(snapshot);
        assertEquals(machine.digest(), same.digest());
        assertEquals(same.digest(), same.recomputedDigest());
        StateInvariants.check(same);
        for (int i = 0; i < COMMANDS / 2; i++) {
            Command command = commands.next();
            assertEquals(machine.apply(command), same.apply(command));
            assertEquals(machine.digest(), same.digest());
        }
        StateMachine asItWas = restored(snapshot);
        assertEquals(snapshot.digest(), asItWas.recomputedDigest(), "a snapshot stays as it was");
        assertEquals(snapshot.revision(), asItWas.revision());
        assertEquals(snapshot.epoch(), asItWas.epoch());
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void aSnapshotHasTheStateOfTheMomentWhenItBegan(long seed) {
        StateMachine machine = machine();
        RandomCommands commands = new RandomCommands(seed, machine);
        SplittableRandom random = new SplittableRandom(seed);
        int changedMeanwhile = 0;
        for (int round = 0; round < 60; round++) {
            for (int i = random.nextInt(30); i > 0; i--) {
                machine.apply(commands.next());
            }
            long digest = machine.digest();
            Snapshot snapshot = machine.beginSnapshot();
            while (!snapshot.advance(random.nextInt(3))) {
                machine.apply(commands.next());
            }
            changedMeanwhile += machine.digest() == digest ? 0 : 1;
            assertEquals(digest, snapshot.digest());
            assertEquals(digest, restored(snapshot).recomputedDigest());
        }
        assertTrue(changedMeanwhile > 30, "the state changed while it was copied");
    }

    private static StateMachine restored(StateSnapshot snapshot) {
        List<Map.Entry<byte[], byte[]>> records = new ArrayList<>();
        snapshot.forEach((key, value) -> records.add(Map.entry(key, value)));
        for (int i = 1; i < records.size(); i++) {
            byte[] before = records.get(i - 1).getKey();
            assertTrue(Arrays.compareUnsigned(before, records.get(i).getKey()) < 0, "keys ascend");
        }
        return StateMachine.restore(TestCell.CELL, TestCell.MAX_CONTENT_BYTES, records.iterator());
    }

    /** The widest search. Each seed has {@link #COMMANDS} commands. */
    @Test
    void noCommandThrows() {
        Seeds.sum(seed -> {
            StateMachine machine = machine();
            RandomCommands commands =
                    seed % 5 == 0 ? new RandomCommands(seed, machine) : RandomCommands.inChunks(seed, machine);
            for (int i = 1; i <= COMMANDS; i++) {
                Reply reply = machine.apply(CommandCodec.decode(CommandCodec.encode(commands.next())))
                        .reply();
                if (reply != null) {
                    ReplyCodec.write(new WireWriter(), reply);
                }
                // The leader asks this about every call, and a read that throws would stop one leader after the other.
                ClientCall read = commands.calls().read();
                if (!machine.holdsBack(read)) {
                    ReplyCodec.write(new WireWriter(), machine.query(read, Elapsed.UNKNOWN));
                }
                if (i % 500 == 0) {
                    StateMachine restarted = RandomChunksTest.copy(machine);
                    assertEquals(machine.digest(), restarted.recomputedDigest());
                    machine.become(restarted);
                }
            }
            machine.riseTo(machine.highestNumber() + 1);
            StateInvariants.check(machine);
            return 1;
        });
    }

    /** All kinds of commands with their fields, and of the requests in them. */
    static Set<String> canBeInALog() {
        Set<String> all = new Coverage().missing(Command.class);
        Set<Class<?>> others = new HashSet<>(SealedTypes.concreteTypesOf(Request.class));
        others.removeAll(SealedTypes.concreteTypesOf(Request.Write.class));
        others.removeAll(Set.of(Request.GetStat.class, Request.Expect.class));
        // The leader writes a trace into the note of a lock.
        others.addAll(Set.of(TraceId.class, Moment.class));
        others.forEach(type -> all.removeIf(each -> each.split("\\.", -1)[0].equals(type.getSimpleName())));
        all.remove("ClientCall.trace=set");
        return all;
    }

    @Test
    void everyCommandRequestAndFieldIsDrawn() {
        Coverage coverage = new Coverage();
        for (long seed = 1; seed <= 18; seed++) {
            StateMachine machine = machine();
            RandomCommands commands = RandomCommands.inChunks(seed, machine);
            for (int i = 0; i < 1_000; i++) {
                Command command = commands.next();
                coverage.note(command);
                coverage.note(commands.calls().read());
                machine.apply(command);
            }
        }
        Set<String> missing = coverage.missing(Command.class);
        // The replica or the leader answers these without the state machine.
        Stream.concat(
                        SealedTypes.concreteTypesOf(Request.Administer.class).stream(),
                        Stream.of(
                                Request.KeepAlive.class,
                                Request.Cached.class,
                                Request.GetUsage.class,
                                Request.GetCell.class))
                .forEach(type -> missing.removeIf(each -> each.startsWith(type.getSimpleName())));
        assertEquals(Set.of(), missing);
    }

    @Test
    void theCommandsReachEveryKindOfOutcome() {
        Set<Class<?>> replies = new HashSet<>();
        Set<ProblemCode> codes = EnumSet.noneOf(ProblemCode.class);
        Set<Event.Type> events = EnumSet.noneOf(Event.Type.class);
        for (long seed = 1; seed <= 400; seed++) {
            StateMachine machine = machine();
            RandomCommands commands = new RandomCommands(seed, machine);
            for (int i = 0; i < 1_000; i++) {
                Applied applied = machine.apply(commands.next());
                applied.events().forEach(event -> events.add(event.type()));
                if (applied.reply() instanceof Reply.Failed failed) {
                    codes.add(failed.problem().code());
                } else if (applied.reply() != null) {
                    replies.add(applied.reply().getClass());
                }
            }
        }
        assertEquals(SUCCESSES, replies);
        assertEquals(REFUSALS, codes);
        assertEquals(EnumSet.allOf(Event.Type.class), events);
    }

    @Test
    void theDigestSeesEveryKindOfState() {
        TestCell cell = new TestCell();
        Set<Long> digests = new HashSet<>();
        List<Runnable> changes = List.of(
                () -> {},
                () -> cell.apply(new Command.StartEpoch(1, 1)),
                () -> cell.open("a"),
                () -> cell.open("b"),
                () -> cell.write("f", ""),
                () -> cell.write("f", "x"),
                () -> cell.exclusive("a", "f"),
                () -> cell.wait("b", "f", LockMode.SHARED),
                () -> cell.withdraw("b", "f"),
                () -> cell.release("a", "f"),
                () -> cell.release("a", "f"));
        for (Runnable change : changes) {
            change.run();
            assertTrue(digests.add(cell.machine.digest()), () -> "the digest did not change: " + digests.size());
            assertEquals(cell.machine.digest(), cell.machine.digest());
        }
        assertNotEquals(machine().digest(), new StateMachine("other", 1).digest());
    }

    private static boolean reclaims(Command command) {
        Request request =
                command instanceof Command.Client client ? client.call().request() : null;
        return (request instanceof Request.Transaction all ? all.operations() : Stream.ofNullable(request))
                .anyMatch(each -> each instanceof Request.Acquire acquire && acquire.reclaim() != null);
    }

    private static StateMachine machine() {
        return new StateMachine(TestCell.CELL, TestCell.MAX_CONTENT_BYTES);
    }

    private static Map<Name, Node> nodes(StateMachine machine) {
        Map<Name, Node> nodes = new TreeMap<>();
        machine.state().namespace().nodes().forEach(node -> nodes.put(node.name(), node));
        return nodes;
    }

    private static boolean isNotForgotten(Reply reply) {
        return !(reply instanceof Reply.Failed failed && failed.problem().code() == ProblemCode.NO_LEADER);
    }

    private static void checkRevision(StateMachine machine, long before, Command command, Applied applied) {
        // A transaction that creates a name again needs a further number for the second instance.
        List<Event> created = applied.events().stream()
                .filter(each -> each.type() == Event.Type.NODE_CREATED)
                .toList();
        long again =
                created.size() - created.stream().map(Event::name).distinct().count();
        boolean skips = command instanceof Command.Client client
                && Footprint.of(client.call().request()).any(each -> each.does(Action.RAISE_REVISION));
        assertTrue(
                machine.revision() >= before && (skips || machine.revision() <= before + 1 + again),
                "one change, one revision");
        for (int i = 0; i < applied.events().size(); i++) {
            assertEquals(before + 1, applied.events().get(i).revision());
            assertEquals(i + 1, applied.events().get(i).index());
        }
        if (!applied.events().isEmpty()) {
            assertTrue(machine.revision() > before);
        }
    }

    /** A session that is granted a lock from the queue was ahead of all sessions that still wait. */
    private static void checkQueues(Map<Name, Node> before, StateMachine machine, Applied applied) {
        Set<Long> withdrawn = new HashSet<>();
        applied.withdrawn().forEach(place -> withdrawn.add(place.ticket()));
        for (Node node : before.values()) {
            Node now = machine.state().namespace().find(node.name());
            List<Long> old = new ArrayList<>();
            node.lock().queue().forEach(place -> old.add(place.ticket()));
            old.removeAll(withdrawn);
            List<Long> left = new ArrayList<>();
            if (now != null) {
                now.lock().queue().forEach(place -> left.add(place.ticket()));
            }
            left.retainAll(old);
            assertEquals(old.subList(old.size() - left.size(), old.size()), left, "overtaken in the queue");
            checkGranted(node, old.subList(0, old.size() - left.size()), machine, applied);
        }
    }

    /**
     * Every queue entry that disappeared without being withdrawn became a grant, and the grants were reported in queue
     * order.
     */
    private static void checkGranted(Node node, List<Long> gone, StateMachine machine, Applied applied) {
        List<String> sessions = new ArrayList<>();
        for (Lock.Waiting place : node.lock().queue()) {
            if (gone.contains(place.ticket())) {
                sessions.add(place.session());
                assertNotNull(machine.held(node.name(), place.session()));
            }
        }
        List<String> granted = applied.grants().stream()
                .filter(grant -> grant.name().equals(node.name().path()))
                .map(Grant::session)
                .toList();
        assertEquals(sessions, granted.subList(0, sessions.size()));
    }

    /** No read shows a turn, so it needs no revision. Nor does the principal, which a session only learns. */
    private static List<Session> withoutTurns(StateMachine machine) {
        return machine.sessions().stream().map(each -> each.at(0).of("")).toList();
    }
}
