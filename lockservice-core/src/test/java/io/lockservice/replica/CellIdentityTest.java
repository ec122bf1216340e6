package io.lockservice.replica;

import static io.lockservice.replica.CellIdentity.Verdict.ADMIT;
import static io.lockservice.replica.CellIdentity.Verdict.IGNORE;
import static io.lockservice.replica.CellIdentity.Verdict.REFUSE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.bootstrap.BootstrapMessage;
import io.lockservice.log.ProposalNumber;
import io.lockservice.paxos.PaxosMessage;
import io.lockservice.sim.cluster.Cluster;
import io.lockservice.sim.cluster.ProductionReplica;
import io.lockservice.wire.Version;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Replica 2 judges a sender with unknown data. */
final class CellIdentityTest {
    private static final CellId OTHER = new CellId(-77);
    private static final Message HELLO = new Message.Bootstrapping(new BootstrapMessage.Hello());
    private static final Message HERE = new Message.Bootstrapping(new BootstrapMessage.Here("staging", 1, 2));
    private static final Message PROBE = new Message.Consensus(new PaxosMessage.Probe(1, 1));
    private static final Message HEARTBEAT =
            new Message.Consensus(new PaxosMessage.Heartbeat(new ProposalNumber(99, 1), 1, 1, 0, 0));
    private static final long SETTLE_MS = 2 * CellIdentity.SILENCE_MS;

    private final Cluster cluster = Cluster.calm(3);

    private void run(int version, int... replicas) {
        for (int replica : replicas) {
            cluster.host(replica).install(version);
        }
        for (int replica : replicas) {
            cluster.restart(replica);
        }
        cluster.run(SETTLE_MS);
    }

    private CellId id(int replica) {
        return cluster.up(replica).cellId();
    }

    private CellIdentity.Verdict judge(int replica, CellId id, Message message) {
        return ((ProductionReplica) cluster.up(2))
                .replica()
                .identity()
                .judge(new CellIdentity.Sender(replica, 4711, id), List.of(message));
    }

    @Test
    void onlyTheOwnIdIsAdmittedEvenIfAllOtherMembersAreGone() {
        cluster.run(SETTLE_MS);
        CellId own = id(1);
        cluster.crash(1);
        cluster.crash(3);
        run(Version.CURRENT, 2);

        for (Message message : List.of(HERE, PROBE, HEARTBEAT)) {
            assertEquals(REFUSE, judge(1, OTHER, message));
            assertEquals(REFUSE, judge(1, CellId.NONE, message));
            assertEquals(ADMIT, judge(1, own, message));
        }
        assertEquals(REFUSE, judge(1, CellId.RESTORED, HELLO));
        assertEquals(own, id(2));
    }

    @Test
    void anEmptyReplicaTakesOnlyThePlaceOfASilentMember() {
        cluster.run(SETTLE_MS);
        assertEquals(REFUSE, judge(1, CellId.NONE, HELLO));

        cluster.crash(1);
        cluster.run(SETTLE_MS);
        assertEquals(ADMIT, judge(1, CellId.NONE, HELLO));
        assertEquals(ADMIT, judge(1, CellId.NONE, HERE));
    }

    @Test
    void anEmptyReplicaThatHasRunBesideAMemberDoesNotReplaceItLater() {
        cluster.run(SETTLE_MS);
        assertEquals(REFUSE, judge(1, CellId.NONE, HELLO));
        cluster.run(SETTLE_MS);

        cluster.crash(1);
        cluster.run(SETTLE_MS);
        assertEquals(REFUSE, judge(1, CellId.NONE, HELLO));
    }

    @Test
    void aStallOfTheJudgeIsNoSilenceOfAMember() {
        cluster.run(SETTLE_MS);
        cluster.partition(2);
        cluster.host(2).stop();
        cluster.run(SETTLE_MS);
        cluster.host(2).resume();
        cluster.run(10);

        assertEquals(REFUSE, judge(1, CellId.NONE, HELLO));
    }

    @Test
    void anEmptyReplicaTakesTheIdFromItsLeaderAndNotFromAnAddress() {
        cluster.run(SETTLE_MS);
        cluster.host(2).wipe();
        cluster.restart(2);

        assertEquals(IGNORE, judge(1, OTHER, HERE));
        cluster.run(SETTLE_MS);
        assertEquals(id(1), id(2));
    }

    @Test
    void aRemovedReplicaWithoutAnIdMayOnlyAsk() {
        cluster.run(SETTLE_MS);

        assertEquals(ADMIT, judge(4, CellId.NONE, PROBE));
        assertEquals(REFUSE, judge(4, CellId.NONE, HERE));
        assertEquals(REFUSE, judge(4, CellId.NONE, HEARTBEAT));
    }

    @Test
    void aCellWithOldDataGetsItsIdFromTheFirstUpgradedMajority() {
        run(8, 1, 2, 3);
        assertEquals(CellId.NONE, id(2));

        run(Version.CURRENT, 1, 2);
        CellId made = id(1);
        assertTrue(made.isKnown());
        assertEquals(REFUSE, judge(1, CellId.NONE, HEARTBEAT));

        run(Version.CURRENT, 3);
        assertEquals(List.of(made, made, made), List.of(id(1), id(2), id(3)));
    }
}
