package io.lockservice.checkpoint;

import static io.lockservice.settings.Setting.CHECKPOINT_LOG_BYTES;
import static io.lockservice.settings.Setting.CHECKPOINT_LOG_PERCENT;
import static io.lockservice.settings.Setting.CHECKPOINT_SLOTS;

import io.lockservice.check.Check;
import io.lockservice.log.CheckpointName;
import io.lockservice.log.LogEntry;
import io.lockservice.settings.Settings;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Decides when this replica takes a checkpoint. Each replica decides for itself and starts at a random point shortly
 * before the limit, so that the replicas of a cell do not all do it at once. Only one checkpoint is in progress at a
 * time.
 */
public final class CheckpointPolicy {
    /** Pause after a checkpoint that failed, and between checkpoints while the disk is nearly full. */
    private static final long RETRY_NANOS = 10_000_000_000L;

    /** The current checkpoint gets faster each time the log has grown by 1/{@value} of the limit since its start. */
    private static final int HURRY_SHARE = 8;

    /**
     * The number of steps in which a checkpoint speeds up until it has no pauses. With a single step, even a moderate load
     * would delay clients.
     */
    private static final int HURRY_STEPS = 4;

    /** A requested checkpoint starts with one step, and gets another each time the request has waited this long. */
    private static final long HURRY_EVERY_NANOS = 5_000_000_000L;

    /**
     * A checkpoint is due after this many commands, even if they are short: a restart replays them, which takes about a second
     * while its code is not compiled yet.
     */
    private static final long MOST_COMMANDS = 50_000;

    /**
     * The usual size of a record in a checkpoint. The next checkpoint waits for one command for each record of the last one.
     * Otherwise a replica with a large state would spend most of its time on checkpoints.
     */
    private static final long RECORD_BYTES = 256;

    /**
     * A checkpoint is due if the state has lost this much, and three quarters of its size. That happens when busy sessions end. A
     * restart would otherwise read all that is gone, and the limits would stay those of a large state.
     */
    private static final long SHRUNK_BYTES = 64 << 20;

    /** So many events take as long as an ordinary command. */
    private static final int CHANGES_IN_A_COMMAND = 8;

    /** Number of checkpoints to keep. */
    private static final int KEPT = 2;

    private final Settings settings;
    private final RandomGenerator random;
    private final ArrayDeque<CheckpointName> kept = new ArrayDeque<>();
    private long takenSlot;
    private long underWaySlot;
    private long appliedSlot;
    private long bytes;
    private long bytesAtStart;
    private long commands;
    private long commandsAtStart;
    private long stateBytes;

    /** Since the last checkpoint started. */
    private long largestStateBytes;

    private double share;

    /** Whether somebody waits for a checkpoint that has not started yet. */
    private boolean wanted;

    /** Whether somebody waits for the current checkpoint. */
    private boolean awaited;

    /** Since when somebody has waited without a break. */
    private long waitingSinceNanos;

    private boolean refused;
    private long refusedNanos;
    private boolean cramped;
    private boolean catchingUp;
    private long startedNanos = Long.MIN_VALUE;

    /** {@code found} are the existing checkpoints, ascending. */
    public CheckpointPolicy(Settings settings, List<CheckpointName> found, RandomGenerator random) {
        this.settings = settings;
        this.random = random;
        found.forEach(this::keep);
        this.appliedSlot = takenSlot;
        this.share = share();
    }

    private void keep(CheckpointName name) {
        List<CheckpointName> all = new ArrayList<>(kept);
        all.removeIf(each -> each.slot() == name.slot());
        all.add(name);
        all.sort(Comparator.comparingLong(CheckpointName::slot));
        kept.clear();
        kept.addAll(all.subList(Math.max(0, all.size() - KEPT), all.size()));
        takenSlot = kept.getLast().slot();
    }

    private double share() {
        return 0.75 + random.nextDouble() / 4;
    }

    /** An entry was applied. */
    public void applied(LogEntry entry) {
        appliedSlot = entry.slot();
        bytes += entry.value().length();
        commands += entry.value().commandCount();
    }

    /** A command had this many events, or notified this many sessions. A restart replays that too, however short the command is. */
    public void changed(int changes) {
        commands += changes / CHANGES_IN_A_COMMAND;
    }

    /** Sets how much of the heap the state takes now. */
    public void stateTakes(long heapBytes) {
        stateBytes = heapBytes;
        largestStateBytes = Math.max(largestStateBytes, heapBytes);
    }

    /** Requests a checkpoint of the current state. The one in progress is enough if nothing was applied since its start. */
    public void want(long nowNanos) {
        if (!wanted && !awaited) {
            waitingSinceNanos = nowNanos;
        }
        if (underWaySlot != 0 && underWaySlot == appliedSlot) {
            awaited = true;
        } else {
            wanted = true;
        }
    }

    /**
     * Sets whether the disk is nearly full. If so, any change is a reason for a checkpoint: after it the log and older
     * checkpoints can be deleted, which may be larger than the current state. Nothing else frees disk space.
     */
    public void cramped(boolean isCramped) {
        cramped = isCramped;
    }

    /** Sets whether the replica lacks much of the log. A checkpoint that only shortens the next start then waits. */
    public void catchingUp(boolean isCatchingUp) {
        catchingUp = isCatchingUp;
    }

    /** Whether to start a checkpoint now. */
    public boolean isDue(long nowNanos) {
        if (underWaySlot != 0 || appliedSlot <= takenSlot) {
            return false;
        }
        if (wanted) {
            return true;
        }
        boolean enough = bytes >= mostBytes() * share
                || appliedSlot - takenSlot >= settings.get(CHECKPOINT_SLOTS) * share
                || (commands >= mostCommands() * share && !catchingUp)
                || hasShrunk();
        boolean helps = cramped && nowNanos - RETRY_NANOS >= startedNanos;
        return (enough || helps) && (!refused || nowNanos - refusedNanos >= RETRY_NANOS);
    }

    /** With a fixed limit, the cost of checkpoints for each write would grow with the state. */
    private long mostBytes() {
        return Math.max(settings.get(CHECKPOINT_LOG_BYTES), newestBytes() * settings.get(CHECKPOINT_LOG_PERCENT) / 100);
    }

    private boolean hasShrunk() {
        return largestStateBytes - stateBytes >= SHRUNK_BYTES && stateBytes <= largestStateBytes / 4;
    }

    private long mostCommands() {
        return Math.max(MOST_COMMANDS, newestBytes() / RECORD_BYTES);
    }

    private long newestBytes() {
        CheckpointName newest = newest();
        return newest == null ? 0 : newest.lengthBytes();
    }

    /** A checkpoint of everything applied so far has started. */
    public void started(long nowNanos) {
        Check.that(underWaySlot == 0, "one checkpoint at a time");
        underWaySlot = appliedSlot;
        startedNanos = nowNanos;
        awaited = wanted;
        bytesAtStart = bytes;
        commandsAtStart = commands;
        largestStateBytes = stateBytes;
        wanted = false;
    }

    /**
     * The least share of the time that the writer of the current checkpoint must work, in percent. 0 if there is no hurry.
     */
    public int hurryPercent(long nowNanos) {
        if (underWaySlot == 0) {
            return 0;
        }
        long byBytes = (bytes - bytesAtStart) * HURRY_SHARE / mostBytes();
        long byCommands = (commands - commandsAtStart) * HURRY_SHARE / mostCommands();
        long bySlots = (appliedSlot - underWaySlot) * HURRY_SHARE / settings.get(CHECKPOINT_SLOTS);
        long byRequest = wanted || awaited ? 1 + (nowNanos - waitingSinceNanos) / HURRY_EVERY_NANOS : 0;
        long steps = Math.max(Math.max(byBytes, byCommands), Math.max(bySlots, byRequest));
        return (int) Math.min(HURRY_STEPS, cramped ? HURRY_STEPS : steps) * 100 / HURRY_STEPS;
    }

    /** The current checkpoint is complete. */
    public void taken(CheckpointName name) {
        Check.that(name.slot() == underWaySlot, "the checkpoint that was asked for", name.slot(), underWaySlot);
        keep(name);
        underWaySlot = 0;
        awaited = false;
        bytes -= bytesAtStart;
        commands -= commandsAtStart;
        share = share();
        refused = false;
    }

    /** A peer's checkpoint was installed. */
    public void installed(CheckpointName name) {
        keep(name);
        appliedSlot = Math.max(appliedSlot, name.slot());
        bytes = 0;
        bytesAtStart = 0;
        commands = 0;
        commandsAtStart = 0;
    }

    /** The current checkpoint will not be written. */
    public void abandoned() {
        underWaySlot = 0;
        awaited = false;
    }

    /**
     * The checkpoint at {@code slot} could not be written. Cancels requests for it: the requester was informed and can
     * retry.
     */
    public void refused(long slot, long nowNanos) {
        if (slot != underWaySlot) {
            return;
        }
        underWaySlot = 0;
        awaited = false;
        wanted = false;
        refused = true;
        refusedNanos = nowNanos;
    }

    /** The newest checkpoint, or null if there is none. */
    public @Nullable CheckpointName newest() {
        return kept.peekLast();
    }

    /**
     * The log up to this slot is no longer needed; 0 for none. The log after the second newest checkpoint is kept,
     * because a restart uses that one if the newest is damaged.
     */
    public long droppableSlot() {
        return kept.size() < KEPT ? 0 : kept.getFirst().slot();
    }
}
