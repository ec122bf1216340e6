package io.lockservice.client.cli;

import static io.lockservice.process.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.process.CellProcesses;
import io.lockservice.process.Release;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The question before maintenance, and what the status says meanwhile. */
@Tag("long")
@Timeout(240)
class MayStopCommandTest {
    private static Ran run(CellProcesses cell, String line) {
        return Ran.of(cell.urls(), "", line.split(" "));
    }

    private static void awaitStatus(CellProcesses cell, String options, String pattern) {
        until(
                "the status has " + pattern,
                () -> run(cell, "status" + options).out(),
                out -> out.matches("(?s).*" + pattern + ".*"));
    }

    @Test
    void theAnswerIsNoFromAKillUntilTheReplicaIsBack(@TempDir Path directory) throws Exception {
        try (CellProcesses cell = new CellProcesses(directory)) {
            Files.writeString(cell.config(), Files.readString(cell.config()).replace("id: 1,", "id: 1, priority: 7,"));
            cell.startAll();
            cell.awaitAllReady();
            assertEquals(
                    "yes: replica 3 may stop\n",
                    run(cell, "may-stop 3 --wait 2m").succeeded().out());
            awaitStatus(cell, "", "HEARS 3 +PRIORITY\n1 +- +\\d+ ms +\\d+ ms +7\n");
            run(cell, "may-stop 9").failed(2, "not a member");
            run(cell, "may-stop 1 --wait soon").failed(2, "not a duration");

            long startNanos = System.nanoTime();
            run(cell, "may-stop 3 --settle 3s --wait 2m").succeeded();
            assertTrue(System.nanoTime() - startNanos >= 3_000_000_000L, "the answer waits for the whole time");
            Runnable crash = cell.process(3)::destroyForcibly;
            Ran unsettled = Ran.interrupted(
                    cell.urls(), "settling", crash, "may-stop", "2", "--settle", "10m", "--timeout", "60");
            assertEquals(1, unsettled.status(), unsettled::toString);

            cell.kill(3);
            Ran no = run(cell, "may-stop 2 --json --timeout 60");
            assertEquals(1, no.status(), no::toString);
            assertTrue(no.json().path("reason").asText().contains("replica 3 does not answer"), no::toString);
            run(cell, "may-stop 3 --wait 2m").succeeded();
            awaitStatus(cell, "", "replica 2 does not hear replica 3\nreplica 3 does not answer the leader\n");

            cell.kill(2);
            assertEquals(new Ran(1, "no: the cell has no leader\n", ""), run(cell, "may-stop 1 --timeout 3"));
            awaitStatus(cell, " --timeout 2", "replica 1 does not hear replica 2 or replica 3\n");

            cell.kill(1);
            run(cell, "may-stop 1 --timeout 1").failed(3, "no replica");
            Ran.interrupted(cell.urls(), "waiting", cell::startAll, "may-stop", "1", "--wait", "3m", "--timeout", "2")
                    .succeeded();
        }
    }

    @Test
    void anObserverCountsOnlyWhileItIsPromoted(@TempDir Path directory) throws Exception {
        try (CellProcesses cell = new CellProcesses(directory, "-XX:+UseSerialGC")) {
            cell.startAll();
            cell.awaitAllReady();
            cell.join(4);
            change(
                    cell,
                    "add 4 --observer --host 127.0.0.1 --bus " + cell.busPort(4) + " --http "
                            + cell.uri(4, "").getPort());
            awaitStatus(cell, "", "observer  replica 4, slots behind: 0, last contact .*\n4 +observer +\\S+ +yes +0 ");
            assertEquals("replica 4 is a voter\n", change(cell, "promote 4"));
            assertEquals("replica 3 is an observer\n", change(cell, "demote 3"));
            run(cell, "members promote 9").failed(1, "not-found");

            cell.kill(3);
            awaitStatus(cell, "", "may fail  1 more.*\n\nobserver 3 does not answer the leader\n");
            run(cell, "status").succeeded();
            run(cell, "may-stop 1 --wait 2m").succeeded();
            run(cell, "upgrade finish").succeeded();
            Ran.of(cell.urls(), "", "backup", directory.resolve("backup").toString())
                    .succeeded();
            run(cell, "members promote 3").failed(1, "replica-unavailable");

            cell.start(3);
            cell.awaitAnswer(3);
            cell.kill(4);
            assertEquals(1, run(cell, "may-stop 1 --timeout 60").status());
            run(cell, "may-stop 3 --wait 2m").succeeded();

            cell.kill(List.of(1, 2));
            awaitAdvice(cell, "only observers respond");
            run(cell, "may-stop 3 --timeout 2 --wait 2m").succeeded();
            cell.kill(3);
            cell.start(1);
            awaitAdvice(cell, "Start or reconnect replica 2 and replica 4;");
        }
    }

    @Test
    void statusSaysThatANewCellWaitsForItsObserver(@TempDir Path directory) throws Exception {
        try (CellProcesses cell = new CellProcesses(directory)) {
            cell.members(2);
            cell.observer(2);
            cell.start(1);

            awaitAdvice(cell, "every replica in its configuration file is running");
        }
    }

    /** The cell refuses while it finishes the last change. */
    private static String change(CellProcesses cell, String how) {
        return until("the cell accepts " + how, () -> run(cell, "members " + how), ran -> ran.status() == 0)
                .out();
    }

    private static void awaitAdvice(CellProcesses cell, String advice) {
        until(
                "the status says " + advice,
                () -> run(cell, "status --timeout 2"),
                ran -> ran.err().contains(advice));
    }

    @ParameterizedTest
    @MethodSource("io.lockservice.process.Release#onlyPrevious")
    @Tag("clients")
    void replicasOfThePreviousReleaseAreJudgedToo(Release release, @TempDir Path directory) throws Exception {
        try (CellProcesses cell = new CellProcesses(directory)) {
            cell.useRelease(release);
            cell.startAll();
            run(cell, "may-stop 3 --wait 2m").succeeded();
            cell.signal(3, "TERM");
            cell.awaitExit(3);
            cell.useCurrent();
            assertEquals(1, run(cell, "may-stop 2").status());
            cell.start(3);
            run(cell, "may-stop 2 --wait 2m").succeeded();
        }
    }
}
