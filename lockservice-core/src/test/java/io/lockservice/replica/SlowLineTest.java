package io.lockservice.replica;

import static io.lockservice.sim.cluster.Scheduler.MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.Answer;
import io.lockservice.api.ClientCall;
import io.lockservice.api.Condition;
import io.lockservice.api.Content;
import io.lockservice.api.Name;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.replica.line.SendQueue;
import io.lockservice.settings.Setting;
import io.lockservice.settings.Settings;
import io.lockservice.sim.cluster.Cluster;
import io.lockservice.sim.cluster.Conditions;
import io.lockservice.sim.cluster.Host;
import io.lockservice.sim.cluster.Observer;
import io.lockservice.sim.cluster.ProductionReplica;
import io.lockservice.sim.cluster.Trace;
import io.lockservice.sim.cluster.Tuning;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** With default settings, each byte crosses a slow line about once, and the replica behind it keeps its leader. */
@Tag("long")
final class SlowLineTest {
    private static final int FAR = 3;
    private static final int TOTAL_BYTES = 3_000_000;

    /** Mbit/s, the round trip in milliseconds, and the size of a file. */
    @Retention(RetentionPolicy.RUNTIME)
    @ParameterizedTest(name = "{0} Mbit/s, {1} ms, files of {2} bytes")
    @CsvSource({"1, 2, 30000", "1, 150, 250000", "4, 2, 125000", "4, 150, 1500000", "10, 40, 250000", "20, 150, 30000"})
    private @interface OnEachLine {}

    private final Cluster cluster = new Cluster(
            Conditions.calm(3).with(Settings.DEFAULT), 1, ProductionReplica::new, new Observer() {}, Trace.OFF);

    @BeforeEach
    void start() {
        for (Host host : cluster.hosts()) {
            host.tune(new Tuning(Settings.DEFAULT.with(Setting.FILES_MAX_CONTENT_BYTES, 2 << 20), 1_000));
            host.start();
        }
        leadWithFirst();
    }

    private void leadWithFirst() {
        cluster.awaitLeader();
        cluster.run(2_000);
        cluster.ask(1, ClientCall.of(new Request.MoveLeader(1)));
        cluster.run(2_000);
        assertEquals(1, cluster.leader());
    }

    @OnEachLine
    void theLog(int mbit, int roundTripMs, int fileBytes) {
        cluster.crash(FAR);
        cluster.run(1_000);
        fill(fileBytes);
        narrow(mbit, roundTripMs);
        cluster.restart(FAR);
        follow(mbit, this::isUpToDate);
        // A new process does not know the round trip yet. On a long line it may ask two peers for its first entry.
        assertCarried(TOTAL_BYTES, roundTripMs > 100 ? fileBytes : 0);
    }

    @OnEachLine
    void aCheckpoint(int mbit, int roundTripMs, int fileBytes) {
        fill(fileBytes);
        for (Host host : cluster.hosts()) {
            host.offer(new Input.CheckpointWanted());
            cluster.run(2_000);
            host.crash();
            host.start();
        }
        leadWithFirst();
        cluster.host(FAR).wipe();
        narrow(mbit, roundTripMs);
        cluster.restart(FAR);
        follow(mbit, this::isUpToDate);
        assertOnce(TOTAL_BYTES);
        assertTrue(cluster.host(FAR).disk().checkpoints().newestSlot() > 0);
    }

    @OnEachLine
    void writesThatTheOthersDecide(int mbit, int roundTripMs, int fileBytes) {
        narrow(mbit, roundTripMs);
        fill(fileBytes);
        follow(mbit, this::isUpToDate);
        assertOnce(TOTAL_BYTES);
    }

    @OnEachLine
    void writesThatNeedItsVote(int mbit, int roundTripMs, int fileBytes) {
        cluster.crash(2);
        narrow(mbit, roundTripMs);
        callForEachFile(mbit, fileBytes, 1, file -> write(file, fileBytes));
        assertOnce(TOTAL_BYTES);
    }

    @OnEachLine
    void forwardedReadsOfItsClients(int mbit, int roundTripMs, int fileBytes) {
        cluster.host(FAR).forwardReads(true);
        fill(fileBytes);
        cluster.run(1_000);
        narrow(mbit, roundTripMs);
        callForEachFile(mbit, fileBytes, FAR, file -> ClientCall.of(new Request.ReadFile(name(file))));
        assertOnce(TOTAL_BYTES);
    }

    /** Each travels to the leader as a call, and back as a proposal. */
    @OnEachLine
    void writesOfItsClients(int mbit, int roundTripMs, int fileBytes) {
        narrow(mbit, roundTripMs);
        callForEachFile(mbit, fileBytes, FAR, file -> write(file, fileBytes));
        follow(mbit, this::isUpToDate);
        assertOnce(2 * TOTAL_BYTES);
    }

    @Test
    void aReplicaThatLacksMuchDoesNotKeepTheCellWaitingAsItsLeader() {
        narrow(2, 2);
        fill(250_000);
        cluster.run(500);
        cluster.ask(1, ClientCall.of(new Request.MoveLeader(FAR)));
        cluster.crash(1);
        assertInstanceOf(Reply.Written.class, cluster.ask(2, write(0, 1)).reply());
    }

    @Test
    void aLeaderStaysIfItsDiskIsSlowButStillFasterThanTheLine() {
        cluster.crash(2);
        narrow(4, 2);
        cluster.run(5_000);
        cluster.host(1).disk().speed(2_000 * MS);
        AtomicReference<@Nullable Answer> answer = cluster.call(1, write(0, 2_000_000), 60_000);
        long epoch = cluster.status(1).epoch();
        cluster.run(100);
        cluster.host(1).disk().speed(MS);
        follow(4, () -> answer.get() != null);
        assertEquals(epoch, cluster.status(1).epoch());
        assertOnce(2_000_000);
    }

    /** The entry of the term that has ended would delay the election, and then travel again. */
    @Test
    void anElectionDuringALargeEntryCostsOnlyThePartThatHasLeft() {
        cluster.crash(2);
        narrow(1, 2);
        long epoch = cluster.status(1).epoch();
        // The call ends before the election. A retry would be an entry of its own.
        cluster.call(1, write(0, 2_000_000), 1_000);
        cluster.network().cut(FAR, 1);
        cluster.run(2_500);
        cluster.network().mend();
        cluster.run(20_000);

        assertEquals(epoch + 1, cluster.status(1).epoch());
        assertOnce(2_000_000);
    }

    /** A full line has such round trips, whatever its length. */
    @Test
    void aLeaderIsElectedIfEachAnswerArrivesAfterTheNextProbe() {
        narrow(4, 500);
        cluster.run(5_000);
        cluster.crash(1);
        cluster.run(10_000);

        assertTrue(cluster.status(2).leader() > 1);
    }

    private void callForEachFile(int mbit, int fileBytes, int through, IntFunction<ClientCall> call) {
        for (int file = 0; file < TOTAL_BYTES / fileBytes; file++) {
            AtomicReference<@Nullable Answer> answer = cluster.call(through, call.apply(file), 60_000);
            follow(mbit, () -> answer.get() != null);
            assertFalse(Objects.requireNonNull(answer.get()).reply() instanceof Reply.Failed, answer::toString);
        }
    }

    private void narrow(int mbit, int roundTripMs) {
        cluster.network().narrow(FAR, mbit * 125_000L, roundTripMs * MS / 2, SendQueue.MIN_ENVELOPE_BYTES);
    }

    private void fill(int fileBytes) {
        for (int file = 0; file < TOTAL_BYTES / fileBytes; file++) {
            assertInstanceOf(
                    Reply.Written.class, cluster.ask(1, write(file, fileBytes)).reply());
        }
    }

    private static ClientCall write(int file, int bytes) {
        return ClientCall.of(
                new Request.WriteFile(name(file), new Content(new byte[bytes]), Condition.NONE, false, false));
    }

    private static Name name(int file) {
        return Name.root(Conditions.CELL).child("file" + file);
    }

    private boolean isUpToDate() {
        return cluster.status(FAR).appliedSlot() == cluster.status(1).appliedSlot();
    }

    /** Runs for at most twice the time that the line needs, and some seconds for round trips. */
    private void follow(int mbit, BooleanSupplier isDone) {
        boolean hadLeader = false;
        for (long leftMs = 5_000 + 2L * TOTAL_BYTES / (mbit * 125L); !isDone.getAsBoolean(); leftMs -= 10) {
            assertTrue(leftMs > 0, "the line is not used well");
            cluster.run(10);
            int leader = cluster.status(FAR).leader();
            assertTrue(leader == 1 || (leader == 0 && !hadLeader), "the replica has lost its leader");
            hadLeader = leader == 1;
        }
    }

    private void assertOnce(int bytes) {
        assertCarried(bytes, 0);
    }

    private void assertCarried(int bytes, int repeatedBytes) {
        // Copies may still be waiting.
        cluster.run(10_000);
        long carried = cluster.network().carriedBytes();
        assertTrue(carried >= bytes && carried <= bytes * 1.25 + repeatedBytes, carried + " bytes on the line");
    }
}
