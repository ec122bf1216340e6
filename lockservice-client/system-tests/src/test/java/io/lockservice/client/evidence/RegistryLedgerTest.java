package io.lockservice.client.evidence;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The ledger finds wrong answers and accepts right ones. Times are in ms. */
final class RegistryLedgerTest {
    private static final long MS = 1_000_000;
    private static final KnownInstance A = new KnownInstance("web", "a", 1);
    private static final KnownInstance A_AGAIN = new KnownInstance("web", "a", 2);
    private static final KnownInstance B = new KnownInstance("web", "b", 3);
    private static final Observation.View HTTP_1 = new Observation.View(Observation.Kind.HTTP, 1);
    private static final Observation.View HTTP_2 = new Observation.View(Observation.Kind.HTTP, 2);
    private static final Observation.View DNS_1 = new Observation.View(Observation.Kind.DNS, 1);
    private static final Observation.View COPY = new Observation.View(Observation.Kind.COPY, 0);

    private final RegistryLedger ledger = new RegistryLedger(2_000 * MS, (from, to) -> 0);
    private final RegistryLedger.Entry a = registered(A, 1_000);
    private final RegistryLedger.Entry b = registered(B, 1_000);

    private RegistryLedger.Entry registered(KnownInstance instance, long atMs) {
        RegistryLedger.Entry entry = ledger.begins(instance, (atMs - 100) * MS);
        entry.registered(atMs * MS);
        return entry;
    }

    @BeforeEach
    void bothAreShown() {
        ledger.settled(1_000 * MS, 1_500 * MS);
    }

    private static Observation answer(Observation.View view, long atMs, KnownInstance... instances) {
        return new Observation(
                view,
                atMs * MS,
                (atMs + 1) * MS,
                Observation.Outcome.ANSWER,
                Arrays.stream(instances).collect(Collectors.toSet()),
                60_000);
    }

    private static Observation copyAt(long atMs, long ageMs) {
        return new Observation(COPY, atMs * MS, atMs * MS, Observation.Outcome.ANSWER, Set.of(A, B), ageMs);
    }

    private static Observation none(Observation.View view, long atMs, Observation.Outcome outcome) {
        return new Observation(view, atMs * MS, (atMs + 1) * MS, outcome, Set.of(), 0);
    }

    private void right(Observation... seen) {
        assertEquals(List.of(), ledger.wrong(List.of(seen)));
    }

    private void wrong(String what, Observation... seen) {
        List<String> found = ledger.wrong(List.of(seen));
        assertTrue(found.stream().anyMatch(line -> line.contains(what)), what + " is not among " + found);
    }

    @Test
    void reportsAMissingInstanceAtOnceForHttpAndLaterForOtherViews() {
        right(answer(HTTP_1, 950), answer(HTTP_1, 960, A), answer(HTTP_1, 1_001, A, B));
        wrong("a:1 is missing", answer(HTTP_1, 1_001, B));
        right(answer(DNS_1, 1_499), answer(COPY, 1_499));
        wrong("b:3 is missing", answer(DNS_1, 1_501, A));
        wrong("b:3 is missing", answer(COPY, 1_501, A));
    }

    @Test
    void acceptsADeadInstanceOnlyUntilItsLeaseHasEnded() {
        a.mayEnd(3_000 * MS);
        a.goneBy(5_000 * MS);
        ledger.settled(5_100 * MS, 5_500 * MS);
        wrong("a:1 is missing", answer(HTTP_1, 2_990, B));
        right(answer(HTTP_1, 3_001, B));
        right(answer(HTTP_1, 4_999, A, B), answer(DNS_1, 5_249, A, B), answer(COPY, 5_499, A, B));
        wrong("a:1 is shown", answer(HTTP_1, 5_001, A, B));
        wrong("a:1 is shown", answer(DNS_1, 5_501, A, B));
        wrong("a:1 is shown", answer(COPY, 5_501, A, B));
    }

    @Test
    void reportsAnInstanceThatEndsBeforeItsLease() {
        a.mayEnd(5_000 * MS);
        a.goneBy(3_000 * MS);
        wrong("a:1 is missing", answer(HTTP_1, 3_500, B));
    }

    @Test
    void reportsAnInstanceThatNobodyRegistered() {
        wrong("a:2 is shown", answer(DNS_1, 2_000, A, A_AGAIN, B));
        wrong("a:1 is shown", answer(HTTP_1, 800, A));
    }

    @Test
    void aRestartedInstanceReplacesItsOldEntry() {
        ledger.begins(A_AGAIN, 2_000 * MS).registered(2_100 * MS);
        a.mayEnd(2_000 * MS);
        a.goneBy(2_100 * MS);
        right(answer(HTTP_1, 2_050, A, B), answer(HTTP_1, 2_101, A_AGAIN, B), answer(DNS_1, 2_200, A, B));
        wrong("one instance twice", answer(HTTP_1, 2_050, A, A_AGAIN, B));
        wrong("a:2 is missing", answer(HTTP_1, 2_101, B));
        wrong("a:1 is shown", answer(HTTP_1, 2_101, A, B));
        wrong("a:1 comes back", answer(HTTP_1, 2_020, A_AGAIN, B), answer(HTTP_2, 2_040, A, B));
        wrong("a:1 comes back", answer(DNS_1, 2_020, A_AGAIN, B), answer(DNS_1, 2_240, A, B));
    }

    @Test
    void aPausedInstanceMayAppearAgain() {
        a.mayEnd(3_000 * MS);
        a.goneBy(4_000 * MS);
        RegistryLedger.Entry again = ledger.begins(A, 6_000 * MS);
        right(answer(HTTP_1, 4_001, B), answer(HTTP_1, 6_001, A, B), answer(HTTP_1, 6_050, A, B));
        wrong("a:1 is shown", answer(HTTP_1, 5_900, A, B));
        again.registered(6_100 * MS);
        wrong("a:1 is missing", answer(HTTP_1, 6_200, B));
    }

    @Test
    void reportsAHealthyReplicaThatDoesNotAnswer() {
        wrong("refused", none(DNS_1, 2_000, Observation.Outcome.REFUSED));
        wrong("no answer", none(HTTP_1, 2_000, Observation.Outcome.SILENCE));
        right(none(DNS_1, 2_000, Observation.Outcome.SILENCE));
        wrong(
                "no answer",
                none(DNS_1, 2_000, Observation.Outcome.SILENCE),
                none(DNS_1, 2_400, Observation.Outcome.SILENCE),
                none(DNS_1, 2_800, Observation.Outcome.SILENCE));
    }

    @Test
    void acceptsNoAnswerFromADeadReplicaOrWithoutALeader() {
        ledger.away(List.of(2), true, 2_000 * MS);
        ledger.starting(4_000 * MS);
        ledger.whole(5_000 * MS);
        right(none(HTTP_1, 2_001, Observation.Outcome.REFUSED), none(HTTP_2, 3_000, Observation.Outcome.SILENCE));
        wrong("refused", none(DNS_1, 2_500, Observation.Outcome.REFUSED));
        wrong("refused", none(HTTP_1, 5_300, Observation.Outcome.REFUSED));
        Observation.View restarted = new Observation.View(Observation.Kind.DNS, 2);
        wrong("a:1 is missing", answer(restarted, 4_500, B));
        right(none(restarted, 6_200, Observation.Outcome.REFUSED));
        wrong("refused", none(restarted, 6_300, Observation.Outcome.REFUSED));
    }

    @Test
    void withoutAMajorityDnsAnswersOnlyForALimitedTime() {
        ledger.away(List.of(2, 3), true, 2_000 * MS);
        ledger.starting(9_000 * MS);
        right(answer(DNS_1, 4_200, A, B), none(DNS_1, 4_300, Observation.Outcome.REFUSED), answer(DNS_1, 9_001, A, B));
        wrong("too long", answer(DNS_1, 4_300, A, B));
    }

    @Test
    void aLeaderThatOutlivesItsFollowersIsCurrentUntilItsLeaseEnds() {
        ledger.away(List.of(2, 3), false, 2_000 * MS);
        ledger.starting(9_000 * MS);
        right(answer(DNS_1, 5_200, A, B), copyAt(5_000, 2_000));
        wrong("too long", answer(DNS_1, 5_300, A, B));
        wrong("newer than", copyAt(5_000, 1_000));
    }

    @Test
    void reportsACopyThatShowsAWrongAge() {
        ledger.away(List.of(1, 2, 3), true, 2_000 * MS);
        ledger.starting(9_000 * MS);
        wrong("newer than", copyAt(5_000, 100));
        right(answer(COPY, 5_000, A, B));
        wrong("b:3 is missing", answer(COPY, 5_000, A));
    }

    @Test
    void aCopyMayLagUntilItWasFoundRight() {
        ledger.away(List.of(1, 2, 3), true, 2_000 * MS);
        ledger.starting(3_000 * MS);
        ledger.whole(4_000 * MS);
        b.mayEnd(3_800 * MS);
        b.goneBy(3_900 * MS);
        right(answer(COPY, 60_000, A, B));
        ledger.settled(4_000 * MS, 6_500 * MS);
        wrong("b:3 is shown", answer(COPY, 6_501, A, B));
    }
}
