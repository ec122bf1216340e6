package io.lockservice.paxos;

/**
 * Decides whether commands wait for more of them after a slot is chosen.
 *
 * <p>Without that, a leader with many clients opens slots as fast as the disks allow, with a few commands in each. The replicas
 * then use as much CPU time and as many syncs at half of their peak as at the peak, and have nothing to spare after a pause.
 *
 * <p>The clients of the chosen slot are likely to write again. So the next slot waits for as many commands as that one had, in
 * addition to those that are there already. So a client that writes alone does not wait, nor does a command after a quiet moment.
 */
final class BatchDelay {
    /** The leader stops waiting when this number of commands is queued. The fixed cost of a slot then hardly matters. */
    static final int ENOUGH_COMMANDS = 32;

    /** The wait is at most this many times as long as the last slot took, so it is short if disks and network are fast. */
    static final int SLOT_TIMES = 3;

    /**
     * The number of slots that the leader opens without waiting, after a wait in which no command arrived. The clients then
     * probably depend on each other, like two clients that take turns with a lock.
     */
    static final int SLOTS_WITHOUT = 50;

    private final long longestNanos;
    private boolean isOpen;
    private long openedNanos;
    private int openedCommands;
    private int earlyCommands;
    private int expectedCommands;
    private int slotsWithout;
    private long endNanos;

    /** Commands wait for {@code longestMs} at most. */
    BatchDelay(long longestMs) {
        longestNanos = longestMs * 1_000_000;
    }

    /** Notes that the leader has opened a slot. {@code commands} is the number of urgent commands in it. */
    void opened(int commands, long nowNanos) {
        boolean waitedInVain = commands == earlyCommands && commands > 0 && commands < expectedCommands;
        slotsWithout = waitedInVain ? SLOTS_WITHOUT : Math.max(0, slotsWithout - 1);
        isOpen = true;
        openedNanos = nowNanos;
        openedCommands = commands;
        expectedCommands = 0;
    }

    /**
     * Begins a wait, because all slots are chosen. {@code queued} is the number of urgent commands in the queue. Only the first
     * call after a slot counts.
     */
    void allChosen(int queued, long nowNanos) {
        if (isOpen) {
            isOpen = false;
            earlyCommands = queued;
            expectedCommands = slotsWithout > 0 ? 0 : Math.min(ENOUGH_COMMANDS, queued + openedCommands);
            endNanos = nowNanos + Math.min(longestNanos, SLOT_TIMES * (nowNanos - openedNanos));
        }
    }

    /**
     * Returns how much longer the leader waits for further commands, or 0. {@code queued} is the number of urgent commands in
     * the queue.
     */
    long nanosUntilDue(int queued, long nowNanos) {
        return queued > 0 && queued < expectedCommands ? Math.max(0, endNanos - nowNanos) : 0;
    }
}
