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
        limit(3_450, i -> TestCell.file("file" + i, "content"));
    }

    @Test
    void writes() {
        cell.write("file", "content");
        limit(2_750, i -> TestCell.file("file", "content"));
    }

    @Test
    void locks() {
        limit(
                4_600,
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
            commands.add(CommandCodec.encode(new Command.Client(
                    Feature.CHECKED_SIZES.rules(),
                    cell.machine.epoch(),
                    new RequestId(1, 1, lastCallId, lastCallId - OPEN),
                    ClientCall.of(requests.apply(i), "session"))));
        }
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        commands.forEach(each -> cell.apply(CommandCodec.decode(each)));
        long bytes = (threads.getCurrentThreadAllocatedBytes() - before) / COMMANDS;
        assertFalse(TestCell.reply(cell.last()) instanceof Reply.Failed);
        assertTrue(bytes <= mostBytes, () -> "a command needs " + bytes + " bytes of memory");
    }
}
