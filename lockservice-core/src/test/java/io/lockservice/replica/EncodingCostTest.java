package io.lockservice.replica;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.lockservice.api.ClientCall;
import io.lockservice.api.Condition;
import io.lockservice.api.Content;
import io.lockservice.api.Grant;
import io.lockservice.api.LockCreation;
import io.lockservice.api.LockMode;
import io.lockservice.api.Name;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.Sequencer;
import io.lockservice.api.codec.MeasuredCall;
import io.lockservice.api.codec.ReplyCodec;
import io.lockservice.cell.command.Command;
import io.lockservice.cell.command.CommandCodec;
import io.lockservice.cell.repeat.RequestId;
import io.lockservice.log.ProposalNumber;
import io.lockservice.log.Value;
import io.lockservice.paxos.PaxosMessage;
import io.lockservice.wire.Feature;
import io.lockservice.wire.WireWriter;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The encoders between a request and the log stay within a budget of memory, even before they are compiled. */
class EncodingCostTest {
    private static final int TIMES = 1_000;

    /** Enough to encode a few short texts, but not to copy a content or to grow a new writer. */
    private static final long BUDGET_BYTES = 256;

    private static final Name NAME = Name.parse("/ls/paris/app/z\u00fcrich", "paris");
    private static final List<byte[]> COMMANDS =
            IntStream.of(0, 127, 128, 16_383, 16_384).mapToObj(byte[]::new).toList();

    private final WireWriter out = new WireWriter();

    @Test
    void callsAndCommands() {
        for (Request.Write request : List.of(
                new Request.Acquire(NAME, LockMode.EXCLUSIVE, 0, false, LockCreation.EPHEMERAL, "note", 0, null),
                new Request.Release(NAME),
                new Request.WriteFile(NAME, new Content(new byte[256]), Condition.NONE, false, false))) {
            ClientCall call = ClientCall.of(request, "session");
            Command command = new Command.Client(Feature.FORGET_KEY.rules(), 1, new RequestId(1, 1, 2, 1), call);
            isWithinBudget(() -> MeasuredCall.lengthOf(call));
            isWithinBudget(() -> CommandCodec.encode(command, out));
        }
    }

    @Test
    void outcomes() {
        Sequencer sequencer = new Sequencer(NAME.path(), LockMode.EXCLUSIVE, 9, 8, 77);
        Reply granted = new Reply.Granted(new Grant(NAME.path(), LockMode.EXCLUSIVE, "s1", sequencer, 77, 8, 9), 1);
        isWithinBudget(() -> ReplyCodec.encode(granted, out));
    }

    @Test
    void proposals() {
        Message accept = new Message.Consensus(
                new PaxosMessage.Accept(new ProposalNumber(1, 1), 1, 1, Value.batch(COMMANDS), 0));
        isWithinBudget(() -> {
            out.clear();
            MessageCodec.write(accept, out);
        });
    }

    /** The log keeps the value, so it needs one array. */
    @Test
    void aBatchIsWrittenIntoTheArrayThatStays() {
        long more =
                bytesFor(() -> Value.batch(COMMANDS)) - Value.batch(COMMANDS).length();
        assertTrue(more < 200, () -> more + " bytes more than the value");
    }

    private static void isWithinBudget(Runnable encoding) {
        long bytes = bytesFor(encoding);
        assertTrue(bytes <= BUDGET_BYTES, () -> "encoding needs " + bytes + " bytes of memory");
    }

    private static long bytesFor(Runnable encoding) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        encoding.run();
        long before = threads.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < TIMES; i++) {
            encoding.run();
        }
        return (threads.getCurrentThreadAllocatedBytes() - before) / TIMES;
    }
}
