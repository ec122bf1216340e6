package io.lockservice.bootstrap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.log.CheckpointName;
import io.lockservice.log.Configuration;
import io.lockservice.log.Configurations;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class BootstrapTest {
    private static final List<Integer> IDS = List.of(1, 2, 3);
    private static final Configuration LISTED = Configurations.ofVoters(IDS).unfounded();
    private static final Configuration THIRD_OBSERVES =
            Configurations.ofVoters(IDS).with(LISTED.members().get(2).asObserver());
    private static final int HELLO_MS = 200;

    private final Map<Integer, Replica> replicas = new TreeMap<>();
    private final ArrayDeque<Sent> network = new ArrayDeque<>();
    private long nowNanos;

    private record Sent(int from, long incarnation, int to, BootstrapMessage message) {}

    /** One replica. Its disk syncs at once, unless a test delays it. */
    private final class Replica implements BootstrapHost {
        final int id;
        final long incarnation;
        final Bootstrap bootstrap;
        final List<int[]> met = new ArrayList<>();
        final ArrayDeque<Runnable> held = new ArrayDeque<>();
        Configuration configuration = LISTED;

        @Nullable
        Configuration written;

        boolean holdDisk;
        boolean blank = true;

        @Nullable
        CheckpointName begunWith;

        final List<BootstrapMessage.Here> here = new ArrayList<>();

        Replica(int id, long incarnation, Configuration listed) {
            this(id, incarnation, listed, null);
        }

        Replica(int id, long incarnation, Configuration listed, @Nullable RestoredBackup backup) {
            this.id = id;
            this.incarnation = incarnation;
            this.bootstrap = new Bootstrap(listed, id, incarnation, backup, this, HELLO_MS);
        }

        @Override
        public void send(int to, BootstrapMessage message) {
            network.add(new Sent(id, incarnation, to, message));
        }

        @Override
        public void persist(Configuration initialMembers, Runnable durable) {
            written = initialMembers;
            held.add(durable);
            if (!holdDisk) {
                release();
            }
        }

        void release() {
            while (!held.isEmpty()) {
                held.remove().run();
            }
        }

        @Override
        public boolean isBlank() {
            return blank && !configuration.isBootstrapped();
        }

        @Override
        public Configuration configuration() {
            return configuration;
        }

        @Override
        public boolean isMember() {
            return configuration.has(id, incarnation);
        }

        @Override
        public void bootstrapped(Configuration initialMembers) {
            configuration = initialMembers;
        }

        @Override
        public void begin(CheckpointName backup) {
            begunWith = backup;
            held.add(() -> configuration = LISTED.with(
                    LISTED.members().get(id - 1).asLearner(incarnation).asVoter()));
            if (!holdDisk) {
                release();
            }
        }

        @Override
        public void heardFrom(int replica, long data, BootstrapMessage.Here where) {
            here.add(where);
        }

        @Override
        public void met(int replica, long data) {
            met.add(new int[] {replica, (int) data});
        }
    }

    private Replica replica(int id) {
        return Objects.requireNonNull(replicas.get(id));
    }

    private Replica start(int id, long incarnation) {
        Replica replica = new Replica(id, incarnation, Configurations.ofVoters(IDS));
        replicas.put(id, replica);
        return replica;
    }

    private void run() {
        for (int turn = 0; turn < 5; turn++) {
            nowNanos += HELLO_MS * 1_000_000L;
            replicas.values().forEach(each -> each.bootstrap.tick(nowNanos));
            deliver();
        }
    }

    private void deliver() {
        while (!network.isEmpty()) {
            Sent next = network.remove();
            Replica to = replicas.get(next.to);
            if (to != null) {
                to.bootstrap.received(next.from, next.incarnation, next.message);
            }
        }
    }

    @Test
    void theFirstListedReplicaFoundsTheCellOnceAllAreRunning() {
        foundCell();
    }

    private void foundCell() {
        start(1, 11);
        start(2, 22);
        run();
        assertTrue(replicas.values().stream().noneMatch(each -> each.configuration.isBootstrapped()));
        assertWaits(1, "[3]");
        assertWaits(2, "[3]");
        start(3, 33);
        run();
        for (Replica each : replicas.values()) {
            assertEquals(IDS, each.configuration.voters());
            assertTrue(each.configuration.has(1, 11) && each.configuration.has(2, 22) && each.configuration.has(3, 33));
            assertEquals(each.configuration, each.written, "it knows what its disk knows");
            assertNull(each.bootstrap.obstacle());
        }
    }

    private void assertWaits(int id, String awaited) {
        String said = String.valueOf(replica(id).bootstrap.obstacle());
        assertTrue(said.contains("waiting for " + awaited), said);
        assertNull(replica(id).written);
    }

    private void startWithObserver(int id) {
        replicas.put(id, new Replica(id, 11L * id, THIRD_OBSERVES));
    }

    @Test
    void emptyVotersWaitForASilentObserverHoweverLong() {
        startWithObserver(1);
        startWithObserver(2);
        run();
        nowNanos += Duration.ofDays(365).toNanos();
        run();
        assertWaits(1, "[3]");
        assertWaits(2, "[3]");
        startWithObserver(3);
        run();
        assertEquals(List.of(1, 2), replica(2).configuration.voters());
    }

    @Test
    void anObserverWithABackupIsNotEmpty() {
        startWithObserver(1);
        startWithObserver(2);
        run();
        replica(1).bootstrap.received(3, 33, new BootstrapMessage.Restored(11, 5, 7));
        assertWaits(1, "[3]");
    }

    @Test
    void aRestoreWaitsForNoObserver() {
        replicas.put(2, new Replica(2, 22, THIRD_OBSERVES, new RestoredBackup(new CheckpointName(7, 1, 1), 5)));
        run();
        assertWaits(2, "[1]");
        startWithObserver(1);
        run();
        assertEquals(List.of(2), begun());
    }

    @Test
    void anOldReplyDoesNotCount() {
        start(1, 11);
        start(2, 22);
        run();
        replica(2).blank = false;
        nowNanos += Duration.ofSeconds(4).toNanos();
        start(3, 33);
        run();
        assertWaits(1, "[2]");
    }

    @Test
    void theFoundersListIsSentOnlyOnceItIsDurable() {
        Replica founder = start(1, 11);
        founder.holdDisk = true;
        start(2, 22);
        start(3, 33);
        run();
        assertTrue(replicas.values().stream().noneMatch(each -> each.configuration.isBootstrapped()));
        founder.release();
        deliver();
        assertTrue(replicas.values().stream().allMatch(each -> each.configuration.isBootstrapped()));
    }

    @Test
    void aFounderThatLostItsDataFoundsNoSecondCell() {
        foundCell();
        Replica wiped = start(1, 12);
        Replica other = start(2, 23);
        run();
        assertFalse(wiped.configuration.isBootstrapped(), "the third knows the cell");
        assertFalse(other.configuration.isBootstrapped());
        assertTrue(replica(3).met.stream().anyMatch(met -> met[0] == 1 && met[1] == 12), "and may take it in");
    }

    @Test
    void answersToAnEarlierProcessAreIgnored() {
        Replica founder = start(1, 12);
        founder.bootstrap.received(2, 22, new BootstrapMessage.Blank(11));
        founder.bootstrap.received(3, 33, new BootstrapMessage.Blank(11));
        assertNull(founder.written);
        founder.bootstrap.received(2, 22, new BootstrapMessage.Blank(12));
        founder.bootstrap.received(3, 33, new BootstrapMessage.Blank(12));
        assertTrue(founder.configuration.isBootstrapped());
    }

    @Test
    void noCellIsFoundedWithAReplicaThatHasVoted() {
        start(1, 11);
        start(2, 22);
        start(3, 33).blank = false;
        run();
        assertFalse(replica(1).configuration.isBootstrapped());
    }

    @Test
    void aFoundersListForOtherDataOrOtherMembersIsNotTaken() {
        Replica second = start(2, 22);
        second.bootstrap.received(
                1, 11, new BootstrapMessage.Bootstrapped(bootstrapped(Map.of(1, 11L, 2, 21L, 3, 33L))));
        second.bootstrap.received(1, 11, new BootstrapMessage.Bootstrapped(bootstrapped(Map.of(1, 11L, 2, 22L))));
        assertFalse(second.configuration.isBootstrapped());
        second.bootstrap.received(
                1, 11, new BootstrapMessage.Bootstrapped(bootstrapped(Map.of(1, 11L, 2, 22L, 3, 33L))));
        assertTrue(second.configuration.isBootstrapped());
    }

    @Test
    void aReplicaAloneFoundsItsCellAtOnce() {
        Replica alone = new Replica(4, 44, Configurations.ofVoters(List.of(4)));
        alone.bootstrap.tick(0);
        assertTrue(alone.configuration.isVoter(4, 44));
    }

    @Test
    void aJoiningReplicaFoundsNoCell() {
        Configuration joins = LISTED.with(LISTED.members().get(2).asVoter());
        Replica joining = new Replica(1, 11, joins);
        joining.bootstrap.received(2, 22, new BootstrapMessage.Blank(11));
        joining.bootstrap.received(3, 33, new BootstrapMessage.Blank(11));
        joining.bootstrap.tick(0);
        assertFalse(joining.configuration.isBootstrapped());
    }

    /** The founder needs an answer from all other replicas that they are new. That they have no data is not enough. */
    @Test
    void noCellIsFoundedWithAMemberOfAnEarlierCell() {
        start(1, 11);
        start(2, 22);
        replicas.put(3, new Replica(3, 33, LISTED));
        run();
        assertFalse(replica(1).configuration.isBootstrapped());
        replicas.put(1, new Replica(1, 12, LISTED));
        start(3, 34);
        run();
        assertTrue(replicas.values().stream().noneMatch(each -> each.configuration.isBootstrapped()));
    }

    private Replica restored(int id, long incarnation, long revision, long slot) {
        RestoredBackup backup = new RestoredBackup(new CheckpointName(slot, 1, 1), revision);
        Replica replica = new Replica(id, incarnation, Configurations.ofVoters(IDS), backup);
        replicas.put(id, replica);
        return replica;
    }

    private List<Integer> begun() {
        return replicas.values().stream()
                .filter(each -> each.begunWith != null)
                .map(each -> each.id)
                .toList();
    }

    @Test
    void theNewestBackupIsUsedAndOfEqualOnesTheLastThatWasRestored() {
        restored(1, 11, 500, 7);
        restored(2, 22, 500, 8);
        run();
        assertEquals(List.of(), begun(), "the third may have a newer one");
        assertTrue(String.valueOf(replica(2).bootstrap.obstacle()).contains("waiting for [3]"));
        restored(3, 33, 499, 9);
        run();
        assertEquals(List.of(2), begun());
        assertFalse(replica(1).configuration.isBootstrapped()
                || replica(3).configuration.isBootstrapped());
        assertTrue(replica(2).met.stream().anyMatch(met -> met[0] == 1), "it may take the others in");
    }

    @Test
    void emptyReplicasFoundNoCellIfOneWasRestoredFromABackup() {
        start(1, 11);
        start(2, 22);
        run();
        restored(3, 33, 5, 7);
        run();
        assertEquals(List.of(3), begun());
        assertNull(replica(1).written);
    }

    /** Replica 1 has an answer of replica 3 from before the restore. */
    @Test
    void answersFromBeforeARestoreDoNotCount() {
        start(1, 11);
        start(3, 33);
        run();
        restored(3, 34, 5, 7);
        run();
        start(2, 22);
        run();
        assertEquals(List.of(3), begun());
        assertNull(replica(1).written);
    }

    @Test
    void aBackupThatCannotBeReadIsTriedAgain() {
        Replica replica = new Replica(
                4, 44, Configurations.ofVoters(List.of(4)), new RestoredBackup(new CheckpointName(7, 1, 1), 5));
        replica.holdDisk = true;
        replica.bootstrap.tick(0);
        replica.begunWith = null;
        replica.bootstrap.tick(HELLO_MS * 1_000_000L);
        assertNull(replica.begunWith, "it is being read");
        replica.bootstrap.notTakenOver();
        replica.bootstrap.tick(2 * HELLO_MS * 1_000_000L);
        assertNotNull(replica.begunWith);
    }

    @Test
    void everyReplicaReportsItsAddressFromItsOwnConfiguration() {
        start(1, 11);
        start(2, 22);
        run();
        assertTrue(replica(1).here.contains(new BootstrapMessage.Here("replica2", 7402, 7302)));
        assertTrue(replica(1).here.contains(new BootstrapMessage.Here("replica1", 7401, 7301)), "it may lead");
    }

    private static Configuration bootstrapped(Map<Integer, Long> incarnations) {
        return new Configuration(LISTED.members().stream()
                .filter(each -> incarnations.containsKey(each.id()))
                .map(each ->
                        each.asLearner(incarnations.getOrDefault(each.id(), 0L)).asVoter())
                .toList());
    }
}
