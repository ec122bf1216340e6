package io.lockservice.server.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.log.CheckpointName;
import io.lockservice.server.LogLines;
import io.lockservice.server.driver.CheckpointProgress.Step;
import io.lockservice.server.driver.CheckpointStorage.Stored;
import io.lockservice.server.driver.CheckpointStorage.Writing;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class CheckpointWaitsTest {
    private static final long SECOND = 1_000_000_000;
    private static final long NODES = 1_000;

    private final ScriptedCheckpoints disk = new ScriptedCheckpoints();
    private final List<String> got = new ArrayList<>();

    @SuppressWarnings("UnnecessaryLambda") // A wait is removed by the identity of its caller.
    private final Consumer<@Nullable Stored> caller =
            stored -> got.add(stored == null ? "none" : "revision " + stored.revision());

    private int requests;
    private final CheckpointWaits waits = new CheckpointWaits(disk, () -> requests++);
    private long revision = 10;
    private long gathered;
    private long fetched;
    private long nowNanos;

    @Test
    void aCallerWaitsForHoursWhileAnyPartOfTheWorkAdvances() {
        waits.add(5_000, caller);
        run(1_000, second -> fetched = second);
        run(5_000, second -> revision++);
        run(1_000, second -> gathered = second);
        run(5_000, second -> disk.writing = new Writing(5_000, 1, false, 0, second / 50));
        assertEquals(List.of(), got);
        complete(5_000);
        assertEquals(List.of("revision 5000"), got);
        assertEquals(1, requests);
    }

    @Test
    void aWriterThatHangsEndsTheWaitAlthoughTheCellGoesOn() {
        try (LogLines log = new LogLines(CheckpointWaits.class.getName())) {
            waits.add(10, caller);
            disk.writing = new Writing(10, 250, false, 0, 1);
            run(CheckpointWaits.STALLED_SECONDS, second -> revision++);
            assertEquals(List.of(), got);
            run(1, second -> revision++);
            assertEquals(List.of("none"), got);
            assertEquals(
                    1,
                    log.containing("has not advanced for 60 s (writing, 25 %)").size());
        }
        waits.add(10, caller);
        run(1, second -> {});
        assertEquals(List.of("none"), got, "a new wait has its own time");
        assertEquals(2, requests);
    }

    @Test
    void aReplicaThatStaysBehindEndsTheWait() {
        try (LogLines log = new LogLines(CheckpointWaits.class.getName())) {
            waits.add(11, caller);
            run(CheckpointWaits.STALLED_SECONDS + 1, second -> {});
            assertEquals(List.of("none"), got);
            assertEquals(1, log.containing("has stayed at revision 10").size());
            assertEquals(0, requests);
        }
    }

    @Test
    void aPauseOfTheProcessDoesNotEndTheWait() {
        waits.add(10, caller);
        run(1, second -> {});
        run(1, second -> nowNanos += 600 * SECOND);
        assertEquals(List.of(), got);
    }

    @Test
    void aRetryGetsTheCheckpointThatItsFirstAttemptCaused() {
        waits.add(10, caller);
        run(1, second -> {});
        waits.remove(10, caller);
        run(5, second -> revision++);
        waits.add(10, caller);
        run(5, second -> revision++);
        waits.remove(10, caller);
        complete(10);
        assertEquals(List.of(), got);
        waits.add(10, caller);
        run(1, second -> revision++);
        assertEquals(List.of("revision 10"), got);
        assertEquals(1, requests);
    }

    @Test
    void aLaterCallerDoesNotGetACheckpointThatLacksItsRevision() {
        waits.add(10, caller);
        run(1, second -> {});
        waits.add(11, caller);
        run(1, second -> revision = 11);
        complete(10);
        assertEquals(List.of("revision 10"), got);
        complete(11);
        assertEquals(List.of("revision 10", "revision 11"), got);
        assertEquals(2, requests);
    }

    @Test
    void theProgressNamesEachStep() {
        waits.add(20, caller);
        run(1, second -> {});
        assertEquals(new CheckpointProgress(Step.CATCHING_UP, 50), waits.progress(20));
        run(1, second -> revision = 20);
        disk.writing = new Writing(10, 1_000, true, 500, 1);
        assertEquals(new CheckpointProgress(Step.QUEUED, 75), waits.progress(20));
        disk.writing = null;
        run(1, second -> gathered = 100);
        assertEquals(new CheckpointProgress(Step.GATHERING, 10), waits.progress(20));
        disk.writing = new Writing(20, 3_000, false, 0, 1);
        assertEquals(new CheckpointProgress(Step.WRITING, 99), waits.progress(20), "not all records are nodes");
        disk.writing = new Writing(20, 4_000, true, 1_000, 1);
        assertEquals(new CheckpointProgress(Step.VERIFYING, 25), waits.progress(20));
    }

    private void run(long seconds, LongConsumer eachSecond) {
        for (long second = 0; second < seconds; second++) {
            nowNanos += SECOND;
            eachSecond.accept(second);
            waits.serve(new CheckpointWaits.Seen(revision, NODES, gathered, fetched), nowNanos);
        }
    }

    private void complete(long of) {
        disk.newest = new Stored(new CheckpointName(of, 1, 1), Path.of("checkpoint"), of, 1);
        disk.writing = null;
        run(1, second -> {});
    }
}
