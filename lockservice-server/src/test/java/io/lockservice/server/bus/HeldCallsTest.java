package io.lockservice.server.bus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.Answer;
import io.lockservice.api.ClientCall;
import io.lockservice.api.Content;
import io.lockservice.api.NodeKind;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.Stat;
import io.lockservice.cell.repeat.RequestId;
import io.lockservice.log.ProposalNumber;
import io.lockservice.log.Value;
import io.lockservice.paxos.PaxosMessage;
import io.lockservice.process.Waiting;
import io.lockservice.replica.CellId;
import io.lockservice.replica.Message;
import io.lockservice.replica.MessageCodec;
import io.lockservice.replica.line.Pieces;
import io.lockservice.wire.WireReader;
import io.lockservice.wire.WireWriter;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A burst of calls or answers waits for the window of a peer. */
final class HeldCallsTest {
    private static final int WINDOW = 1 << 20;
    private static final int BURST = 400;
    private static final List<Long> ALL = LongStream.range(0, BURST).boxed().toList();

    private final byte[] file = new byte[50_000];
    private final Queue<Promise<Void>> writes = new ArrayDeque<>();

    /** The ids of the calls and answers on the wire, and the slots of the proposals. */
    private final List<Long> sent = new ArrayList<>();

    private final Pieces pieces = new Pieces();
    private long nowMs;
    private final Peer peer = new Peer(1, 2, WINDOW, () -> nowMs, envelope -> {
        Envelope.open(envelope).messages().stream()
                .map(bytes -> pieces.join(MessageCodec.read(new WireReader(bytes))))
                .filter(Objects::nonNull)
                .forEach(this::note);
        Promise<Void> written = Promise.promise();
        writes.add(written);
        return written.future();
    });

    @Test
    void eachReaderOfAFileGetsOneAnswerAlthoughItAsksAgain() {
        burst();
        assertEquals(0, peer.status().droppedMessages());
        assertTrue(peer.status().pendingBytes() <= WINDOW);
        burst();
        drain();
        assertEquals(ALL, sent);
    }

    @Test
    void theLogAndSmallAnswersPass() {
        burst();
        send(proposal(1_000, 100_000));
        send(answer(1_001, new byte[1]));
        drain();
        assertEquals(List.of(1_000L, 1_001L, 0L), sent.subList(0, 3));
    }

    @Test
    void anEntryThatFoundNoRoomFitsAtItsNextAttempt() {
        burst();
        send(proposal(1_000, WINDOW / 2));
        while (sent.size() < BURST / 4) {
            flush();
            writes.remove().complete();
        }
        flush();
        send(proposal(1_000, WINDOW / 2));
        drain();
        assertEquals(BURST + 1, sent.size());
    }

    @Test
    void callsKeepTheirOrderAndLeaveWithTheirClient() {
        send(proposal(1_000, WINDOW));
        for (long id : List.of(1L, 2L, 3L, 1L)) {
            send(new Message.Forward(1, new RequestId(1, 7, id, 1), 0, ClientCall.of(new Request.GetCell())));
        }
        send(new Message.CallGone(7, 2));
        peer.dropAnswer(new Message.CallGone(7, 3));
        drain();
        assertEquals(List.of(1_000L, 1L, 3L), sent);
    }

    @Test
    void anAnswerLeavesWithItsClient() {
        burst();
        peer.dropAnswer(new Message.CallGone(7, BURST - 1));
        drain();
        assertEquals(ALL.subList(0, BURST - 1), sent);
    }

    @Test
    void differentFilesTakeBoundedMemoryAndGiveItBack() {
        for (int round = 0; round < 2; round++) {
            for (long id : ALL) {
                send(answer(id + (long) round * BURST, file.clone()));
            }
            drain();
            assertEquals(2, sent.size() * file.length / WINDOW);
            sent.clear();
        }
    }

    @Test
    void aFailedConnectionDropsThem() {
        burst();
        flush();
        while (!writes.isEmpty()) {
            writes.remove().fail("broken");
        }
        nowMs += PeerGate.MAX_BACKOFF_MS;
        flush();
        assertTrue(writes.isEmpty());
        assertEquals(BURST, sent.size() + peer.status().droppedMessages());
    }

    @Test
    @Tag("long")
    void aRealBusSendsThemWithoutAFurtherStep() {
        try (Buses cell = new Buses(2)) {
            ReplicaBus follower = cell.open(2, 1);
            ReplicaBus leader = cell.open(1, 1);
            Buses.untilOn(
                    follower,
                    bus -> bus.sendSoon(1, Buses.message(1)),
                    () -> !cell.received(1).isEmpty());
            follower.vertx().setPeriodic(100, due -> follower.sendSoon(1, Buses.message(1)));
            Buses.runOn(leader, () -> {
                ALL.forEach(id -> leader.send(2, answer(id, file)));
                leader.flush();
            });
            Waiting.await("all answers have arrived")
                    .until(() -> cell.received(2).size() == BURST);
            assertEquals(0, Buses.peer(leader, 2).droppedMessages());
        }
    }

    private void burst() {
        ALL.forEach(id -> send(answer(id, file)));
    }

    private static Message answer(long id, byte[] content) {
        Stat stat = new Stat(
                "/ls/paris/a", NodeKind.FILE, false, null, 3, 1, 0, 0, 0, 0, content.length, 0, 3, 3, 0, 0, null, null);
        Reply read = new Reply.Cached(new Reply.Node(stat, new Content(content)), true);
        return new Message.ForwardAnswer(7, id, 1, new Answer(read, 1, 1, 1, 1));
    }

    private static Message proposal(long slot, int bytes) {
        return new Message.Consensus(
                new PaxosMessage.Accept(new ProposalNumber(1, 1), 1, slot, Value.ofBytes(new byte[bytes]), 0));
    }

    private void send(Message message) {
        peer.send(message, () -> {
            WireWriter out = new WireWriter();
            MessageCodec.write(message, out);
            return out.toBytes();
        });
    }

    private void note(Message message) {
        if (message instanceof Message.ForwardAnswer answer) {
            sent.add(answer.callId());
        } else if (message instanceof Message.Forward call) {
            sent.add(call.requestId().callId());
        } else if (message.subject() instanceof Message.Proposal proposal) {
            sent.add(proposal.slot());
        }
    }

    private void flush() {
        peer.flush("paris", CellId.NONE, new Incarnation(77, 7));
    }

    private void drain() {
        for (flush(); !writes.isEmpty(); flush()) {
            writes.remove().complete();
        }
    }
}
