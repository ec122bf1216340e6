package io.lockservice.server;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.Answer;
import io.lockservice.api.ClientCall;
import io.lockservice.api.Name;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.log.DiskSpace;
import io.lockservice.replica.CellId;
import io.lockservice.replica.ReplicaStatus;
import io.lockservice.request.SessionOrigin;
import io.lockservice.server.driver.CheckpointProgress;
import io.lockservice.server.driver.CheckpointStorage;
import io.lockservice.server.driver.ReplicaCalls;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A fake replica that gives the answers a test sets, and records the calls it gets. At first it answers "done". */
public final class ScriptedReplica implements ReplicaCalls {
    /** The revision in every answer. */
    public static final long REVISION = 42;
    /** The epoch in every answer. */
    public static final long EPOCH = 7;
    /** The leader in every answer. */
    public static final int LEADER = 2;
    /** The state of the cell in the status. */
    public static final Reply.CellState SEEN =
            new Reply.CellState(List.of(), Reply.CellState.UNKNOWN_TOLERANCE, 3, 4, 5);

    private static final ReplicaStatus FOLLOWER = new ReplicaStatus("follower", LEADER, true, "", 10, 10, 41, 6, SEEN);

    private volatile @Nullable Reply now;
    private volatile SessionOrigin origin = SessionOrigin.UNKNOWN;
    private volatile boolean hasCaughtUp = true;

    /** A call to the replica, and where its answer goes. */
    public record Asked(ClientCall call, long timeoutMs, long maxStaleMs, Consumer<Answer> answer) {}

    private final LinkedBlockingQueue<Asked> asked = new LinkedBlockingQueue<>();
    private final List<Asked> all = new CopyOnWriteArrayList<>();
    private volatile Function<ClientCall, Reply> script = call -> new Reply.Done();
    private final CountDownLatch gone = new CountDownLatch(1);
    private final List<LongConsumer> watching = new CopyOnWriteArrayList<>();
    private volatile boolean silent;
    private volatile Supplier<CheckpointStorage.@Nullable Stored> checkpoint = () -> null;
    private volatile long checkpointRevision;
    private volatile @Nullable CompletableFuture<Void> checkpointsHeld;
    private volatile Supplier<ReplicaStatus> status = () -> FOLLOWER;

    /** Sets how calls are answered from now on. */
    public void answer(Function<ClientCall, Reply> next) {
        silent = false;
        script = next;
    }

    /** Refuses calls from now on. */
    public void refuse(ProblemCode code) {
        answer(call -> new Reply.Failed(new Problem(code, "refused by the test")));
    }

    /** Leaves calls unanswered from now on: the test answers those that it takes with {@link #next}. */
    public void keepSilent() {
        silent = true;
    }

    /** Sets the status from now on. */
    public void status(Supplier<ReplicaStatus> next) {
        status = next;
    }

    /** Makes the status show this cell id. */
    public void knowCell(long id, boolean isReady) {
        status(() -> new ReplicaStatus(
                "follower",
                2,
                isReady,
                "",
                1,
                1,
                1,
                1,
                SEEN,
                ReplicaStatus.Duties.NONE,
                ReplicaStatus.Heap.UNLIMITED,
                DiskSpace.ENOUGH,
                ReplicaStatus.Locks.NONE,
                new CellId(id),
                -1,
                ReplicaStatus.Hiccups.NONE));
    }

    /** Lets this replica know sessions only once somebody has waited for a revision. They then have this origin. */
    public void lagBehind(SessionOrigin later) {
        origin = later;
        hasCaughtUp = false;
    }

    @Override
    public @Nullable SessionOrigin originOf(String session) {
        return hasCaughtUp ? origin : null;
    }

    /** Forgets the recorded calls. */
    public void forget() {
        asked.clear();
        all.clear();
    }

    /** The number of recorded calls. */
    public int calls() {
        return all.size();
    }

    /** Takes the next recorded call, and waits for it if there is none yet. */
    public Asked next() {
        try {
            Asked next = asked.poll(10, TimeUnit.SECONDS);
            if (next == null) {
                throw new AssertionError("the replica was not called");
            }
            return next;
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    /** An answer of this replica. */
    public static Answer answer(Reply reply) {
        return new Answer(reply, REVISION, EPOCH, LEADER, LEADER);
    }

    @Override
    public Runnable whenApplied(long revision, Runnable then) {
        hasCaughtUp = true;
        then.run();
        return () -> {};
    }

    @Override
    public Runnable watch(Request.ReadEvents what, LongConsumer happened) {
        watching.add(happened);
        return () -> watching.remove(happened);
    }

    /** Tells all watches that there are changes. */
    public void happen() {
        List.copyOf(watching).forEach(watch -> watch.accept(0));
    }

    /** The number of watches. */
    public int watching() {
        return watching.size();
    }

    @Override
    public Runnable call(ClientCall call, long timeoutMs, long maxStaleMs, Consumer<Answer> answer) {
        Asked now = new Asked(call, timeoutMs, maxStaleMs, answer);
        all.add(now);
        asked.add(now);
        if (!silent) {
            answer.accept(answer(script.apply(call)));
        }
        return gone::countDown;
    }

    /** Waits until a client disconnects before it gets its answer. */
    public void awaitGone() throws InterruptedException {
        assertTrue(gone.await(10, TimeUnit.SECONDS), "a client has disconnected");
    }

    /** Sets what a request for a checkpoint gets from now on; null if none can be written. */
    public void checkpoint(Supplier<CheckpointStorage.@Nullable Stored> next) {
        checkpoint = next;
    }

    /** The revision that the last checkpoint had to contain. */
    public long checkpointRevision() {
        return checkpointRevision;
    }

    /** Lets requests for a checkpoint wait, 40 % through its writing, until the returned action runs. */
    public Runnable holdCheckpoints() {
        CompletableFuture<Void> held = new CompletableFuture<>();
        checkpointsHeld = held;
        return () -> held.complete(null);
    }

    @Override
    public Runnable checkpoint(long revision, Consumer<CheckpointStorage.@Nullable Stored> taken) {
        checkpointRevision = revision;
        CompletableFuture<Void> held = checkpointsHeld;
        if (held == null) {
            taken.accept(checkpoint.get());
            return () -> {};
        }
        CompletableFuture<Void> waiting = held.thenRun(() -> taken.accept(checkpoint.get()));
        return () -> {
            waiting.cancel(false);
            gone.countDown();
        };
    }

    @Override
    public CheckpointProgress checkpointProgress(long revision) {
        return new CheckpointProgress(CheckpointProgress.Step.WRITING, 40);
    }

    /** What a read between two steps gets from now on. */
    public void hasNow(Reply reply) {
        now = reply;
    }

    @Override
    public @Nullable Reply readNow(ClientCall call) {
        return now;
    }

    @Override
    public boolean mayRead(Name name, String principal) {
        return true;
    }

    @Override
    public ReplicaStatus status() {
        return status.get();
    }
}
