package io.lockservice.replica.line;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.Answer;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.log.ProposalNumber;
import io.lockservice.log.Value;
import io.lockservice.paxos.PaxosMessage;
import io.lockservice.replica.Message;
import io.lockservice.replica.MessageCodec;
import io.lockservice.wire.WireReader;
import io.lockservice.wire.WireWriter;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SendQueueTest {
    private static final Message URGENT = new Message.HeapFull();

    private final SendQueue queue = new SendQueue(SendQueue.MIN_ENVELOPE_BYTES);
    private final Pieces pieces = new Pieces();
    private final List<Message> arrived = new ArrayList<>();
    private long nowMs;

    private static Message proposal(long slot, int bytes) {
        Value value = Value.batch(List.of(new byte[bytes]));
        return new Message.Consensus(new PaxosMessage.Accept(new ProposalNumber(1, 1), 1, slot, value, 0));
    }

    /** Returns whether a copy was dropped. */
    private boolean add(Message message) {
        WireWriter out = new WireWriter();
        MessageCodec.write(message, out);
        return queue.add(out.toBytes(), Lane.of(message, out.length()), message.subject(), nowMs);
    }

    private void carry(long afterMs) {
        nowMs += afterMs;
        for (byte[] bytes : queue.take(nowMs)) {
            Message whole = pieces.join(MessageCodec.read(new WireReader(bytes)));
            if (whole != null && !(whole instanceof Message.Backlog)) {
                arrived.add(whole);
            }
        }
    }

    /** Returns the number of envelopes. */
    private int carryAll(long eachAfterMs) {
        int envelopes = 0;
        for (; queue.bytes() > 0; envelopes++) {
            carry(eachAfterMs);
        }
        return envelopes;
    }

    @Test
    void anUrgentMessagePassesALargeOneThatHasBegun() {
        add(proposal(1, 1 << 20));
        carry(100);
        add(URGENT);
        carry(100);
        assertEquals(List.of(URGENT), arrived);
        carryAll(100);
        assertEquals(List.of(URGENT, proposal(1, 1 << 20)), arrived);
    }

    @Test
    void aCopyIsDroppedUntilTheReplyIsOverdue() {
        Message large = proposal(1, 100_000);
        add(large);
        carry(100);
        assertTrue(add(large));
        carryAll(100);
        assertTrue(add(large));
        nowMs += 1_000;
        assertFalse(add(large));
        carryAll(100);
        assertEquals(List.of(large, large), arrived);
    }

    @Test
    void aLargeAnswerArrivesBesideALogThatFillsTheLine() {
        Reply large = new Reply.Failed(new Problem(ProblemCode.NO_LEADER, "x".repeat(50_000)));
        Message answer = new Message.ForwardAnswer(1, 1, 1, new Answer(large, 1, 1, 1, 1));
        add(answer);
        for (int slot = 1; slot <= 20; slot++) {
            add(proposal(slot, 20_000));
            add(URGENT);
            carry(100);
        }
        assertTrue(arrived.contains(answer));
        assertTrue(arrived.contains(proposal(14, 20_000)));
    }

    @Test
    void aResignationStaysBehindTheProposals() {
        Message resigned = new Message.Consensus(new PaxosMessage.Resigned(new ProposalNumber(1, 1), 2));
        add(proposal(1, 100_000));
        add(resigned);
        carryAll(100);
        assertEquals(List.of(proposal(1, 100_000), resigned), arrived);
    }

    @Test
    void aFastLineGetsLargeEnvelopesAndEveryCopy() {
        add(proposal(1, 4 << 20));
        assertTrue(carryAll(0) <= 30);
        assertFalse(add(proposal(1, 4 << 20)));
    }

    @Test
    void aMessageThatLacksAPieceIsLostAsAWhole() {
        Message large = proposal(1, 100_000);
        add(large);
        carry(100);
        queue.take(nowMs);
        carryAll(100);
        assertEquals(List.of(), arrived);
        queue.clear();
        add(large);
        carryAll(100);
        assertEquals(List.of(large), arrived);
    }
}
