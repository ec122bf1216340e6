package io.lockservice.paxos;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.lockservice.api.codec.DamagedBytes;
import io.lockservice.api.codec.SealedTypes;
import io.lockservice.log.LogEntry;
import io.lockservice.log.ProposalNumber;
import io.lockservice.log.Value;
import io.lockservice.wire.WireException;
import io.lockservice.wire.WireReader;
import io.lockservice.wire.WireWriter;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class PaxosMessageCodecTest {
    private static final ProposalNumber NUMBER = new ProposalNumber(300, 2);
    private static final ProposalNumber LARGEST = new ProposalNumber(Long.MAX_VALUE, 255);
    private static final Value VALUE = Value.batch(List.of(new byte[] {1, 2, 3}, new byte[0], new byte[200]));

    static List<PaxosMessage> messages() {
        return List.of(
                new PaxosMessage.Probe(-5, 7),
                new PaxosMessage.ProbeAnswer(7, true, ProposalNumber.NONE),
                new PaxosMessage.ProbeAnswer(Long.MIN_VALUE, false, LARGEST),
                new PaxosMessage.Prepare(NUMBER, 1),
                new PaxosMessage.Promise(NUMBER, 4, List.of(), 0, 3),
                new PaxosMessage.Promise(LARGEST, 4, entries(), 7, 3),
                new PaxosMessage.Rejected(NUMBER, LARGEST),
                new PaxosMessage.Accept(NUMBER, 9, 4, VALUE, 3),
                new PaxosMessage.Accept(NUMBER, 9, Long.MAX_VALUE, Value.NO_OP, 3),
                new PaxosMessage.Accepted(NUMBER, 9, 4, 1_000),
                new PaxosMessage.Heartbeat(NUMBER, 10, 4, 7, 250),
                new PaxosMessage.HeartbeatAnswer(NUMBER, 10, 4, 60_000),
                new PaxosMessage.CatchUp(2),
                new PaxosMessage.ChosenEntries(entries(), 6),
                new PaxosMessage.ChosenEntries(List.of(), 0),
                new PaxosMessage.Resigned(NUMBER, 3));
    }

    private static List<LogEntry> entries() {
        return List.of(
                new LogEntry(4, NUMBER, VALUE),
                new LogEntry(5, ProposalNumber.NONE, Value.NO_OP),
                new LogEntry(6, LARGEST, Value.batch(List.of())));
    }

    @ParameterizedTest
    @MethodSource("messages")
    void readsWhatItWrote(PaxosMessage message) {
        WireReader in = new WireReader(encode(message));
        assertEquals(message, PaxosMessageCodec.read(in));
        in.expectEnd();
    }

    @Test
    void theListAboveHasEveryKindOfMessage() {
        assertEquals(
                SealedTypes.concreteTypesOf(PaxosMessage.class),
                messages().stream().map(Object::getClass).collect(Collectors.toSet()));
    }

    @ParameterizedTest
    @MethodSource("messages")
    void aMessageCutShortIsRefused(PaxosMessage message) {
        byte[] whole = encode(message);
        int shortForm = withoutLastField(message).length;
        for (int length = 0; length < whole.length; length++) {
            byte[] cut = Arrays.copyOf(whole, length);
            if (length == shortForm) {
                continue;
            }
            assertThrows(WireException.class, () -> PaxosMessageCodec.read(new WireReader(cut)));
        }
    }

    @ParameterizedTest
    @MethodSource("messages")
    void damagedBytesAreRefusedOrGiveAnotherMessage(PaxosMessage message) {
        DamagedBytes.assertFlipsRefusedOrRead(
                encode(message), PaxosMessageCodecTest::readAndCompare, new Random(20261123), 2_000);
    }

    @Test
    void randomBytesAreRefusedOrGiveAMessage() {
        DamagedBytes.assertNoiseRefusedOrRead(14, PaxosMessageCodecTest::readAndCompare, new Random(11), 20_000);
    }

    @Test
    void aNegativeSlotIsRefused() {
        WireWriter out = new WireWriter();
        out.tag(10).number(-1);
        assertThrows(WireException.class, () -> PaxosMessageCodec.read(new WireReader(out.toBytes())));
    }

    /** The previous release sends these forms until it has received a message from this replica. */
    @Test
    void aMissingLastFieldIsReadAsZero() {
        assertEquals(
                new PaxosMessage.Accepted(NUMBER, 9, 4, PaxosMessage.UNTOLD),
                read(withoutLastField(new PaxosMessage.Accepted(NUMBER, 9, 4, 500))));
        assertEquals(
                new PaxosMessage.HeartbeatAnswer(NUMBER, 9, 4, PaxosMessage.UNTOLD),
                read(withoutLastField(new PaxosMessage.HeartbeatAnswer(NUMBER, 9, 4, 500))));
        assertEquals(
                new PaxosMessage.Heartbeat(NUMBER, 10, 4, 7, 0),
                read(HexFormat.of().parseHex("08ac02020a0407")));
    }

    /** The bytes of a message without the field that may be missing, if it has such a field. */
    private static byte[] withoutLastField(PaxosMessage message) {
        WireWriter last = switch (message) {
            case PaxosMessage.Accepted accepted -> new WireWriter().number(accepted.leaseMs());
            case PaxosMessage.HeartbeatAnswer answer -> new WireWriter().number(answer.leaseMs());
            case PaxosMessage.Heartbeat heartbeat -> new WireWriter().number(heartbeat.unsureMs());
            default -> new WireWriter();
        };
        byte[] whole = encode(message);
        return Arrays.copyOf(whole, whole.length - last.length());
    }

    private static PaxosMessage read(byte[] bytes) {
        return PaxosMessageCodec.read(new WireReader(bytes));
    }

    /** A change here breaks replicas one version apart. */
    @Test
    void theBytesAreThoseOfThePreviousRelease() {
        PaxosMessage accept = new PaxosMessage.Accept(NUMBER, 9, 4, Value.batch(List.of(new byte[] {7})), 3);
        assertArrayEquals(HexFormat.of().parseHex("06ac020209040401010107" + "03"), encode(accept));
        assertArrayEquals(
                HexFormat.of().parseHex("08ac02020a040705"), encode(new PaxosMessage.Heartbeat(NUMBER, 10, 4, 7, 5)));
    }

    /** Fails if a message changes when it is written and read again. */
    private static void readAndCompare(byte[] bytes) {
        PaxosMessage read = PaxosMessageCodec.read(new WireReader(bytes));
        assertEquals(read, PaxosMessageCodec.read(new WireReader(encode(read))));
    }

    private static byte[] encode(PaxosMessage message) {
        WireWriter out = new WireWriter();
        PaxosMessageCodec.write(message, out);
        return out.toBytes();
    }
}
