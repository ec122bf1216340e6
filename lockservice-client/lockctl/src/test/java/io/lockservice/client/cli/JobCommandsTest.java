package io.lockservice.client.cli;

import static io.lockservice.process.Capability.SHELL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.process.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code once} and {@code jobs} in this process. */
@Needs(SHELL)
@Tag("long")
class JobCommandsTest extends CommandTest {
    private static final String NAME = "/ls/local/app/report";

    private Path runs() {
        return directory.resolve("runs");
    }

    private String noting(String rest) {
        return "echo $LOCKSERVICE_TICK.$LOCKSERVICE_ATTEMPT >> " + runs() + "; " + rest;
    }

    private Ran tick(long number) {
        return run(
                "once",
                NAME,
                "--tick",
                Long.toString(number),
                "--",
                "sh",
                "-c",
                noting("test -n \"$LOCKSERVICE_TOKEN\""));
    }

    @Test
    void aCompletedTickIsSkippedSilentlyAndAMissedOneIsReported() throws IOException {
        tick(7).done();
        tick(9).done();
        assertEquals("", tick(7).done().out());
        tick(8).failed(1, "the later tick 9 has begun");
        assertEquals(List.of("7.1", "9.1"), Files.readAllLines(runs()));
        assertThat(run("jobs").done().out()).containsPattern("/app/report +9 +completed +\\S+Z on \\S+ in [\\d.]+ s");

        run("rm", NAME).done();
        tick(8).done();
    }

    @Test
    void startsThatAreCloseTogetherAreOneTick() throws IOException {
        for (int host = 0; host < 3; host++) {
            run("once", NAME, "--every", "1d", "--", "sh", "-c", noting("true")).done();
        }
        assertThat(Files.readAllLines(runs())).singleElement().asString().matches("\\d{8}00\\.1");
    }

    @Test
    void aSilentStandbyTakesOverAndTheFailedHostSucceedsToo() throws Exception {
        Path mayFail = directory.resolve("may-fail");
        String fails = noting("until [ -e " + mayFail + " ]; do sleep 0.05; done; exit 9");
        try (Running first = new Running(cell.urls(), "once", NAME, "--tick", "7", "--", "sh", "-c", fails)) {
            first.awaitLines(runs(), 1);
            run("once", NAME, "--tick", "7", "--wait", "0.2", "--", "true").failed(1, "was not completed in time");
            try (Running standby =
                    new Running(cell.urls(), "once", NAME, "--tick", "7", "--", "sh", "-c", noting("true"))) {
                standby.await(() -> run("locks").out().contains("waiting"));
                Files.createFile(mayFail);
                assertEquals(List.of(0, ""), List.of(standby.status(), standby.err()));
            }
            assertEquals(0, first.status());
            assertThat(first.err()).contains("attempt 1 of tick 7 has failed: the command exited with status 9");
        }
        assertEquals(List.of("7.1", "7.2"), Files.readAllLines(runs()));
    }

    @Test
    void aJobThatAlwaysFailsEndsWithTheStatusOfItsCommand() throws IOException {
        run("once", NAME, "--tick", "7", "--every", "1s", "--", "sh", "-c", noting("exit 9"))
                .failedAfterWaiting(9, "has failed 3 times");
        tick(7).failed(1, "tick-failed");
        run("once", NAME, "--tick", "8", "--attempts", "1", "--", "/no/such/program")
                .failedAfterWaiting(127, "/no/such/program");
        assertEquals(List.of("7.1", "7.2", "7.3"), Files.readAllLines(runs()));
        assertEquals("failed", run("jobs", "--json").json().at("/jobs/0/status").asText());
    }

    @Test
    void aCommandThatIsStoppedHasFailedWhateverItsStatus() {
        run(
                        "once",
                        NAME,
                        "--tick",
                        "7",
                        "--attempts",
                        "1",
                        "--max-hold",
                        "0.5",
                        "--",
                        "sh",
                        "-c",
                        "trap 'exit 0' TERM; sleep 30 & wait")
                .failedAfterWaiting(1, "maximum hold time");
    }

    @Test
    void mistakesAreUsageErrors() {
        run("once", NAME, "--", "true").failed(2, "give --every");
        run("once", NAME, "--every", "0.5", "--", "true").failed(2, "--every must be 1 to");
        run("once", NAME, "--tick", "-1", "--", "true").failed(2, "a tick must be 0 to");
        run("once", NAME, "--tick", "1", "--attempts", "0", "--", "true").failed(2, "--attempts must be 1 to");
    }
}
