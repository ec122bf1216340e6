package io.lockservice.cell;

import static io.lockservice.cell.RandomChunksTest.copy;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.ClientCall;
import io.lockservice.api.InstanceMark;
import io.lockservice.api.Name;
import io.lockservice.api.NamedAcls;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.cell.command.Command;
import io.lockservice.cell.state.Elapsed;
import io.lockservice.cell.state.PendingTrees;
import io.lockservice.cell.state.State;
import io.lockservice.cell.table.Node;
import io.lockservice.request.NameRange;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which calls wait for unfinished work: all that could notice it, and none that are unrelated. */
@Tag("long")
final class RandomConflictsTest {
    private static final int COMMANDS = 600;
    private static final int READS = 30;

    /** A write gets higher numbers if it comes after the chunks. */
    private static final Pattern NEW_NUMBERS = Pattern.compile("(instance|[a-z]+Revision|token)=\\d+|sequencer=[^:]*");

    /** The wording of a refusal may name the nearest directory that exists. */
    private static final Pattern DETAIL = Pattern.compile("detail=.*?, extras=");

    @Test
    void aCallThatDoesNotWaitGetsTheSameReplyBeforeAndAfterTheRemainingChunks() {
        assertTrue(Seeds.sum(RandomConflictsTest::compare) > 1_000);
    }

    /** These seeds have found gaps that few others reach. */
    @ParameterizedTest
    @ValueSource(longs = {20, 148, 154, 240, 348, 1152, 2166})
    void earlierGapsStayClosed(long seed) {
        compare(seed);
    }

    /** Returns the number of calls that were compared. */
    private static int compare(long seed) {
        StateMachine machine = new StateMachine(TestCell.CELL, TestCell.MAX_CONTENT_BYTES);
        RandomCommands commands = RandomCommands.inChunks(seed, machine);
        commands.calls().dropImplicitSessions();
        int compared = 0;
        for (int i = 0; i < COMMANDS; i++) {
            Command command = commands.next();
            if (machine.pendingWork().changeCount() == 0) {
                machine.apply(command);
                continue;
            }
            StateMachine finished = finished(copy(machine));
            for (int k = 0; k < READS; k++) {
                compared += compareRead(commands.calls().read(), machine, finished);
            }
            compared += compareWrite(command, machine, finished);
        }
        return compared;
    }

    private static int compareRead(ClientCall call, StateMachine machine, StateMachine finished) {
        // Events show the chunks.
        if (waits(call, machine) || call.request() instanceof Request.ReadEvents) {
            return 0;
        }
        Set<Name> above = aboveDeletions(machine);
        assertEquals(
                text(finished.query(call, Elapsed.UNKNOWN), above),
                text(machine.query(call, Elapsed.UNKNOWN), above),
                call::toString);
        return 1;
    }

    /** Applies the command, unless the leader would hold it back. */
    private static int compareWrite(Command command, StateMachine machine, StateMachine finished) {
        ClientCall call = command instanceof Command.Client client
                        && !machine.pendingWork().isContinuedBy(client)
                        && !machine.isRepeat(client.requestId(), client.call())
                        && !finished.isRepeat(
                                client.requestId(), ClientCall.of(client.call().request()))
                ? client.call()
                : null;
        if (call == null && !(command instanceof Command.ExpireSessions)) {
            machine.apply(command);
            return 0;
        } else if (call != null
                ? waits(call, machine)
                : ((Command.ExpireSessions) command).sessions().stream().anyMatch(machine::holdsBackEndOf)) {
            return 0;
        }
        Set<Name> above = aboveDeletions(machine);
        boolean hasTrees = machine.state().trees().size() > 0;
        Set<String> kept = holds(machine);
        Reply before = machine.apply(command).reply();
        Reply after = finished.apply(command).reply();
        // A recursive request has its reply only with its last chunk.
        if (before != null && after != null) {
            assertEquals(
                    NEW_NUMBERS.matcher(text(after, above)).replaceAll(""),
                    NEW_NUMBERS.matcher(text(before, above)).replaceAll(""),
                    command::toString);
        }
        // A session has ended with its first command, so what came later must not have changed what its end does.
        if (!hasTrees && machine.state().trees().size() == 0) {
            kept.retainAll(holds(finished(finished)));
            kept.removeAll(holds(finished(copy(machine))));
            assertEquals(Set.of(), kept, () -> "lost through " + command);
        }
        return 1;
    }

    private static boolean waits(ClientCall call, StateMachine machine) {
        boolean waits = machine.holdsBack(call);
        assertFalse(waits && isUnrelated(call, machine), () -> "it waits without need: " + call);
        return waits;
    }

    /** Whether the call is about one node, in a directory of the root in which nothing is left to do. */
    private static boolean isUnrelated(ClientCall call, StateMachine machine) {
        boolean mayDeadlock =
                call.request() instanceof Request.Acquire acquire && (acquire.waitMs() > 0 || acquire.keepPlace());
        if (!(call.request() instanceof Request.OfNode of)
                || mayDeadlock
                || call.sequencer() != null
                || call.idempotency() != null
                || (call.request() instanceof Request.Write
                        && machine.pendingWork().isDelivering())) {
            return false;
        }
        if (InstanceMark.of(of.name()) == InstanceMark.HEADERS
                && machine.state().namespace().find(of.name()) == null) {
            // The reply depends on whether any node of the cell is restricted.
            return false;
        }
        Name top = of.name();
        for (Name at = top; at != null && at.depth() > 0; at = at.parent()) {
            top = at;
        }
        return isQuiet(top, machine.state()) && isQuiet(machine.root().child(NamedAcls.DIRECTORY), machine.state());
    }

    private static boolean isQuiet(Name top, State state) {
        NameRange range = NameRange.below(top);
        return state.trees().all().stream().noneMatch(tree -> tree.range().overlaps(range))
                && !range.coversAny(state.namespace().grantable())
                && state.sessions().ended().all().stream()
                        .noneMatch(ended -> ended.left().hasAnyIn(range)
                                || range.coversAny(
                                        state.handles().namesOf(ended.session().id())));
    }

    /**
     * A deletion takes effect with its last chunk, which has its reply. Until then the directories above it rightly count their children as
     * before, and nobody has to wait for that.
     */
    private static Set<Name> aboveDeletions(StateMachine machine) {
        Set<Name> above = new TreeSet<>();
        for (PendingTrees.Tree tree : machine.state().trees().all()) {
            boolean isDeletion = tree.command().call().request() instanceof Request.DeleteNode;
            for (Name at = tree.range().top().parent(); isDeletion && at != null; at = at.parent()) {
                above.add(at);
            }
        }
        return above;
    }

    private static String text(@Nullable Reply reply, Set<Name> aboveDeletions) {
        String text = DETAIL.matcher(String.valueOf(reply)).replaceAll("");
        for (Name name : aboveDeletions) {
            text = text.replaceAll(
                    "(Stat\\[name=" + Pattern.quote(name.path())
                            + ", .*?)childGeneration=.*?ledger=(null|Ledger\\[.*?])",
                    "$1");
        }
        return text;
    }

    private static Set<String> holds(StateMachine machine) {
        Set<String> holds = new TreeSet<>();
        for (Node node : machine.state().namespace().nodes()) {
            node.lock().holders().forEach(hold -> holds.add(node.name() + " by " + hold.session()));
        }
        return holds;
    }

    private static StateMachine finished(StateMachine machine) {
        TestCell.finish(machine);
        return machine;
    }
}
