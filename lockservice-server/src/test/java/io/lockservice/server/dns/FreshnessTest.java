package io.lockservice.server.dns;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.replica.Input;
import io.lockservice.server.LogLines;
import io.lockservice.server.ScriptedReplica;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The services are as recent as the last check that the cell answered. */
final class FreshnessTest {
    private static final long MAX_STALE_MS = 2_000;

    private final ScriptedReplica replica = new ScriptedReplica();
    private final List<Runnable> unseen = new ArrayList<>();
    private boolean sees = true;
    private boolean allowsStale;
    private long askedRevision;
    private long nanos = 5_000_000_000L;
    private long wallMs = 1_700_000_000_000L;
    private final Freshness freshness =
            new Freshness(replica, this::whenSeen, MAX_STALE_MS, () -> allowsStale, () -> nanos, () -> wallMs);

    private void whenSeen(long revision, Runnable then) {
        askedRevision = revision;
        if (sees) {
            then.run();
        } else {
            unseen.add(then);
        }
    }

    private boolean isFresh() {
        return freshness.age() == Age.FRESH;
    }

    private Age afterACheckIn(long ms) {
        pass(ms);
        freshness.tick();
        return freshness.age();
    }

    private void pass(long ms) {
        nanos += TimeUnit.MILLISECONDS.toNanos(ms);
        wallMs += ms;
    }

    @ParameterizedTest
    @CsvSource({", true", "TOO_STALE, false", "OVERLOADED, false", "NO_LEADER, false"})
    void isFreshAfterTheCellAnswered(@Nullable ProblemCode refusal, boolean fresh) {
        assertFalse(isFresh(), "no check yet");
        if (refusal != null) {
            replica.refuse(refusal);
        }
        freshness.tick();
        assertEquals(fresh, isFresh());
        ScriptedReplica.Asked asked = replica.next();
        assertEquals(new Request.GetCell(), asked.call().request(), "no large change holds this back");
        assertEquals(Input.Called.LINEARIZABLE, asked.maxStaleMs(), "the cell answers, not this replica alone");
    }

    @Test
    void isTooOldAfterTheMaximumAge() {
        freshness.tick();
        replica.refuse(ProblemCode.NO_LEADER);
        pass(MAX_STALE_MS);
        freshness.tick();
        assertTrue(isFresh());
        pass(1);
        assertFalse(isFresh());
        freshness.tick();
        assertFalse(isFresh());
        replica.answer(call -> new Reply.Done());
        freshness.tick();
        assertTrue(isFresh());
    }

    @Test
    void theAgeCountsFromTheRequestNotFromTheAnswer() {
        replica.keepSilent();
        freshness.tick();
        pass(MAX_STALE_MS - 1);
        replica.next().answer().accept(ScriptedReplica.answer(new Reply.Done()));
        assertTrue(isFresh());
        pass(2);
        assertFalse(isFresh());
    }

    @Test
    void anAnswerThatArrivedWhileTheProcessWasSuspendedIsTooOld() {
        replica.keepSilent();
        freshness.tick();
        pass(60_000);
        replica.next().answer().accept(ScriptedReplica.answer(new Reply.Done()));
        assertFalse(isFresh());
        replica.answer(call -> new Reply.Done());
        freshness.tick();
        assertTrue(isFresh());
    }

    @Test
    void isTooOldAfterTheProcessWasSuspended() {
        freshness.tick();
        pass(MAX_STALE_MS + 1);
        assertFalse(isFresh());
    }

    @Test
    void isTooOldAfterTheMachineWasSuspended() {
        freshness.tick();
        wallMs += MAX_STALE_MS + 1;
        assertFalse(isFresh());
        freshness.tick();
        assertTrue(isFresh());
        wallMs -= 3_600_000;
        assertTrue(isFresh(), "the clock was set back");
        pass(MAX_STALE_MS + 1);
        assertFalse(isFresh());
    }

    @Test
    void isFreshOnlyOnceTheServicesAreReadUpToTheAnswer() {
        sees = false;
        freshness.tick();
        assertEquals(ScriptedReplica.REVISION, askedRevision);
        assertFalse(isFresh());
        pass(100);
        freshness.tick();
        assertEquals(1, replica.calls(), "one check at a time");
        unseen.get(0).run();
        assertTrue(isFresh());
        pass(MAX_STALE_MS - 99);
        assertFalse(isFresh(), "the services are as old as the request");
    }

    @Test
    void checksAgainLongBeforeItIsTooOld() {
        freshness.tick();
        pass(MAX_STALE_MS / 4);
        freshness.tick();
        assertEquals(1, replica.calls());
        pass(1);
        freshness.tick();
        assertEquals(2, replica.calls());
    }

    @ParameterizedTest
    @CsvSource({"true, STALE, 1", "false, UNUSABLE, 0"})
    void oldServicesAreUsedOnlyIfThatIsAllowed(boolean allowed, Age old, int lines) {
        allowsStale = allowed;
        try (LogLines log = new LogLines(DnsServer.class.getName())) {
            assertEquals(Age.FRESH, afterACheckIn(0));
            replica.refuse(ProblemCode.NO_LEADER);
            assertEquals(old, afterACheckIn(MAX_STALE_MS + 1));
            assertEquals(old, afterACheckIn(TimeUnit.DAYS.toMillis(30)));
            replica.answer(call -> new Reply.Done());
            assertEquals(Age.FRESH, afterACheckIn(1));
            assertEquals(Age.FRESH, afterACheckIn(1));
            assertEquals(lines, log.containing("DNS serves stale data").size());
            assertEquals(lines, log.containing("DNS serves current data again").size());
        }
    }

    @Test
    void afterAStartTheCellGetsTimeToAnswer() {
        allowsStale = true;
        replica.refuse(ProblemCode.NO_LEADER);
        assertEquals(Age.UNUSABLE, afterACheckIn(2_999));
        assertEquals(Age.STALE, afterACheckIn(1));
    }

    @Test
    void aReplicaThatCatchesUpAfterAStartRefusesUntilItIsCutOff() {
        allowsStale = true;
        sees = false;
        assertEquals(Age.UNUSABLE, afterACheckIn(0));
        assertEquals(Age.UNUSABLE, afterACheckIn(60_000));
        assertEquals(1, unseen.size(), "waits do not pile up");
        replica.refuse(ProblemCode.NO_LEADER);
        assertEquals(Age.STALE, afterACheckIn(1));
    }

    @Test
    void aReplicaThatWasCutOffKeepsItsNamesWhileItCatchesUp() {
        allowsStale = true;
        replica.refuse(ProblemCode.NO_LEADER);
        assertEquals(Age.STALE, afterACheckIn(60_000));
        sees = false;
        replica.answer(call -> new Reply.Done());
        assertEquals(Age.STALE, afterACheckIn(1));
        unseen.get(0).run();
        assertEquals(Age.FRESH, freshness.age());
    }

    @Test
    void aReplicaThatWasEmptyWhileItWasCutOffRefusesWhileItCatchesUp() {
        replica.refuse(ProblemCode.NO_LEADER);
        assertEquals(Age.UNUSABLE, afterACheckIn(60_000));
        allowsStale = true;
        sees = false;
        replica.answer(call -> new Reply.Done());
        assertEquals(Age.UNUSABLE, afterACheckIn(1));
    }
}
