package io.lockservice.cell;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Condition;
import io.lockservice.api.Name;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.Stat;
import io.lockservice.cell.command.Applied;
import io.lockservice.cell.command.Command;
import io.lockservice.cell.event.EventLog;
import io.lockservice.cell.repeat.RequestId;
import io.lockservice.cell.state.Elapsed;
import io.lockservice.cell.table.Lock;
import io.lockservice.cell.table.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Random commands, done in chunks of one node. See {@link Seeds}. */
@Tag("long")
final class RandomChunksTest {
    private static final int COMMANDS = 600;

    @Test
    void piecesLeadToTheSameStateAsOneCommandAndNoReadSeesAnother() {
        assertTrue(Seeds.sum(RandomChunksTest::compareWithWholeCommands) > 100);
    }

    @Test
    void otherCommandsAndRestartsCanComeBetweenTheChunks() {
        assertTrue(Seeds.sum(RandomChunksTest::interleave) > 100);
    }

    /** Returns the number of chunks. */
    private static int compareWithWholeCommands(long seed) {
        StateMachine machine = new StateMachine(TestCell.CELL, TestCell.MAX_CONTENT_BYTES);
        RandomCommands commands = new RandomCommands(seed, machine);
        SplittableRandom random = new SplittableRandom(seed);
        int chunks = 0;
        for (int i = 0; i < COMMANDS; i++) {
            machine.apply(commands.next());
            List<Command> large = i % 15 == 0 ? largeCommands(machine, 1) : List.of();
            // The first chunk would also make the grants that a reclaim has left.
            if (!large.isEmpty() && machine.state().namespace().grantable().isEmpty()) {
                chunks += compare(machine, large.get(random.nextInt(large.size())));
            }
        }
        return chunks;
    }

    /** The end of each session, and the deletion of each tree. */
    private static List<Command> largeCommands(StateMachine machine, long callId) {
        List<Command> commands = new ArrayList<>();
        machine.sessions()
                .forEach(each -> commands.add(new Command.ExpireSessions(machine.epoch(), List.of(each.id()))));
        for (Node node : machine.state().namespace().nodes()) {
            ClientCall call = ClientCall.of(new Request.DeleteNode(node.name(), true, Condition.NONE));
            if (node.childCount() > 0 || node.lock().users() > 1) {
                commands.add(new Command.Client(machine.epoch(), new RequestId(3, 1, callId, 1), call));
            }
        }
        return commands;
    }

    private static int compare(StateMachine before, Command command) {
        StateMachine whole = copy(before);
        StateMachine split = copy(before);
        whole.apply(command);
        split.apply(new Command.Continue(1, 0));
        split.apply(command);

        int chunks = 0;
        for (Command next = split.pendingWork().next(0);
                next != null;
                next = split.pendingWork().next(0)) {
            // A tree takes effect with its last chunk, a session with its first.
            StateMachine seen = split.state().trees().size() > 0 ? before : whole;
            for (ClientCall read : reads(before)) {
                if (!split.holdsBack(read)) {
                    assertEquals(answer(seen, read), answer(split, read), () -> read + " during " + command);
                }
            }
            split.apply(next);
            chunks++;
        }
        assertEquals(nodes(whole), nodes(split), command::toString);
        StateInvariants.check(split);
        return chunks;
    }

    private static List<ClientCall> reads(StateMachine machine) {
        return machine.state().namespace().nodes().stream()
                .map(Node::name)
                .flatMap(name -> Stream.of(
                        new Request.GetStat(name, false),
                        new Request.ListChildren(name, 100, ""),
                        new Request.ListDescendants(name, "", false, 1_000, ""),
                        new Request.GetLock(name),
                        new Request.ListVersions(name, false, 1_000, null)))
                // The order of the changes decides which versions a full heap drops.
                .filter(read -> !(read instanceof Request.ListVersions)
                        || (machine.heapLimitBytes() == 0
                                && machine.pastVersions().size() > 0))
                .map(ClientCall::of)
                .toList();
    }

    /** Without revisions and tokens, which depend on the number and order of the chunks. */
    private static String answer(StateMachine machine, ClientCall read) {
        return switch (machine.query(read, Elapsed.UNKNOWN)) {
            case Reply.Node node -> text(node.stat());
            case Reply.Children page ->
                page.children().stream().map(RandomChunksTest::text).toList().toString();
            case Reply.Descendants page ->
                page.descendants().stream()
                        .map(each -> text(each.stat()))
                        .toList()
                        .toString();
            case Reply.Versions page ->
                page.versions().stream()
                        .map(each -> each.name() + " " + each.change() + " " + each.principal())
                        .sorted()
                        .toList()
                        .toString();
            case Reply.LockState lock ->
                text(machine.state().namespace().at(new Name(lock.name())).lock());
            case Reply other -> ((Reply.Failed) other).problem().code().label();
        };
    }

    private static String text(Stat stat) {
        return stat.name() + " " + stat.owner() + " " + stat.ephemeral() + " " + stat.childCount();
    }

    private static String text(Lock lock) {
        return lock.holders().stream().map(Lock.Hold::session).toList() + " " + lock.queue() + " "
                + lock.delays().stream().map(Lock.Delay::token).sorted().toList();
    }

    private static List<String> nodes(StateMachine machine) {
        return machine.state().namespace().nodes().stream()
                .map(node -> text(node.stat()) + " " + text(node.lock()))
                .toList();
    }

    /** Returns the number of commands that met unfinished work. */
    private static int interleave(long seed) {
        StateMachine machine = new StateMachine(TestCell.CELL, TestCell.MAX_CONTENT_BYTES);
        RandomCommands commands = new RandomCommands(seed, machine);
        SplittableRandom random = new SplittableRandom(seed);
        machine.apply(new Command.Continue(1, 0));
        StateMachine restarted = copy(machine);
        int between = 0;
        for (int i = 0; i < COMMANDS; i++) {
            Command chunk = machine.pendingWork().next(random.nextInt(100));
            Command command = chunk != null && random.nextInt(4) == 0 ? chunk : commands.next();
            List<Command> large = largeCommands(machine, i + 1);
            if (!large.isEmpty() && random.nextInt(40) == 0) {
                command = large.get(random.nextInt(large.size()));
            }
            if (chunk != null && ++between % 3 == 0) {
                restarted = copy(restarted);
            }
            Applied applied = machine.apply(command);
            assertEquals(applied, restarted.apply(command));
            assertEquals(machine.digest(), chunk == null ? restarted.digest() : restarted.recomputedDigest());
            applied.grants().forEach(grant -> assertTrue(machine.isAlive(grant.session()), grant::toString));
            if (machine.pendingWork().count() == 0) {
                StateInvariants.check(machine);
            }
        }
        return between;
    }

    static StateMachine copy(StateMachine machine) {
        List<Map.Entry<byte[], byte[]>> records = TestCell.records(machine);
        assertEquals(machine.digest(), StateMachine.digestOf(TestCell.CELL, records.iterator(), EventLog::hashOfBlock));
        return StateMachine.restore(TestCell.CELL, TestCell.MAX_CONTENT_BYTES, records.iterator());
    }
}
