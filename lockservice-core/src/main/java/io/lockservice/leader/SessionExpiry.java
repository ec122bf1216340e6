package io.lockservice.leader;

import io.lockservice.cell.StateMachine;
import io.lockservice.cell.command.Command;
import io.lockservice.cell.table.Session;
import io.lockservice.leader.cache.CacheGate;
import io.lockservice.leader.chunk.ChunkScheduler;
import io.lockservice.leader.session.Leases;
import io.lockservice.leader.step.Duty;
import io.lockservice.leader.step.StepBudget;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Starts the session leases of a new leader, and ends sessions whose leases have run out. */
final class SessionExpiry implements Duty {
    /** Maximum number of sessions that one command ends, less what they have. The next command ends the rest. */
    private static final int MAX_IN_A_COMMAND = 5_000;

    /**
     * Interval between these commands. Sessions are ended in batches, so that thousands need only a few log entries.
     */
    private static final long EVERY_NANOS = 100_000_000;

    private static final long RETRY_NANOS = 250_000_000;

    /** While overloaded, a leader of an earlier version extended leases by this factor, up to {@link #LONGEST_MS}. */
    private static final int MAX_TIMES = 5;

    private static final long LONGEST_MS = 60_000;

    private final StateMachine state;
    private final CacheGate gate;
    private final Leases leases;
    private final StepBudget.Share share;

    /** Sessions whose leases have run out, and whose end is not proposed. */
    private final Set<String> due = new LinkedHashSet<>();

    private long startNanos;
    private long expiredNanos;

    /** Whether the last command was applied, and had no room for all sessions. */
    private boolean isBehind;

    /** When the last lease runs out that an earlier leader may have extended. */
    private long stretchedUntilNanos;

    SessionExpiry(StateMachine state, CacheGate gate, Leases leases, StepBudget budget) {
        this.share = budget.share(StepBudget.Cost.ENTRY);
        this.state = state;
        this.gate = gate;
        this.leases = leases;
    }

    /** Called when the epoch of this leader starts. */
    void startEpoch(long nowNanos) {
        startNanos = nowNanos;
        stretchedUntilNanos = nowNanos;
    }

    /** Gives a session of an earlier leader a full lease, or what that leader has noted as left. */
    void takeOver(Session session) {
        leases.open(session.id(), state.leaseMsOf(session), firstLeaseMs(session, startNanos), startNanos);
        leases.noted(session.id(), session.leaseLeftMs());
        if (session.isClosing()) {
            leases.close(session.id(), session.closeAfterMs(), startNanos);
        }
    }

    /** No keep-alive was answered before, so the leases count from now. */
    @Override
    public void start(long nowNanos) {
        leases.giveBack(nowNanos - startNanos);
        expiredNanos = nowNanos;
    }

    @Override
    public void stalled(long nanos, long nowNanos) {
        leases.giveBack(nanos);
    }

    /** The longest lease that the previous leader may have granted. */
    private long firstLeaseMs(Session session, long nowNanos) {
        if (session.leaseLeftMs() > 0) {
            return session.leaseLeftMs();
        }
        long leaseMs = state.leaseMsOf(session);
        if (state.areLeasesStretched()) {
            leaseMs = Math.max(leaseMs, Math.min(LONGEST_MS, leaseMs * MAX_TIMES));
            stretchedUntilNanos = Math.max(stretchedUntilNanos, nowNanos + leaseMs * 1_000_000);
        }
        return leaseMs;
    }

    @Override
    public long nanosUntilDue(long nowNanos) {
        long leaseNanos = due.isEmpty() ? leases.nanosUntilDue(nowNanos) : 0;
        return isBehind ? 0 : Math.max(leaseNanos, expiredNanos + EVERY_NANOS - nowNanos);
    }

    @Override
    public void tick(long nowNanos) {
        if (state.areLeasesStretched() && nowNanos - stretchedUntilNanos >= 0) {
            stretchedUntilNanos = nowNanos + RETRY_NANOS;
            gate.propose(new Command.StretchLeases(state.epoch(), false));
        }
        if (isBehind || nowNanos - expiredNanos >= EVERY_NANOS) {
            expiredNanos = nowNanos;
            isBehind = false;
            List<String> over = leases.takeExpired(nowNanos, share.available());
            share.use(over.size());
            due.addAll(over);
            List<String> expired = batch();
            if (!expired.isEmpty()) {
                gate.expire(state.epoch(), expired);
            }
        }
    }

    private List<String> batch() {
        List<String> batch = new ArrayList<>();
        int work = 0;
        // Higher than the limit for closes, which would otherwise take each place that becomes free.
        boolean isCrowded = state.pendingWork().endedSessions() >= ChunkScheduler.MAX_ENDED * 3 / 2;
        for (Iterator<String> sessions = due.iterator(); sessions.hasNext() && work < MAX_IN_A_COMMAND; ) {
            String session = sessions.next();
            sessions.remove();
            // A session that is left out here is due again soon.
            boolean waits = (isCrowded && state.pendingWork().isLarge(session)) || state.holdsBackEndOf(session);
            if (state.isAlive(session) && !waits) {
                batch.add(session);
                work += 1 + state.pendingWork().work(session, MAX_IN_A_COMMAND) + gate.entryCountOf(session);
            }
        }
        return batch;
    }

    /** Called after each applied command. */
    void applied(Command command) {
        isBehind |= command instanceof Command.ExpireSessions && !due.isEmpty();
    }
}
