package io.lockservice.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.lockservice.api.Answer;
import io.lockservice.api.ClientCall;
import io.lockservice.api.Condition;
import io.lockservice.api.Content;
import io.lockservice.api.LockCreation;
import io.lockservice.api.LockMode;
import io.lockservice.api.Name;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.TraceId;
import io.lockservice.api.codec.DamagedBytes;
import io.lockservice.api.codec.SealedTypes;
import io.lockservice.bootstrap.BootstrapMessage;
import io.lockservice.cell.repeat.RequestId;
import io.lockservice.log.CheckpointName;
import io.lockservice.log.Chunk;
import io.lockservice.log.Configurations;
import io.lockservice.log.DiskSpace;
import io.lockservice.log.ProposalNumber;
import io.lockservice.paxos.PaxosMessage;
import io.lockservice.replica.peers.PeerReport;
import io.lockservice.transfer.TransferMessage;
import io.lockservice.wire.Version;
import io.lockservice.wire.WireException;
import io.lockservice.wire.WireReader;
import io.lockservice.wire.WireWriter;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class MessageCodecTest {
    private static final Name NAME = Name.parse("/ls/paris/app/config", "paris");

    private static final TraceId TRACE = new TraceId(0x4bf92f3577b34da6L, 0xa3ce929d0e0e4736L);

    static List<Message> messages() {
        RequestId requestId = new RequestId(2, 1_700_000_000_000L, 9, 7);
        return List.of(
                new Message.Consensus(new PaxosMessage.Prepare(new ProposalNumber(3, 1), 4)),
                new Message.Bootstrapping(new BootstrapMessage.Hello()),
                new Message.Bootstrapping(new BootstrapMessage.Blank(-7)),
                new Message.Bootstrapping(new BootstrapMessage.Bootstrapped(Configurations.ofVoters(List.of(1, 2, 3)))),
                new Message.Bootstrapping(new BootstrapMessage.Restored(-7, 500, 7_000_000_000L)),
                new Message.Bootstrapping(new BootstrapMessage.Here("db-1.example", 7401, 7301)),
                new Message.Transferring(new TransferMessage.Behind(7)),
                new Message.Transferring(new TransferMessage.Offered(new CheckpointName(7, 8, -9))),
                new Message.Transferring(new TransferMessage.Fetch(new CheckpointName(7, 8, -9), 5)),
                new Message.Transferring(
                        new TransferMessage.Fetched(new Chunk(new CheckpointName(7, 8, -9), 5, new byte[] {1, 2, 3}))),
                new Message.Renumber(7, 300, 2, 8),
                new Message.Delayed(7, 300, "the client 'web'"),
                new Message.StateDigest(Version.FIRST + 1, 300, -9),
                new Message.CheckAgain(7, new Name("/ls/sim/services/web/a")),
                new Message.CheckedAgain(7, Message.Finding.FAILED, "the check got HTTP 503", "4-ab"),
                new Message.Report(new PeerReport(
                        9, -1, 0, 7, 0, new PeerReport.Condition(true, false, true), 2, Map.of(2, -1, 3, 40))),
                new Message.Backlog(true),
                new Message.AskPosition(3, 4),
                new Message.Position(3, 4, 5),
                new Message.Piece(true, 77, 10, 4, new byte[] {1, 2, 3}),
                new Message.HeapFull(),
                new Message.HeapSize(32 << 20),
                new Message.Room(DiskSpace.ENOUGH),
                new Message.Room(DiskSpace.LOW),
                new Message.Room(DiskSpace.NONE),
                new Message.Forward(5, requestId, 0, ClientCall.of(new Request.GetCell())),
                new Message.Forward(6, requestId, 60_000, acquire()),
                new Message.Forward(6, requestId, 60_000, acquire().by("thread-7")),
                new Message.Forward(6, requestId, 60_000, acquire().in(TRACE)),
                new Message.Forward(6, requestId, 60_000, acquire().forgetting("earlier")),
                new Message.Forward(
                        6, requestId, 60_000, acquire().forgetting("earlier").in(TRACE)),
                new Message.Forward(
                        6, requestId, 60_000, acquire().by("thread-7").in(TRACE)),
                new Message.Forward(
                        300, requestId, 1, ClientCall.of(new Request.OpenSession("s", "c", 5, Map.of("k", "v")))),
                new Message.ForwardOutdated(5, 6, 7),
                new Message.CallGone(5, 6),
                new Message.ForwardAnswer(5, 6, 8, new Answer(new Reply.Queued(3), 10, 11, 1, 1)),
                new Message.ForwardAnswer(5, 6, 8, new Answer(failed(), 10, 11, 1, 0)));
    }

    private static ClientCall acquire() {
        return new ClientCall(
                new Request.Acquire(NAME, LockMode.EXCLUSIVE, 60_000, true, LockCreation.EPHEMERAL, "why"),
                "alice",
                "session",
                new ClientCall.Idempotency("key", -1),
                null);
    }

    private static Reply failed() {
        return new Reply.Failed(new Problem(ProblemCode.NO_LEADER, "ask again"));
    }

    @ParameterizedTest
    @MethodSource("messages")
    void readsWhatItWrote(Message message) {
        WireReader in = new WireReader(encode(message));
        assertEquals(message, MessageCodec.read(in));
        in.expectEnd();
    }

    @Test
    void theListAboveHasEveryKindOfMessage() {
        assertEquals(
                SealedTypes.concreteTypesOf(Message.class),
                messages().stream().map(Object::getClass).collect(Collectors.toSet()));
    }

    @ParameterizedTest
    @CsvSource({"PASSED, 0", "FAILED, 1", "UNREACHED, 2", "NOT_ALLOWED, 3", "OUTSIDE, 4", "UNABLE, 5", "LATE, 6"})
    void theFindingsOfACheckKeepTheirTags(Message.Finding finding, int tag) {
        assertEquals(tag, encode(new Message.CheckedAgain(7, finding, "", ""))[2]);
    }

    @Test
    void aForwardedFileArrivesUnchanged() {
        Content content = new Content(new byte[262_144]);
        Request write = new Request.WriteFile(NAME, content, Condition.NONE, true, false);
        Message message = new Message.Forward(1, new RequestId(1, 1, 1, 1), 0, ClientCall.of(write));
        assertEquals(message, MessageCodec.read(new WireReader(encode(message))));
    }

    @ParameterizedTest
    @MethodSource("messages")
    void aMessageCutShortIsRefused(Message message) {
        byte[] whole = encode(message);
        for (int length = 0; length < whole.length; length++) {
            byte[] cut = Arrays.copyOf(whole, length);
            assertThrows(WireException.class, () -> MessageCodec.read(new WireReader(cut)));
        }
    }

    @ParameterizedTest
    @MethodSource("messages")
    void damagedBytesAreRefusedOrGiveAnotherMessage(Message message) {
        DamagedBytes.assertFlipsRefusedOrRead(
                encode(message), MessageCodecTest::readAndWrite, new Random(20261123), 5_000);
    }

    @Test
    void randomBytesAreRefusedOrGiveAMessage() {
        DamagedBytes.assertNoiseRefusedOrRead(15, MessageCodecTest::readAndWrite, new Random(12), 50_000);
    }

    private static void readAndWrite(byte[] bytes) {
        encode(MessageCodec.read(new WireReader(bytes)));
    }

    private static byte[] encode(Message message) {
        WireWriter out = new WireWriter();
        MessageCodec.write(message, out);
        return out.toBytes();
    }
}
