package io.lockservice.paxos;

import static io.lockservice.settings.Setting.PAXOS_LEASE_MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.log.Configurations;
import io.lockservice.settings.Settings;
import java.util.List;
import org.junit.jupiter.api.Test;

class RoundsTest {
    /** An origin close to the overflow of the monotonic clock. */
    private static final long START = Math.subtractExact(Long.MAX_VALUE, 50);

    private final Rounds rounds =
            new Rounds(new Membership(1, 1, Configurations.ofVoters(List.of(1, 2, 3))), 1, Settings.DEFAULT, START);

    @Test
    void withoutAnswersNothingIsConfirmed() {
        rounds.at(START + 10);
        assertTrue(rounds.confirmedNanos() - START < 0);
    }

    @Test
    void anAnswerConfirmsTheTimeWhenTheRoundWasSent() {
        long first = rounds.at(START + 10);
        rounds.at(START + 60);
        rounds.answered(2, first, 0);
        assertEquals(START + 10, rounds.confirmedNanos());
    }

    @Test
    void aLateAnswerToAnEarlierRoundChangesNothing() {
        long first = rounds.at(START + 10);
        long second = rounds.at(START + 60);
        rounds.answered(2, second, 0);
        rounds.answered(2, first, 0);
        assertEquals(START + 60, rounds.confirmedNanos());
    }

    @Test
    void aLateAnswerGrantsNoLongerLease() {
        long first = rounds.at(START + 10);
        rounds.at(START + 60);
        rounds.answered(2, first, 400);
        assertSureFor(START + 10, 400);
    }

    @Test
    void messagesSentAtOneMomentAreOneRound() {
        assertEquals(rounds.at(START + 10), rounds.at(START + 10));
        assertNotEquals(rounds.at(START + 10), rounds.at(START + 11));
    }

    @Test
    void answersToRoundsThatWereNotSentAreIgnored() {
        long last = rounds.at(START + 10);
        rounds.answered(2, PaxosMessage.NO_ROUND, 0);
        rounds.answered(3, last + 1, 0);
        assertTrue(rounds.confirmedNanos() - START < 0);
    }

    @Test
    void answersOfOtherReplicasThanMembersAreIgnored() {
        rounds.answered(9, rounds.at(START + 10), 0);
        assertTrue(rounds.confirmedNanos() - START < 0);
    }

    @Test
    void theLeaseCountsFromTheTimeOfSendingOverAMajority() {
        long sent = START + 10;
        long round = rounds.at(sent);
        assertTrue(rounds.unsureNanos(sent) > 0, "nobody has granted anything");
        rounds.answered(2, round, 400);
        assertSureFor(sent, 400);
        rounds.answered(3, round, 5_000);
        assertSureFor(sent, Settings.DEFAULT.get(PAXOS_LEASE_MS));
    }

    @Test
    void anAcceptorThatDoesNotSayHowLongItsLeaseIsHasTheLeadersSetting() {
        long sent = START + 10;
        rounds.answered(2, rounds.at(sent), PaxosMessage.UNTOLD);
        assertSureFor(sent, Settings.DEFAULT.get(PAXOS_LEASE_MS));
    }

    /** 16 % for the drift, and 5 ms for each of the two seconds that it may touch. */
    private void assertSureFor(long sent, long leaseMs) {
        long end = sent + leaseMs * 840_000 - 10_000_000;
        assertEquals(0, rounds.unsureNanos(end));
        assertEquals(1, rounds.unsureNanos(end + 1));
    }

    @Test
    void afterTheClockStoodStillOnlyLaterRoundsCount() {
        long before = rounds.at(START + 10);
        rounds.answered(2, before, 1_000);
        rounds.distrustClock(START + 20);
        rounds.answered(3, before, 1_000);
        assertTrue(rounds.unsureNanos(START + 20) > 86_400_000_000_000L, "nobody knows for how long it stood still");
        assertEquals(START + 10, rounds.confirmedNanos(), "it is not taken for cut off");
        rounds.answered(3, rounds.at(START + 20), 1_000);
        assertEquals(0, rounds.unsureNanos(START + 20));
    }
}
