package io.lockservice.server.driver;

import io.lockservice.server.driver.CheckpointProgress.Step;
import io.lockservice.server.driver.CheckpointStorage.Stored;
import io.lockservice.server.driver.CheckpointStorage.Writing;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Callers that wait for a checkpoint with at least a given revision. They get the newest checkpoint if it has that revision.
 * Otherwise a new one is taken once the replica has applied it. The time for that grows with the state, so a wait has no limit
 * while the work advances. The work also continues if its caller leaves, so that a retry does not start from nothing.
 *
 * <p>Threading: the replica's event loop.
 */
final class CheckpointWaits {
    /** All waits end if the work has not advanced for this long. */
    static final long STALLED_SECONDS = 60;

    private static final long SECOND_NANOS = 1_000_000_000;
    private static final long NOT_ASKED = -1;

    private static final Logger LOG = System.getLogger(CheckpointWaits.class.getName());

    private final CheckpointStorage checkpoints;
    private final Runnable want;

    /** The callers by the revision that they need. A list is empty if its callers have left. */
    private final NavigableMap<Long, List<Consumer<@Nullable Stored>>> wanted = new TreeMap<>();

    /** A checkpoint with at least this revision is being written. */
    private long askedRevision = NOT_ASKED;

    private Seen seen = new Seen(0, 0, 0, 0);
    private @Nullable Mark mark;
    private long servedNanos;
    private long stalledNanos;

    /**
     * The replica after a step.
     *
     * @param revision what it has applied
     * @param nodes the number of nodes in its state
     * @param gatheredNodes how many of them it has gathered for the next checkpoint
     * @param fetchedBytes how much it has fetched of a peer's checkpoint
     */
    record Seen(long revision, long nodes, long gatheredNodes, long fetchedBytes) {}

    /** Changes whenever the work for the oldest request advances. */
    private record Mark(
            long revision,
            long gatheredNodes,
            long fetchedBytes,
            @Nullable Writing writing) {}

    /** {@code want} requests a checkpoint of the current state. */
    CheckpointWaits(CheckpointStorage checkpoints, Runnable want) {
        this.checkpoints = checkpoints;
        this.want = want;
    }

    /** Adds a caller. {@code taken} is called once, with null if the wait is given up. */
    void add(long revision, Consumer<@Nullable Stored> taken) {
        if (wanted.isEmpty()) {
            mark = null;
        }
        wanted.computeIfAbsent(revision, _ -> new ArrayList<>()).add(taken);
    }

    /** Removes a caller without calling it. */
    void remove(long revision, Consumer<@Nullable Stored> taken) {
        List<Consumer<@Nullable Stored>> callers = wanted.get(revision);
        if (callers != null) {
            callers.remove(taken);
        }
    }

    /** Whether no checkpoint is wanted. */
    boolean isEmpty() {
        return wanted.isEmpty();
    }

    /** Answers, requests a checkpoint, or gives up. Called after each step unless {@link #isEmpty}. */
    void serve(Seen now, long nowNanos) {
        seen = now;
        Stored newest = checkpoints.newest();
        if (newest != null) {
            answer(wanted.headMap(newest.revision(), true), newest);
        }
        if (wanted.isEmpty()) {
            askedRevision = NOT_ASKED;
            return;
        }
        Long reached = wanted.floorKey(now.revision());
        if (reached != null && reached > askedRevision) {
            askedRevision = now.revision();
            want.run();
        }
        giveUpIfStalled(wanted.firstKey(), nowNanos);
    }

    private void giveUpIfStalled(long revision, long nowNanos) {
        Mark now = new Mark(
                Math.min(seen.revision(), revision), seen.gatheredNodes(), seen.fetchedBytes(), checkpoints.writing());
        // Steps are less than a second apart. A longer gap is a pause of the process, in which the writer could not
        // work.
        stalledNanos = now.equals(mark) ? stalledNanos + Math.min(SECOND_NANOS, nowNanos - servedNanos) : 0;
        mark = now;
        servedNanos = nowNanos;
        if (stalledNanos < STALLED_SECONDS * SECOND_NANOS) {
            return;
        }
        CheckpointProgress at = progress(revision);
        giveUp(
                at.step() == Step.CATCHING_UP
                        ? "this replica has stayed at revision " + seen.revision() + " for " + STALLED_SECONDS
                                + " s. Check its connection to the other replicas"
                        : "the work has not advanced for " + STALLED_SECONDS + " s ("
                                + at.step().label() + ", " + at.percent()
                                + " %). Check the disk of the data directory");
    }

    /** How far the checkpoint for {@code revision} is. */
    CheckpointProgress progress(long revision) {
        if (seen.revision() < revision) {
            return CheckpointProgress.of(Step.CATCHING_UP, seen.revision(), revision);
        }
        Writing file = checkpoints.writing();
        if (file == null) {
            return CheckpointProgress.of(Step.GATHERING, seen.gatheredNodes(), seen.nodes());
        }
        long records = file.isWritten() ? file.writtenRecords() : Math.max(file.writtenRecords(), seen.nodes());
        if (file.revision() < revision) {
            return CheckpointProgress.of(Step.QUEUED, file.writtenRecords() + file.verifiedRecords(), 2 * records);
        }
        return file.isWritten()
                ? CheckpointProgress.of(Step.VERIFYING, file.verifiedRecords(), records)
                : CheckpointProgress.of(Step.WRITING, file.writtenRecords(), records);
    }

    /** The replica has forgotten the requests, so those that remain are made again. */
    void askAgain() {
        askedRevision = NOT_ASKED;
    }

    /** Logs {@code why}, and passes null to all callers. */
    void giveUp(String why) {
        if (!wanted.isEmpty()) {
            LOG.log(
                    Level.WARNING,
                    "gave up waiting for a checkpoint of revision {0}: {1}",
                    Long.toString(wanted.firstKey()),
                    why);
        }
        askedRevision = NOT_ASKED;
        answer(wanted, null);
    }

    /** Drops all callers without calling them. */
    void forget() {
        wanted.clear();
    }

    private static void answer(Map<Long, List<Consumer<@Nullable Stored>>> waits, @Nullable Stored stored) {
        List<Consumer<@Nullable Stored>> callers = new ArrayList<>();
        waits.values().forEach(callers::addAll);
        waits.clear();
        callers.forEach(each -> each.accept(stored));
    }
}
