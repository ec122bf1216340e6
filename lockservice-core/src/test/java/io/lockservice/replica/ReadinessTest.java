package io.lockservice.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.settings.Setting;
import io.lockservice.settings.Settings;
import io.lockservice.sim.cluster.Cluster;
import io.lockservice.sim.cluster.Conditions;
import io.lockservice.sim.cluster.Host;
import io.lockservice.sim.cluster.Observer;
import io.lockservice.sim.cluster.ProductionReplica;
import io.lockservice.sim.cluster.Trace;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A replica through which no call works is not ready within five seconds, also with long leases. */
final class ReadinessTest {
    private final Cluster cluster = new Cluster(
            Conditions.calm(5).with(Settings.DEFAULT.with(Setting.PAXOS_LEASE_MS, 10_000)),
            1,
            ProductionReplica::new,
            new Observer() {},
            Trace.OFF);
    private int leader;
    private int follower;

    @BeforeEach
    void start() {
        cluster.hosts().forEach(Host::start);
        leader = cluster.awaitLeader();
        follower = leader % 5 + 1;
        cluster.run(1_000);
        assertEquals(List.of(), notReady());
    }

    private List<Integer> notReady() {
        return cluster.hosts().stream()
                .map(Host::id)
                .filter(id -> !cluster.status(id).ready())
                .toList();
    }

    @Test
    void aLeaderWithoutAMajorityAndItsLastFollower() {
        cluster.partition(leader, follower);
        cluster.run(5_000);
        assertEquals(List.of(1, 2, 3, 4, 5), notReady());
    }

    @Test
    void aNewProcessThatTheLeaderDoesNotHearIsNeverReady() {
        cluster.crash(follower);
        cluster.network().cut(follower, leader);
        cluster.restart(follower);
        for (int ms = 0; ms < 5_000; ms += 10) {
            cluster.run(10);
            assertEquals(List.of(follower), notReady());
        }
        assertTrue(cluster.status(follower).notReadyReason().contains("receives nothing from this replica"));
        cluster.heal();
        cluster.run(2_000);
        assertEquals(List.of(), notReady());
    }
}
