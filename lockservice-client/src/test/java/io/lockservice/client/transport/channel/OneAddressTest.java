package io.lockservice.client.transport.channel;

import static io.lockservice.client.ClientFixture.A;
import static io.lockservice.client.ClientFixture.B;
import static io.lockservice.client.transport.channel.VirtualProxy.UNREACHABLE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.client.ClientFixture;
import io.lockservice.client.ClientOptions;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Operation;
import io.lockservice.client.Session;
import io.lockservice.client.cli.program.Margins;
import io.lockservice.client.engine.Failover;
import io.lockservice.client.transport.Response;
import io.lockservice.client.virtual.ReplicaMode;
import io.lockservice.client.virtual.VirtualTime;
import io.vertx.core.Future;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A client with real channels has one address, behind which some replicas fail. On virtual time. */
final class OneAddressTest {
    private static final Operation READ = Operation.get("/v1/nodes/ls/local");

    private final ClientFixture fixture = new ClientFixture();
    private final VirtualProxy proxy = new VirtualProxy(fixture);

    private LockServiceClient client(String... turns) {
        proxy.turns.addAll(List.of(turns));
        // A call that does not use a channel gets no answer.
        fixture.network.replica("http://proxy:1", ReplicaMode.SILENT);
        VirtualTime.Machine machine = fixture.time.machine();
        return ClientFixture.client(
                machine,
                new ChannelTransport(
                        FakeWire.loop(machine), new ChannelSettings(1_000, 3_000, 1_024, null), proxy, fixture.network),
                ClientOptions.of("http://proxy:1").followLeader(false),
                new Failover.Chance(new Random(1), "client."));
    }

    @ParameterizedTest
    @ValueSource(strings = {"SILENT", "LEADERLESS"})
    void aHolderGetsPastThreeMoreBadConnectionsAndEndsWithOne(ReplicaMode trouble) {
        Session session = fixture.session(client(A, UNREACHABLE, A, UNREACHABLE, B));
        fixture.network.replica(A, trouble);
        for (int ms = 0; ms < 20_000; ms += 50) {
            fixture.time.advanceMs(50);
            assertThat(session.remainingMs()).isGreaterThan(Margins.of(12_000).termMs());
        }
        assertEquals(5, proxy.dialled);
        assertEquals(1, proxy.open);
    }

    @ParameterizedTest
    @CsvSource({A + ", SILENT", A + ", LEADERLESS", UNREACHABLE + ", UP"})
    void manyCallsMoveWithinASecondOnOneFurtherConnection(String first, ReplicaMode trouble) {
        LockServiceClient client = client(first, B);
        fixture.network.replica(first, trouble);
        List<Future<Response>> reads =
                Stream.generate(() -> client.execute(READ)).limit(300).toList();
        fixture.time.advanceMs(1_000);
        assertThat(reads).allMatch(Future::succeeded);
        fixture.time.advanceMs(10_000);
        assertEquals(2, proxy.dialled);
        assertEquals(1, proxy.open);
    }

    @Test
    void anAnswerOnTheFormerChannelEndsTheOpeningAndTakesItsCalls() {
        LockServiceClient client = client(A);
        fixture.now(client.execute(READ));
        proxy.openingMs = 900;
        fixture.network.latencyMs(700);
        client.execute(READ);
        fixture.time.advanceMs(650);
        fixture.network.latencyMs(1);
        fixture.now(client.execute(READ));
        fixture.time.advanceMs(1_000);
        assertEquals(2, proxy.dialled);
        assertEquals(1, proxy.open);
    }

    @Test
    void aLateHandshakeStillServes() {
        proxy.openingMs = 2_500;
        Future<Response> read = client(A).execute(READ);
        fixture.time.advanceMs(2_600);
        assertTrue(read.succeeded());
        fixture.time.advanceMs(3_000);
        assertThat(proxy.dialled).isLessThanOrEqualTo(4);
        assertEquals(1, proxy.open);
    }

    @Test
    void openingsBecomeRareInALongOutage() {
        LockServiceClient client = client(A);
        fixture.network.all(ReplicaMode.LEADERLESS);
        for (int i = 0; i < 20; i++) {
            client.execute(READ.withinMs(60_000));
        }
        fixture.time.advanceMs(59_000);
        assertThat(proxy.dialled).isBetween(10, 22);
        assertThat(proxy.open).isLessThanOrEqualTo(2);
    }
}
