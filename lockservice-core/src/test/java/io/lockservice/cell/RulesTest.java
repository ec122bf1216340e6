package io.lockservice.cell;

import static io.lockservice.cell.TestCell.assertFailed;
import static io.lockservice.cell.TestCell.name;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Condition;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.cell.command.Command;
import io.lockservice.cell.command.CommandCodec;
import io.lockservice.cell.repeat.RequestId;
import io.lockservice.wire.Feature;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The result of a command depends on the rules that it names, not on the replica that applies it. */
final class RulesTest {
    private static final String LARGE = "x".repeat(TestCell.MAX_CONTENT_BYTES + 1);

    private final TestCell cell = new TestCell();
    private long lastCallId = 1_000;

    private Reply call(int rules, Request.Write request, String session) {
        lastCallId++;
        Command command = new Command.Client(
                rules, cell.machine.epoch(), new RequestId(1, 1, lastCallId, 1), ClientCall.of(request, session));
        return TestCell.reply(cell.apply(CommandCodec.decode(CommandCodec.encode(command))));
    }

    private static Request.Transaction writing(String name, String text) {
        return new Request.Transaction(List.of(), List.of(TestCell.file(name, text)), List.of());
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void replicasWithDifferentLimitsGetTheSameState(long seed) {
        StateMachine small = new StateMachine(TestCell.CELL, 1);
        StateMachine large = new StateMachine(TestCell.CELL, Integer.MAX_VALUE);
        RandomCommands commands = new RandomCommands(seed, small);
        for (int i = 0; i < 1_000; i++) {
            Command command = commands.next();
            if (command instanceof Command.Client client) {
                command = new Command.Client(
                        Feature.CHECKED_SIZES.rules(), client.epoch(), client.requestId(), client.call());
            }
            assertEquals(small.apply(command), large.apply(command));
        }
        assertEquals(small.digest(), large.digest());
    }

    @Test
    void aFileThatVersion1AcknowledgedIsThereWhateverTheLimitIsNow() {
        cell.open("s");
        assertInstanceOf(Reply.Written.class, call(Feature.FIRST_RULES, TestCell.file("f", LARGE), "s"));
    }

    @Test
    void aCommandThatVersion1RefusedIsRefusedAgain() {
        cell.open("s");
        Problem problem =
                assertFailed(ProblemCode.CONTENT_TOO_LARGE, call(Feature.FIRST_RULES, writing("f", LARGE), "s"));
        assertEquals(new Problem.InOperation(0, new Problem.Limit(TestCell.MAX_CONTENT_BYTES)), problem.extras());
        assertFalse(cell.exists("f"));
        assertInstanceOf(Reply.Transacted.class, call(Feature.CHECKED_SIZES.rules(), writing("f", LARGE), "s"));
    }

    @Test
    void contentWrittenToALocksOwnFileStaysWhenTheLockIsReleased() {
        cell.open("s");
        cell.exclusive("s", "lock");
        call(Feature.CONTENT_STAYS.rules(), TestCell.file("lock", "kept"), "s");
        cell.release("s", "lock");
        assertFalse(cell.stat("lock").ephemeral());
        assertEquals(1, cell.stat("lock").contentGeneration() - 1);
    }

    @Test
    void aLocksOwnFileIsDeletedWithTheLockIfItIsEmptyOrEphemeral() {
        cell.open("s");
        cell.exclusive("s", "empty");
        call(Feature.CONTENT_STAYS.rules(), TestCell.file("empty", ""), "s");
        cell.exclusive("s", "address");
        call(
                Feature.CONTENT_STAYS.rules(),
                new Request.WriteFile(name("address"), TestCell.content("host"), Condition.NONE, false, true),
                "s");
        cell.release("s", "empty");
        cell.release("s", "address");
        assertFalse(cell.exists("empty"));
        assertFalse(cell.exists("address"));
    }

    @Test
    void commandsOfEarlierVersionsKeepTheirEffect() {
        cell.open("s");
        cell.exclusive("s", "lock");
        call(Feature.CHECKED_SIZES.rules(), TestCell.file("lock", "lost"), "s");
        cell.release("s", "lock");
        assertFalse(cell.exists("lock"));
    }

    @Test
    void statesThatDifferInTheWordingOfARefusalCompareAsEqual() {
        assertFailed(ProblemCode.NO_SUCH_NODE, cell.delete("absent", false));
        List<Map.Entry<byte[], byte[]>> reworded = new ArrayList<>();
        cell.machine.snapshot().forEach((key, value) -> {
            String text = new String(value, StandardCharsets.ISO_8859_1).replace("make it first", "find it first");
            reworded.add(Map.entry(key, text.getBytes(StandardCharsets.ISO_8859_1)));
        });
        StateMachine other = StateMachine.restore(TestCell.CELL, 1, reworded.iterator());
        assertNotEquals(cell.machine.digest(), other.digest());
        assertEquals(cell.machine.comparableDigest(), other.comparableDigest());
    }
}
