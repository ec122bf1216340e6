package io.lockservice.cell;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.lockservice.api.ClientCall;
import io.lockservice.api.LockMode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.cell.command.Command;
import io.lockservice.cell.command.CommandCodec;
import io.lockservice.cell.repeat.RequestId;
import io.lockservice.wire.Feature;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

/**
 * How much memory it takes to decode and apply a command. Every replica does that with every command, and again after a restart.
 * The counts do not depend on the machine. The limits are a fifth to a quarter above them.
 */
class CommandCostTest {
    private static final int COMMANDS = 5_000;

    /** The number of calls that are open at a time. The outcomes of earlier ones are forgotten. */
    private static final int OPEN = 100;

    private final TestCell cell = new TestCell();
    private long lastCallId = 1_000;

    @Test
    void newFiles() {
        limit(3_150, i -> TestCell.file("file" + i, "content"));
    }

    @Test
    void writes() {
        cell.write("file", "content");
        limit(2_600, i -> TestCell.file("file", "content"));
    }

    @Test
    void locks() {
        limit(
                3_550,
                i -> i % 2 == 0
                        ? TestCell.acquire("lock", LockMode.EXCLUSIVE, 0)
                        : new Request.Release(TestCell.name("lock")));
    }

    private void limit(long mostBytes, IntFunction<Request.Write> requests) {
        cell.startEpoch();
        cell.open("session");
        List<byte[]> commands = new ArrayList<>();
        for (int i = 0; i < COMMANDS; i++) {
            lastCallId++;
            // Like the calls of the clients, each has a key and lets the cell forget the previous key.
            var idempotency = new ClientCall.Idempotency("key" + i, i, "key" + (i - 1));
            commands.add(CommandCodec.encode(new Command.Client(
                    Feature.NEWEST_RULES,
                    cell.machine.epoch(),
                    new RequestId(1, 1, lastCallId, lastCallId - OPEN),
                    new ClientCall(requests.apply(i), ClientCall.ANONYMOUS, "session", idempotency, null))));
        }
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        commands.forEach(each -> cell.apply(CommandCodec.decode(each)));
        long bytes = (threads.getCurrentThreadAllocatedBytes() - before) / COMMANDS;
        assertFalse(TestCell.reply(cell.last()) instanceof Reply.Failed);
        assertTrue(bytes <= mostBytes, () -> "a command needs " + bytes + " bytes of memory");
    }
}
