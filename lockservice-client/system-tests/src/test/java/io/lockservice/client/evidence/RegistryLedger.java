package io.lockservice.client.evidence;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongBinaryOperator;

/**
 * Records when each instance was registered and which replicas were down, and finds wrong answers. Between the times at which
 * an instance must be shown and must not be shown, both answers are right. HTTP must show a change at once. DNS and a
 * client's copy have no deadline, but must show it from the time at which all views were found right. Times are {@link System#nanoTime}.
 *
 * <p>Threading: one thread at a time.
 */
final class RegistryLedger {
    static final long NEVER = Long.MAX_VALUE;

    /** A leader that outlives its followers answers reads until its lease ends, and these answers are current. */
    static final long LEADER_LEASE_MS = 1_000;

    /**
     * DNS asks the leader whether its services are recent after a quarter of {@code dns.maxStaleMs}, with a timer of 250 ms. So the
     * last answer of a dead leader is at most this much older than its death.
     */
    private static final long HEARD_NANOS = TimeUnit.MILLISECONDS.toNanos(800);

    /** A pause of the machine for this time, about as long as a short lease, can cause a change of leader. */
    private static final long UNSEATED_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final int LOST_IN_A_ROW = 3;

    /** DNS looks this often whether its services are recent. */
    private static final long DNS_TIMER_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** A replica that is ready again gives DNS answers only after such a look, which has this timeout. */
    private static final long DNS_POLL_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** One registration of an instance, from its beginning to its end. */
    static final class Entry {
        private final KnownInstance instance;
        private final long mayFromNanos;
        private long mustFromNanos = NEVER;
        private long mustUntilNanos = NEVER;
        private long goneByNanos = NEVER;

        private Entry(KnownInstance instance, long mayFromNanos) {
            this.instance = instance;
            this.mayFromNanos = mayFromNanos;
        }

        /** The cell acknowledged the registration at this time or earlier. */
        void registered(long atNanos) {
            mustFromNanos = atNanos;
        }

        /** The registration does not end before this time. */
        void mayEnd(long atNanos) {
            mustUntilNanos = Math.min(mustUntilNanos, atNanos);
        }

        /** The registration has ended by this time. If it should not have ended yet, the answers without it are wrong. */
        void goneBy(long atNanos) {
            goneByNanos = Math.min(goneByNanos, atNanos);
        }
    }

    /** The time during which a replica was down, or the cell had no leader if {@code replica} is 0. */
    private static final class Absence {
        private final int replica;
        private final long fromNanos;
        /** Whether a majority was down, so that there was no leader until its restart. */
        private final boolean isMajority;

        /** The last time at which the cell may have confirmed that a view is current. */
        private final long servedUntilNanos;

        private long startedNanos = NEVER;
        private long toNanos = NEVER;

        Absence(int replica, boolean isMajority, long fromNanos, long servedUntilNanos) {
            this.replica = replica;
            this.isMajority = isMajority;
            this.fromNanos = fromNanos;
            this.servedUntilNanos = servedUntilNanos;
        }
    }

    private final long maxStaleNanos;
    private final LongBinaryOperator pauses;
    private final List<Entry> entries = new ArrayList<>();
    private final List<Absence> absences = new ArrayList<>();

    /** When all views were found right, by the time at which the search began. */
    private final NavigableMap<Long, Long> settled = new TreeMap<>();

    /** {@code pauses} returns how long the machine was paused between two times. */
    RegistryLedger(long maxStaleNanos, LongBinaryOperator pauses) {
        this.maxStaleNanos = maxStaleNanos;
        this.pauses = pauses;
    }

    /** An instance begins to register now. */
    Entry begins(KnownInstance instance, long nowNanos) {
        Entry entry = new Entry(instance, nowNanos);
        entries.add(entry);
        return entry;
    }

    /** The instances that must be shown from now on. */
    List<KnownInstance> present() {
        return entries.stream()
                .filter(each -> each.mustFromNanos != NEVER && each.mustUntilNanos == NEVER)
                .map(each -> each.instance)
                .toList();
    }

    /** These replicas are killed now. {@code leaderDies} is true if one of them leads. */
    void away(Collection<Integer> replicas, boolean leaderDies, long fromNanos) {
        boolean isMajority = replicas.size() > 1;
        long servedUntilNanos = fromNanos + (leaderDies ? 0 : TimeUnit.MILLISECONDS.toNanos(LEADER_LEASE_MS));
        replicas.forEach(each -> absences.add(new Absence(each, isMajority, fromNanos, servedUntilNanos)));
        if (leaderDies || isMajority) {
            absences.add(new Absence(0, isMajority, fromNanos, servedUntilNanos));
        }
    }

    /** All replicas that are down are started now. */
    void starting(long atNanos) {
        absences.stream()
                .filter(each -> each.startedNanos == NEVER)
                .forEach(each -> each.startedNanos = each.isMajority || each.replica != 0 ? atNanos : each.fromNanos);
    }

    /** All replicas are ready and have caught up. */
    void whole(long atNanos) {
        absences.stream().filter(each -> each.toNanos == NEVER).forEach(each -> each.toNanos = atNanos);
    }

    /** Every view has given a right answer between these times. */
    void settled(long fromNanos, long toNanos) {
        settled.put(fromNanos, toNanos);
    }

    /** Forgets outages that ended before {@code nanos}. No later answer can be about them. */
    void forgetBefore(long nanos) {
        absences.removeIf(each -> each.toNanos < nanos);
    }

    /** Checks the answers of all views. Returns one line for each wrong answer. */
    List<String> wrong(Collection<Observation> all) {
        List<Observation> ordered = all.stream()
                .sorted(Comparator.comparingLong(Observation::sentNanos))
                .toList();
        List<String> wrong = new ArrayList<>();
        Map<Observation.View, Integer> lost = new HashMap<>();
        for (Observation seen : ordered) {
            switch (seen.outcome()) {
                case ANSWER -> {
                    lost.remove(seen.view());
                    answered(seen, wrong);
                }
                case REFUSED -> check(isExcused(seen), "refused although no replica was down", seen, wrong);
                case SILENCE -> {
                    int now = isExcused(seen) ? 0 : lost.merge(seen.view(), 1, Integer::sum);
                    // Datagrams can be lost, even on one machine.
                    int most = seen.view().kind() == Observation.Kind.DNS ? LOST_IN_A_ROW : 1;
                    check(now < most, "no answer although no replica was down", seen, wrong);
                }
            }
        }
        flapping(ordered, wrong);
        return wrong;
    }

    private static void check(boolean right, String what, Observation seen, List<String> wrong) {
        if (!right) {
            wrong.add(what + ": " + seen);
        }
    }

    private void answered(Observation seen, List<String> wrong) {
        for (KnownInstance instance : seen.instances()) {
            check(
                    entries.stream().anyMatch(entry -> entry.instance.equals(instance) && mayShow(entry, seen)),
                    instance + " is shown but cannot be registered",
                    seen,
                    wrong);
        }
        for (Entry entry : entries) {
            check(
                    !mustShow(entry, seen) || seen.instances().contains(entry.instance),
                    entry.instance + " is missing",
                    seen,
                    wrong);
        }
        check(
                seen.instances().stream().map(KnownInstance::id).distinct().count()
                        == seen.instances().size(),
                "one instance twice",
                seen,
                wrong);
        if (seen.view().kind() == Observation.Kind.DNS) {
            check(!isTooOld(seen), "answered without a leader for too long", seen, wrong);
        } else if (seen.view().kind() == Observation.Kind.COPY) {
            copied(seen, wrong);
        }
    }

    private boolean mayShow(Entry entry, Observation seen) {
        return entry.mayFromNanos <= seen.answeredNanos()
                && (entry.goneByNanos == NEVER || seen.sentNanos() <= seenBy(seen, entry.goneByNanos));
    }

    private boolean mustShow(Entry entry, Observation seen) {
        return entry.mustFromNanos != NEVER
                && seen.answeredNanos() <= entry.mustUntilNanos
                && seen.sentNanos() > seenBy(seen, entry.mustFromNanos);
    }

    /** The time from which answers of this view must show a change of {@code atNanos}. */
    private long seenBy(Observation seen, long atNanos) {
        if (seen.view().kind() == Observation.Kind.HTTP) {
            return atNanos;
        }
        Map.Entry<Long, Long> next = settled.ceilingEntry(atNanos);
        return next == null ? NEVER : next.getValue();
    }

    /** Whether a refusal or a missing answer is allowed here. */
    private boolean isExcused(Observation seen) {
        if (pauses.applyAsLong(seen.sentNanos() - TimeUnit.SECONDS.toNanos(2), seen.answeredNanos()) > UNSEATED_NANOS) {
            return true;
        }
        long lateNanos = DNS_TIMER_NANOS + (seen.view().kind() == Observation.Kind.DNS ? DNS_POLL_INTERVAL_NANOS : 0);
        for (Absence absence : absences) {
            boolean asked = absence.replica == seen.view().replica();
            long knownNanos = maxStaleNanos - HEARD_NANOS;
            long fromNanos = asked || seen.view().kind() == Observation.Kind.HTTP
                    ? absence.fromNanos
                    : absence.fromNanos + knownNanos;
            long toNanos = absence.toNanos == NEVER
                    ? NEVER
                    : absence.toNanos + lateNanos + pauses.applyAsLong(absence.toNanos, seen.sentNanos());
            if ((asked || absence.replica == 0) && fromNanos <= seen.answeredNanos() && seen.sentNanos() <= toNanos) {
                return true;
            }
        }
        return false;
    }

    private boolean isTooOld(Observation seen) {
        for (Absence absence : absences) {
            long knownNanos = absence.servedUntilNanos
                    + maxStaleNanos
                    + DNS_TIMER_NANOS
                    + pauses.applyAsLong(absence.fromNanos, seen.sentNanos());
            if (absence.replica == 0
                    && absence.isMajority
                    && seen.sentNanos() > knownNanos
                    && seen.answeredNanos() < absence.startedNanos) {
                return true;
            }
        }
        return false;
    }

    private void copied(Observation seen, List<String> wrong) {
        for (Absence absence : absences) {
            if (absence.replica == 0
                    && absence.isMajority
                    && absence.fromNanos < seen.sentNanos()
                    && seen.answeredNanos() < absence.startedNanos) {
                long leastMs = TimeUnit.NANOSECONDS.toMillis(seen.sentNanos() - absence.servedUntilNanos - HEARD_NANOS);
                check(seen.ageMs() >= leastMs, "a copy claims to be newer than the death of the cell", seen, wrong);
            }
        }
    }

    /** An instance that a view no longer shows must not appear there again before it registers again. */
    private void flapping(List<Observation> ordered, List<String> wrong) {
        for (Entry entry : entries) {
            Map<String, Long> goneNanos = new HashMap<>();
            for (Observation seen : ordered) {
                boolean isHttp = seen.view().kind() == Observation.Kind.HTTP;
                // HTTP is linearizable, so all replicas count as one view.
                String view = isHttp ? "HTTP" : seen.view().toString();
                if (seen.outcome() != Observation.Outcome.ANSWER
                        || entry.mustFromNanos == NEVER
                        || isLater(entry, seen)) {
                    continue;
                }
                long sinceNanos = goneNanos.getOrDefault(view, NEVER);
                if (!seen.instances().contains(entry.instance)) {
                    if (seen.sentNanos() > seenBy(seen, entry.mustFromNanos)) {
                        goneNanos.merge(view, seen.answeredNanos(), Math::min);
                    }
                } else {
                    check(seen.sentNanos() <= sinceNanos, entry.instance + " comes back from the dead", seen, wrong);
                }
            }
        }
    }

    /** Whether the answer may show a later registration of the same instance. */
    private boolean isLater(Entry entry, Observation seen) {
        return entries.stream()
                .anyMatch(each -> each != entry
                        && each.instance.equals(entry.instance)
                        && each.mayFromNanos > entry.mayFromNanos
                        && each.mayFromNanos <= seen.answeredNanos());
    }
}
