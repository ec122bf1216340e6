package io.lockservice.leader.session;

import io.lockservice.leader.step.Deadlines;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The leases of all living sessions, measured on this leader's monotonic clock. Time in which the leader was stalled
 * does not count, see {@link #giveBack}. Leases are held in memory: a new leader gives every session a full lease
 * (Burrows, section 2.9) or what {@link TimerNotes} has noted, so a change of leader can only extend a lease.
 */
public final class Leases {
    /** Retry interval for commands that end sessions. The log refuses a command if too many are waiting. */
    private static final long RETRY_NANOS = 250_000_000;

    /** Clients renew about four times in each lease, and the Java client at least this often. */
    private static final long LONGEST_GAP_MS = 20_000;

    private final Map<String, Long> leaseMs = new HashMap<>();

    /** When each session is due to end, on a clock that stops while this leader is stalled, see {@link #counted}. */
    private final Deadlines<String> deadlines = new Deadlines<>();

    private final Set<String> closing = new HashSet<>();

    /** When the leases of closing sessions run out. Keep-alives no longer extend them. */
    private final Map<String, Long> leaseEndNanos = new HashMap<>();

    /** What the next leader may take as the rest of a lease: the last note that is proposed or in the state. */
    private final Map<String, Long> notedMs = new HashMap<>();

    private final Set<String> outdatedNotes = new LinkedHashSet<>();

    private final Set<String> ending = new HashSet<>();
    private final Set<String> suspended = new HashSet<>();
    private long givenBackNanos;
    private long load;

    /** How many keep-alives a session sends in an hour, rounded down to whole pairs. */
    public static long loadOf(long leaseMs) {
        return 2 * (3_600_000 / Math.max(1, Math.min(2 * LONGEST_GAP_MS, leaseMs / 2)));
    }

    /** The {@link #loadOf} all sessions. */
    public long load() {
        return load;
    }

    /** Extends every lease by the time in which this leader was stalled or behind, and could not receive keep-alives. */
    public void giveBack(long nanos) {
        givenBackNanos += nanos;
    }

    private long counted(long nowNanos) {
        return nowNanos - givenBackNanos;
    }

    /** Starts or restarts a session with its full lease. */
    public void open(String session, long leaseMillis, long nowNanos) {
        open(session, leaseMillis, leaseMillis, nowNanos);
    }

    /** Starts or restarts a session with {@code leftMillis} at first, which may be more than its lease. */
    public void open(String session, long leaseMillis, long leftMillis, long nowNanos) {
        Long before = leaseMs.put(session, leaseMillis);
        load += loadOf(leaseMillis) - (before == null ? 0 : loadOf(before));
        deadlines.put(session, counted(nowNanos) + leftMillis * 1_000_000);
    }

    /** Makes the next renewals of a lease at least this long. */
    public void lengthen(String session, long leaseMillis) {
        Long before = leaseMs.get(session);
        if (before != null && before < leaseMillis) {
            leaseMs.put(session, leaseMillis);
            load += loadOf(leaseMillis) - loadOf(before);
        }
    }

    /** Ends a session in {@code afterMs}, regardless of keep-alives. A second close can only bring the end forward. */
    public void close(String session, long afterMs, long nowNanos) {
        if (leaseMs.containsKey(session)) {
            long end = counted(nowNanos) + afterMs * 1_000_000;
            Long due = deadlines.dueNanos(session);
            if (due != null && !closing.contains(session)) {
                leaseEndNanos.put(session, due);
            }
            if (due == null || due > end || !closing.contains(session)) {
                deadlines.put(session, end);
            }
            closing.add(session);
            notedMs.remove(session);
        }
    }

    /** Ends the lease of a session now. Keep-alives no longer renew it. */
    public void runOut(String session, long nowNanos) {
        if (leaseMs.containsKey(session) && ending.add(session)) {
            deadlines.put(session, counted(nowNanos));
        }
    }

    public void ended(String session) {
        Long millis = leaseMs.remove(session);
        load -= millis == null ? 0 : loadOf(millis);
        deadlines.remove(session);
        closing.remove(session);
        ending.remove(session);
        leaseEndNanos.remove(session);
        suspended.remove(session);
        noteDropped(session);
    }

    /** The log has, or may get, a note that {@code leftMs} of the lease are left. 0 is no note, and changes nothing. */
    public void noted(String session, long leftMs) {
        if (leftMs > 0) {
            notedMs.put(session, leftMs);
        }
    }

    /** The sessions that have sent a keep-alive since their lease was noted. */
    Set<String> outdatedNotes() {
        return Collections.unmodifiableSet(outdatedNotes);
    }

    /** The state no longer has a note of the lease. */
    void noteDropped(String session) {
        notedMs.remove(session);
        outdatedNotes.remove(session);
    }

    /** Whether the answer to a keep-alive must wait for a command: one that ends the session, or drops the note of its lease. */
    boolean awaitsLog(String session) {
        return isEnding(session) || notedMs.containsKey(session);
    }

    /**
     * Whether the lease of the session has run out, so that its client no longer relies on it. The session may still
     * exist.
     */
    public boolean isOver(String session, long nowNanos) {
        Long end = leaseEndNanos.get(session);
        return !leaseMs.containsKey(session)
                || ending.contains(session)
                || (end != null && end - counted(nowNanos) <= 0);
    }

    /** Renews the full lease after a keep-alive, unless the session is closing, suspended, or its end is proposed. */
    public void renew(String session, long nowNanos) {
        if (notedMs.containsKey(session)) {
            outdatedNotes.add(session);
        }
        Long millis = leaseMs.get(session);
        if (millis != null && isRenewed(session)) {
            long due = counted(nowNanos) + millis * 1_000_000;
            Long before = deadlines.dueNanos(session);
            deadlines.put(session, before == null ? due : Math.max(before, due));
        }
    }

    /** Stops keep-alives from extending the lease, or lets them extend it again. Does not shorten what was granted. */
    public void suspend(String session, boolean suspends) {
        if (suspends && leaseMs.containsKey(session)) {
            suspended.add(session);
        } else {
            suspended.remove(session);
        }
    }

    private boolean isRenewed(String session) {
        return !closing.contains(session) && !ending.contains(session) && !suspended.contains(session);
    }

    /** Whether the lease ran out and the end of the session is proposed. */
    public boolean isEnding(String session) {
        return ending.contains(session);
    }

    /** The full lease of a living session, or 0 if the session is unknown. */
    public long leaseMs(String session) {
        return leaseMs.getOrDefault(session, 0L);
    }

    /** The rest of a lease, 0 if it has run out, or -1 if the session is unknown. Never more than the next leader would give. */
    public long remainingMs(String session, long nowNanos) {
        Long due = deadlines.dueNanos(session);
        if (due == null || !leaseMs.containsKey(session)) {
            return -1;
        }
        long leftMs = ending.contains(session) ? 0 : Math.max(0, (due - counted(nowNanos)) / 1_000_000);
        Long noted = notedMs.get(session);
        return noted == null ? leftMs : Math.min(leftMs, noted);
    }

    /** The time until the next lease runs out, see {@link Deadlines#nanosUntilDue}. */
    public long nanosUntilDue(long nowNanos) {
        return deadlines.nanosUntilDue(counted(nowNanos));
    }

    /** Returns up to {@code limit} sessions whose leases have run out, and marks them as ending. */
    public List<String> takeExpired(long nowNanos, int limit) {
        List<String> expired = deadlines.takeDue(counted(nowNanos), limit);
        for (String session : expired) {
            ending.add(session);
            deadlines.put(session, counted(nowNanos) + RETRY_NANOS);
        }
        return expired;
    }
}
