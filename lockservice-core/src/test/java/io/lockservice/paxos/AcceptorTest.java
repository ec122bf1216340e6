package io.lockservice.paxos;

import static io.lockservice.settings.Setting.PAXOS_LEASE_MS;
import static io.lockservice.settings.Setting.PAXOS_PIPELINE_SLOTS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.log.LogEntry;
import io.lockservice.log.LogRecord;
import io.lockservice.log.LogWindow;
import io.lockservice.log.ProposalNumber;
import io.lockservice.log.Value;
import io.lockservice.settings.Settings;
import java.util.List;
import org.junit.jupiter.api.Test;

class AcceptorTest {
    private static final long LEASE = Settings.DEFAULT.get(PAXOS_LEASE_MS) * 1_000_000;
    private static final ProposalNumber OF_1 = new ProposalNumber(5, 1);
    private static final ProposalNumber OF_2 = new ProposalNumber(6, 2);

    private final RecordingHost host = new RecordingHost();
    private final LogWindow log = new LogWindow(1 << 20);
    private final Acceptor acceptor = new Acceptor(3, Settings.DEFAULT, host, log);

    AcceptorTest() {
        host.holdJournal = true;
    }

    @Test
    void aLeasePreventsPromisesToOthersUntilItHasExpired() {
        heartbeat(OF_1, 0);
        acceptor.prepare(2, new PaxosMessage.Prepare(OF_2, 1), LEASE - 1);
        assertInstanceOf(PaxosMessage.Rejected.class, last());
        assertEquals(OF_1, acceptor.promised());
        acceptor.prepare(2, new PaxosMessage.Prepare(OF_2, 1), LEASE);
        host.sync();
        assertInstanceOf(PaxosMessage.Promise.class, last());
    }

    @Test
    void everyHeartbeatAndEveryAcceptRenewsTheLease() {
        heartbeat(OF_1, 0);
        heartbeat(OF_1, LEASE / 2);
        assertFalse(acceptor.mayPromiseTo(2, LEASE));
        accept(OF_1, 1, LEASE);
        assertFalse(acceptor.mayPromiseTo(2, 2 * LEASE - 1));
        assertTrue(acceptor.mayPromiseTo(2, 2 * LEASE));
    }

    @Test
    void aRunningLeasePassesOnlyToALeaderThatKnowsAllEarlierSlots() {
        heartbeat(OF_1, 0);
        accept(OF_2, 7, 1);
        assertFalse(acceptor.heartbeat(2, new PaxosMessage.Heartbeat(OF_2, 1, 6, 7, 0), 1));
        assertEquals(OF_1, acceptor.promised());
        assertTrue(acceptor.heartbeat(2, new PaxosMessage.Heartbeat(OF_2, 2, 7, 7, 0), 2));
        assertEquals(OF_2, acceptor.promised());
    }

    @Test
    void theLeaderItselfMayHaveANewNumber() {
        heartbeat(OF_1, 0);
        acceptor.prepare(1, new PaxosMessage.Prepare(OF_1.next(1), 1), 1);
        assertEquals(OF_1.next(1), acceptor.promised());
    }

    @Test
    void aLeaderCanEndItsOwnLeaseButNotThatOfALaterLeader() {
        heartbeat(OF_2, 0);
        acceptor.endLease(OF_1);
        assertFalse(acceptor.mayPromiseTo(1, 1));
        acceptor.endLease(OF_2);
        assertTrue(acceptor.mayPromiseTo(1, 1));
    }

    @Test
    void afterARestartItPromisesNobodyElseForALease() {
        acceptor.recoverPromise(OF_1);
        acceptor.finishRecovery(1_000, 0);
        assertFalse(acceptor.mayPromiseTo(2, LEASE - 1));
        assertFalse(acceptor.mayPromiseTo(3, LEASE - 1));
        assertTrue(acceptor.mayPromiseTo(1, 0));
        assertTrue(acceptor.mayPromiseTo(2, LEASE));
    }

    @Test
    void anAcceptorThatNeverPromisedMayPromiseAtOnce() {
        acceptor.finishRecovery(1_000, 0);
        assertTrue(acceptor.mayPromiseTo(2, 0));
    }

    @Test
    void aLeaseIsGrantedOnlyOnceThePromiseIsDurable() {
        acceptor.heartbeat(1, new PaxosMessage.Heartbeat(OF_1, 1, 0, 0, 0), 0);
        acceptor.heartbeat(1, new PaxosMessage.Heartbeat(OF_1, 2, 0, 0, 0), 0);
        assertEquals(List.of(), host.sent);
        host.sync();
        assertEquals(2, host.sent.size());
        acceptor.heartbeat(1, new PaxosMessage.Heartbeat(OF_1, 3, 0, 0, 0), 0);
        assertEquals(3, host.sent.size());
    }

    @Test
    void aRepeatedAcceptIsWrittenOnceAndAnsweredTwice() {
        accept(OF_1, 1, 0);
        accept(OF_1, 1, 0);
        assertEquals(List.of(), host.sent);
        assertEquals(
                1,
                host.journal.stream()
                        .filter(LogRecord.Accepted.class::isInstance)
                        .count());
        host.sync();
        assertEquals(2, host.sent.size());
    }

    @Test
    void slotsFarAboveTheChosenPrefixDoNotFillTheMemory() {
        byte[] large = new byte[1 << 16];
        for (long slot = 200; slot < 1_000; slot++) {
            accept(new LogEntry(slot, OF_1, Value.ofBytes(large)));
        }
        assertTrue(log.aheadBytes() <= log.boundBytes() + large.length, log.aheadBytes() + " bytes");
        for (long slot = 1; slot <= Settings.DEFAULT.getInt(PAXOS_PIPELINE_SLOTS); slot++) {
            host.sent.clear();
            accept(new LogEntry(slot, OF_1, Value.ofBytes(large)));
            host.sync();
            assertEquals(
                    slot, assertInstanceOf(PaxosMessage.Accepted.class, last()).slot());
        }
    }

    private PaxosMessage last() {
        return host.sent.get(host.sent.size() - 1);
    }

    private void heartbeat(ProposalNumber number, long nowNanos) {
        acceptor.heartbeat(number.replicaId(), new PaxosMessage.Heartbeat(number, 1, 0, 0, 0), nowNanos);
        host.sync();
    }

    private void accept(ProposalNumber number, long slot, long nowNanos) {
        acceptor.accept(number.replicaId(), new PaxosMessage.Accept(number, 1, slot, Value.NO_OP, 0), nowNanos);
    }

    private void accept(LogEntry entry) {
        acceptor.accept(
                entry.number().replicaId(),
                new PaxosMessage.Accept(entry.number(), 1, entry.slot(), entry.value(), 0),
                0);
    }
}
