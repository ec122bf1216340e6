package io.lockservice.server.bus;

import static io.lockservice.server.bus.Buses.line;
import static io.lockservice.server.bus.Buses.message;
import static io.lockservice.server.bus.Buses.peer;
import static io.lockservice.server.bus.Buses.send;
import static io.lockservice.server.bus.Buses.untilOn;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.server.LogLines;
import io.lockservice.server.config.CellConfig;
import io.lockservice.server.config.CellConfig.Tls;
import io.lockservice.server.config.ConfigException;
import io.lockservice.server.tls.TestAuthority;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
@ParameterizedClass
@ValueSource(strings = {"jdk", "boringssl"})
@Tag("long")
class MutualTlsTest {
    @TempDir
    static Path directory = Path.of("");

    private static final TestAuthority AUTHORITY = new TestAuthority("members");
    private static final TestAuthority ROGUES = new TestAuthority("rogues");
    private static Tls members = new Tls(directory, directory, directory, false);

    private final CellConfig plain = CellConfig.of(Buses.CELL, Buses.members(3));
    private final String engine;
    private final Buses cell;

    MutualTlsTest(String engine) {
        this.engine = engine;
        this.cell = new Buses(withTls(members));
    }

    private CellConfig withTls(Tls files) {
        return plain.withTls(TestAuthority.withEngine(files, engine));
    }

    @BeforeAll
    static void makeCertificates() throws IOException {
        members = AUTHORITY.replicas(directory, false, 1, 2, 3);
    }

    @AfterEach
    void close() {
        cell.close();
    }

    @Test
    void membersExchangeWhateverTheirEngines() {
        ReplicaBus one = cell.open(1, 1);
        ReplicaBus three = cell.open(plain.withTls(members), 3, 1);
        send(three, 1, 7);
        send(one, 3, 8);
        untilOn(one, bus -> {}, () -> cell.received(1).contains(line(3, 7)));
        untilOn(three, bus -> {}, () -> cell.received(3).contains(line(1, 8)));
    }

    /** The stranger trusts the members' authority too, so it accepts their certificates. */
    @Test
    void aCertificateOfAnotherAuthorityIsRefused(@TempDir Path own) throws IOException {
        Tls rogue = ROGUES.replicas(own, false, 3);
        Path both = Files.writeString(
                own.resolve("both.pem"), Files.readString(rogue.authority()) + Files.readString(members.authority()));
        refused(withTls(new Tls(rogue.certificate(), rogue.key(), both, false)));
    }

    @Test
    void aReplicaOfAnotherAuthorityIsRefused(@TempDir Path own) throws IOException {
        refused(withTls(ROGUES.replicas(own, false, 3)));
    }

    /** The client's authority is that of the replicas. */
    @Test
    void withHttpsACertificateOfAClientIsRefused(@TempDir Path own) throws IOException {
        Tls https = AUTHORITY.replicas(directory, true, 1, 2, 3);
        AUTHORITY.sign("operator").write(own, "operator");
        refused(
                withTls(https),
                withTls(new Tls(own.resolve("operator.pem"), own.resolve("operator.key"), https.authority(), false)));
    }

    /** Replica 3 has the certificate of replica 4. */
    @Test
    void withHttpsAReplicaWithTheCertificateOfAnotherIsRefused(@TempDir Path own) throws IOException {
        CellConfig https = withTls(AUTHORITY.replicas(directory, true, 1, 2, 3));
        Tls another = AUTHORITY.replicas(own, false, 4);
        CellConfig seenByTheOther =
                withTls(new Tls(another.of(4).certificate(), another.of(4).key(), another.authority(), false));
        ReplicaBus one = cell.open(https, 1, 1);
        ReplicaBus other = cell.open(seenByTheOther, 3, 1);
        send(other, 1, 5);
        untilOn(one, bus -> {}, () -> one.status().fromNonMembers() > 0);
        untilOn(
                one,
                bus -> {
                    bus.send(3, message(6));
                    bus.flush();
                },
                () -> peer(one, 3).failedEnvelopes() >= 3);
        assertEquals(List.of(), cell.received(1));
        assertEquals(List.of(), cell.received(3));
    }

    /** Replica 3 does not know yet that its certificate was withdrawn. */
    @Test
    void aWithdrawnReplicaIsCutOffUntilItHasANewKey(@TempDir Path own) throws IOException {
        Path list = Files.writeString(own.resolve("list"), "# nobody");
        Tls third = AUTHORITY.replicas(own, false, 3);
        ReplicaBus one = cell.open(
                withTls(new Tls(members.certificate(), members.key(), members.authority(), false, list)), 1, 1);
        ReplicaBus three = cell.open(withTls(third), 3, 1);
        exchange(
                one,
                three,
                1,
                () -> cell.received(1).contains(line(3, 1)) && cell.received(3).contains(line(1, 1)));

        Files.write(list, Files.readAllBytes(third.of(3).certificate()));
        try (LogLines log = new LogLines(TlsFailures.class.getName())) {
            Objects.requireNonNull(one.tls()).reload();
            untilOn(
                    one,
                    bus -> {},
                    () -> !log.containing("the certificate of 'replica-3' was revoked")
                            .isEmpty());
        }
        long failed = peer(one, 3).failedEnvelopes();
        exchange(one, three, 2, () -> peer(one, 3).failedEnvelopes() >= failed + 10);
        assertFalse(cell.received(1).contains(line(3, 2)) || cell.received(3).contains(line(1, 2)));

        AUTHORITY.replicas(own, false, 3);
        Objects.requireNonNull(three.tls()).reload();
        exchange(
                one,
                three,
                3,
                () -> cell.received(1).contains(line(3, 3)) && cell.received(3).contains(line(1, 3)));
    }

    private static void exchange(ReplicaBus one, ReplicaBus three, long number, BooleanSupplier done) {
        untilOn(
                one,
                bus -> {
                    bus.send(3, message(number));
                    bus.flush();
                    three.context().runOnContext(step -> {
                        three.send(1, message(number));
                        three.flush();
                    });
                },
                done);
    }

    @Test
    void aReplicaWithoutCertificatesIsRefused() {
        refused(plain);
    }

    /** The first bytes would be a length of 1.3 GB. */
    @Test
    void aFrameThatNoReplicaSendsEndsTheConnection() throws Exception {
        cell.open(1, 1);
        int port = cell.config().member(1).orElseThrow().bus();
        SSLContext member = AUTHORITY.trustedBy(AUTHORITY.sign("replica-2"));
        try (LogLines log = new LogLines(FrameLimit.class.getName());
                Socket socket = member.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), port)) {
            socket.getOutputStream().write("POST".getBytes(StandardCharsets.US_ASCII));
            assertEquals(-1, socket.getInputStream().read());
            assertEquals(
                    1, log.containing("what it sends is not from a replica").size());
        }
    }

    @Test
    void reportsAnInvalidKeyInOneLine() throws IOException {
        Path broken = Files.writeString(directory.resolve("broken.pem"), "not a key");
        CellConfig config = withTls(new Tls(members.certificate(), broken, members.authority(), false));
        String message = String.valueOf(assertThrows(
                        ConfigException.class, () -> ReplicaBus.open(config, 1, new Incarnation(1, 7)))
                .getMessage());
        assertTrue(message.contains("tls"), message);
        assertEquals(1, message.lines().count());
    }

    /** Replica 3 is the stranger. Both sides retry, while the members exchange messages. */
    private void refused(CellConfig seenByTheStranger) {
        refused(cell.config(), seenByTheStranger);
    }

    private void refused(CellConfig seenByTheMembers, CellConfig seenByTheStranger) {
        ReplicaBus one = cell.open(seenByTheMembers, 1, 1);
        ReplicaBus two = cell.open(seenByTheMembers, 2, 1);
        ReplicaBus stranger = cell.open(seenByTheStranger, 3, 1);
        long[] rounds = new long[1];
        untilOn(
                stranger,
                bus -> {
                    bus.send(1, message(++rounds[0]));
                    bus.flush();
                },
                () -> attempts(stranger, 1) >= 3);
        untilOn(
                one,
                bus -> {
                    bus.send(3, message(1));
                    bus.flush();
                },
                () -> attempts(one, 3) >= 3);
        send(two, 1, 50);
        untilOn(one, bus -> {}, () -> !cell.received(1).isEmpty());
        assertEquals(List.of(line(2, 50)), cell.received(1));
        assertEquals(List.of(), cell.received(3));
    }

    /** The number of envelopes that were written or failed. */
    private static long attempts(ReplicaBus bus, int to) {
        PeerStatus status = peer(bus, to);
        return status.pendingBytes() == 0 ? status.sentEnvelopes() : 0;
    }
}
