package io.lockservice.checkpoint;

import static io.lockservice.settings.Setting.CHECKPOINT_LOG_BYTES;
import static io.lockservice.settings.Setting.CHECKPOINT_LOG_PERCENT;
import static io.lockservice.settings.Setting.CHECKPOINT_SLOTS;

import io.lockservice.check.Check;
import io.lockservice.log.CheckpointName;
import io.lockservice.log.LogEntry;
import io.lockservice.settings.Settings;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Decides when this replica takes a checkpoint. Each replica decides for itself and starts at a random point shortly
 * before the limit, so that the replicas of a cell do not all do it at once. Only one checkpoint is in progress at a
 * time.
 *
 * <p>The log is kept since the older of two <em>regular</em> checkpoints. An <em>early</em> one shortens the next start, or is for a peer. It
 * stays beside those two until the next checkpoint, so it does not shorten the log from which an operator can get an earlier state back.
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
    private static final long MAX_COMMANDS = 50_000;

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

    /** Replaying this many events takes about as long as replaying one ordinary command. */
    private static final int CHANGES_IN_A_COMMAND = 8;

    /** Number of regular checkpoints to keep. */
    private static final int KEPT = KeptCheckpoints.TWO.count();

    /** An early checkpoint is due after this part of the commands of a regular one: under load, and if the replica has time or stops. */
    private static final int EARLY_SHARE = 2;

    private static final int RESTING_SHARE = 8;

    /** A replica has time if it has applied fewer commands than this within a second. */
    private static final long RESTING_COMMANDS = 200;

    private static final long SECOND_NANOS = 1_000_000_000;

    /** A stop must take seconds, so it writes no state that takes more heap than this. */
    private static final long MAX_BYTES_AT_STOP = 256 << 20;

    private final Settings settings;
    private final RandomGenerator random;

    /** The checkpoints on the disk, ascending. */
    private final List<CheckpointName> kept = new ArrayList<>();

    /** The slot of the early one among them, or 0. */
    private long earlySlot;

    /** Whether it is unknown how much log has come since the last regular checkpoint. The next one is then regular. */
    private boolean isCountLost;

    private KeptCheckpoints staying = KeptCheckpoints.TWO;

    /** The commands since the newest checkpoint started. {@link #commands} counts from the newest regular one. */
    private long recentCommands;

    private long secondNanos;
    private long commandsInSecond;
    private boolean isResting;
    private boolean isStopping;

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

    /** Whether only peers want it, so that an early one is enough. */
    private boolean isForPeers;

    /** Whether somebody waits for the current checkpoint. */
    private boolean awaited;

    /** Since when somebody has waited without a break. */
    private long waitingSinceNanos;

    private boolean refused;
    private long refusedNanos;
    private boolean cramped;
    private boolean hasSpareRoom = true;
    private boolean catchingUp;
    private long startedNanos = Long.MIN_VALUE;

    /** {@code found} are the existing checkpoints, ascending. */
    public CheckpointPolicy(Settings settings, List<CheckpointName> found, RandomGenerator random) {
        this.settings = settings;
        this.random = random;
        found.forEach(each -> keep(each, KEPT + 1));
        if (kept.size() > KEPT) {
            earlySlot = takenSlot;
            isCountLost = true;
        }
        this.appliedSlot = takenSlot;
        this.share = share();
    }

    private void keep(CheckpointName name, int count) {
        kept.removeIf(each -> each.slot() == name.slot());
        kept.add(name);
        kept.sort(Comparator.comparingLong(CheckpointName::slot));
        kept.subList(0, Math.max(0, kept.size() - count)).clear();
        takenSlot = kept.getLast().slot();
    }

    private double share() {
        return 0.75 + random.nextDouble() / 4;
    }

    /** An entry was applied. */
    public void applied(LogEntry entry) {
        appliedSlot = entry.slot();
        bytes += entry.value().length();
        count(entry.value().commandCount());
    }

    /** A command had this many events, or notified this many sessions. A restart replays that too, however short the command is. */
    public void changed(int changes) {
        count(changes / CHANGES_IN_A_COMMAND);
    }

    private void count(long more) {
        commands += more;
        recentCommands += more;
        commandsInSecond += more;
    }

    /** The replica is about to stop in an orderly way. */
    public void stopping() {
        isStopping = true;
    }

    /** Whether a checkpoint is being written that an orderly stop should wait for. */
    public boolean delaysStop() {
        return underWaySlot != 0 && isStopping && stateBytes <= MAX_BYTES_AT_STOP;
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
            isForPeers = false;
        }
    }

    /** Same as {@link #want}, for a peer that lags. That is no reason to shorten the log, so the checkpoint may be an early one. */
    public void wantForPeer(long nowNanos) {
        boolean isAlone = !wanted || isForPeers;
        want(nowNanos);
        isForPeers = isAlone;
    }

    /**
     * Sets whether the disk is nearly full. If so, any change is a reason for a checkpoint: after it the log and older
     * checkpoints can be deleted, which may be larger than the current state. Nothing else frees disk space.
     */
    public void cramped(boolean isCramped) {
        cramped = isCramped;
    }

    /**
     * Sets whether the disk has room for an early checkpoint. That one frees nothing, so it must not take the room of the next regular one:
     * nothing could then be deleted any more.
     */
    public void spareRoom(boolean hasIt) {
        hasSpareRoom = hasIt;
    }

    /** Sets whether the replica lacks much of the log. A checkpoint that only shortens the next start then waits. */
    public void catchingUp(boolean isCatchingUp) {
        catchingUp = isCatchingUp;
    }

    /** Whether to start a checkpoint now. Called in each step. */
    public boolean isDue(long nowNanos) {
        if (nowNanos - secondNanos >= SECOND_NANOS || nowNanos < secondNanos) {
            isResting = commandsInSecond < RESTING_COMMANDS;
            commandsInSecond = 0;
            secondNanos = nowNanos;
        }
        if (underWaySlot != 0 || appliedSlot <= takenSlot) {
            return false;
        }
        return wanted
                || ((isRegularDue(nowNanos) || isEarlyDue()) && (!refused || nowNanos - refusedNanos >= RETRY_NANOS));
    }

    private boolean isRegularDue(long nowNanos) {
        return bytes >= mostBytes() * share
                || appliedSlot - regularSlot() >= settings.get(CHECKPOINT_SLOTS) * share
                || (commands >= mostCommands() * share && !catchingUp)
                || hasShrunk()
                || (cramped && nowNanos - RETRY_NANOS >= startedNanos);
    }

    /** Whether this replica can afford an early checkpoint now. */
    public boolean allowsEarly() {
        // An operator who stops a replica to copy its log must not lose a part of it to a checkpoint that would be a
        // regular one.
        boolean harmsStop = isStopping && (isCountLost || stateBytes > MAX_BYTES_AT_STOP);
        return !catchingUp && !cramped && hasSpareRoom && !harmsStop;
    }

    private boolean isEarlyDue() {
        boolean hasTime = isStopping || (isResting && commandsInSecond < RESTING_COMMANDS);
        return allowsEarly() && recentCommands >= mostCommands() * share / (hasTime ? RESTING_SHARE : EARLY_SHARE);
    }

    private long regularSlot() {
        int newest = kept.size() - (takenSlot == earlySlot ? 2 : 1);
        return newest < 0 ? 0 : kept.get(newest).slot();
    }

    /** With a fixed limit, the cost of checkpoints for each write would grow with the state. */
    private long mostBytes() {
        return Math.max(settings.get(CHECKPOINT_LOG_BYTES), newestBytes() * settings.get(CHECKPOINT_LOG_PERCENT) / 100);
    }

    private boolean hasShrunk() {
        return largestStateBytes - stateBytes >= SHRUNK_BYTES && stateBytes <= largestStateBytes / 4;
    }

    private long mostCommands() {
        return Math.max(MAX_COMMANDS, newestBytes() / RECORD_BYTES);
    }

    private long newestBytes() {
        CheckpointName newest = newest();
        return newest == null ? 0 : newest.lengthBytes();
    }

    /**
     * A checkpoint of everything applied so far has started.
     *
     * @return which checkpoints stay once it is complete
     */
    public KeptCheckpoints started(long nowNanos) {
        Check.that(underWaySlot == 0, "one checkpoint at a time");
        boolean isEarly = (wanted ? isForPeers : !isCountLost) && !isRegularDue(nowNanos);
        staying = new KeptCheckpoints(earlySlot, isEarly ? KEPT + 1 : KEPT);
        recentCommands = 0;
        underWaySlot = appliedSlot;
        startedNanos = nowNanos;
        awaited = wanted;
        bytesAtStart = bytes;
        commandsAtStart = commands;
        largestStateBytes = isEarly ? largestStateBytes : stateBytes;
        wanted = false;
        return staying;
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
        return (int) Math.min(HURRY_STEPS, cramped || isStopping ? HURRY_STEPS : steps) * 100 / HURRY_STEPS;
    }

    /** The current checkpoint is complete. */
    public void taken(CheckpointName name) {
        Check.that(name.slot() == underWaySlot, "the checkpoint that was asked for", name.slot(), underWaySlot);
        kept.removeIf(each -> each.slot() == staying.replacedSlot());
        keep(name, staying.count());
        underWaySlot = 0;
        awaited = false;
        boolean isEarly = staying.count() > KEPT;
        earlySlot = isEarly ? name.slot() : 0;
        if (!isEarly) {
            bytes -= bytesAtStart;
            commands -= commandsAtStart;
            isCountLost = false;
            share = share();
        }
        refused = false;
    }

    /** A peer's checkpoint was installed. */
    public void installed(CheckpointName name) {
        keep(name, KEPT);
        earlySlot = 0;
        isCountLost = false;
        recentCommands = 0;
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
        return kept.isEmpty() ? null : kept.getLast();
    }

    /**
     * The log up to this slot is no longer needed; 0 for none. The log after the older regular checkpoint is kept,
     * because a restart uses that one if the newest is damaged.
     */
    public long droppableSlot() {
        return kept.size() - (earlySlot == 0 ? 0 : 1) < KEPT
                ? 0
                : kept.getFirst().slot();
    }
}
