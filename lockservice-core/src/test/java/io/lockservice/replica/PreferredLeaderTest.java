package io.lockservice.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Request;
import io.lockservice.settings.Settings;
import io.lockservice.sim.cluster.Cluster;
import io.lockservice.sim.cluster.Conditions;
import io.lockservice.sim.cluster.Observer;
import io.lockservice.sim.cluster.ProductionReplica;
import io.lockservice.sim.cluster.Trace;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The replica with the highest priority leads, if it is fit and stays so. */
@Tag("long")
final class PreferredLeaderTest {
    private static final long STEADY_MS = 30_000;

    private final Cluster cluster = new Cluster(
            Conditions.calm(5).with(Settings.DEFAULT), 1, ProductionReplica::new, new Observer() {}, Trace.OFF);

    /** Starts the replicas with these priorities, and lets the first one lead. */
    private void start(int... priorities) {
        for (int id = 1; id <= priorities.length; id++) {
            cluster.host(id).prefer(priorities[id - 1]);
            cluster.restart(id);
        }
        cluster.awaitLeader();
        cluster.run(2_000);
        cluster.ask(1, ClientCall.of(new Request.MoveLeader(1)));
        cluster.run(1_000);
        assertEquals(1, cluster.leader());
    }

    private long epoch() {
        return cluster.status(cluster.awaitLeader()).epoch();
    }

    @Test
    void theHighestPriorityLeadsAfterHalfAMinuteAndStays() {
        start(0, 1, 0, 2, 2);
        long before = epoch();
        cluster.run(STEADY_MS - 5_000);
        assertEquals(1, cluster.leader());
        cluster.run(7_000);
        assertTrue(cluster.leader() >= 4, "replica " + cluster.leader() + " leads");
        cluster.run(3 * STEADY_MS);
        assertEquals(before + 1, epoch());
    }

    @Test
    void aLeaderThatStopsHandsOverToTheHighestPriority() {
        start(2, 0, 0, 0, 1);
        cluster.resign(1);
        cluster.run(500);
        assertEquals(5, cluster.leader());
    }

    @ParameterizedTest
    @ValueSource(strings = {"low disk", "stalled disk", "deaf to a follower", "unheard by a follower"})
    void aReplicaWithAFaultIsPassedOver(String fault) {
        start(0, 1, 0, 0, 2);
        switch (fault) {
            case "low disk" -> cluster.host(5).disk().fill(1_000);
            case "stalled disk" -> {
                cluster.host(5).disk().speed(Long.MAX_VALUE / 4);
                cluster.ask(1, ClientCall.of(new Request.OpenSession("s", "", 1_000, Map.of(), false)));
            }
            case "deaf to a follower" -> cluster.network().cut(3, 5);
            default -> cluster.network().cut(5, 3);
        }
        cluster.run(2 * STEADY_MS + 5_000);
        assertEquals(2, cluster.leader());
    }

    @Test
    void aReplicaThatKeepsFailingGetsFewChances() {
        start(0, 0, 0, 0, 1);
        int terms = 0;
        for (int round = 0; round < 8; round++) {
            cluster.run(STEADY_MS + 10_000);
            terms += cluster.leader() == 5 ? 1 : 0;
            cluster.crash(5);
            cluster.run(3_000);
            cluster.restart(5);
        }
        assertTrue(
                terms >= 1 && terms <= 4, "each other replica tries it at most once, but it led " + terms + " times");
        assertNotEquals(5, cluster.leader());
        cluster.run(2 * STEADY_MS + 5_000);
        assertEquals(5, cluster.leader());
    }
}
