package io.lockservice.client.cli;

import static io.lockservice.process.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.client.cli.shell.Shell;
import io.lockservice.client.testkit.LockServiceTest;
import io.lockservice.process.Programs;
import io.lockservice.process.RunningProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How a request to stop reaches the command of a {@code lockctl} that runs in a terminal. */
@Tag("long")
class StopSignalsTest extends CommandTest {
    private static final String NAME = "/ls/local/job";
    private static final String LOCK = "lock " + NAME + " --lease 60 --stop-timeout 1h";
    private static final String CTRL_C = "\3";
    private static final String WAITING = "waiting up to .* for the command to stop";

    /** Reports each signal, and ends when it has read a word from the terminal. */
    private static final String JOB = """
            for each in INT TERM HUP; do trap "echo got $each" $each; done
            echo begun under $PPID
            until [ "$word" ]; do read word < /dev/tty || [ -t 0 ] || exit; done
            echo cleaned
            """;

    private final List<RunningProgram> terminals = new ArrayList<>();
    private long lockctl;

    @AfterEach
    void closeTerminals() {
        terminals.forEach(RunningProgram::close);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                LOCK,
                "elect " + NAME + " --lease 60 --stop-timeout 1h",
                "register web 1 --address 127.0.0.1 --port 80 --stop-timeout 1h",
                "render template file --command-timeout 1h --stop-timeout 1h"
            })
    void ctrlCIsOneSignal(String line) throws Exception {
        Files.writeString(directory.resolve("template"), "text");
        RunningProgram terminal = start(line, JOB);
        terminal.type(CTRL_C);
        terminal.await(WAITING);
        finish(terminal, "INT", 130);
    }

    @Test
    void ctrlCEndsAShellsLoop() throws Exception {
        RunningProgram terminal = start(LOCK, JOB, "bash", "-c", "while :; do \"$@\"; exit 9; done", "bash");
        terminal.type(CTRL_C);
        terminal.await(WAITING);
        finish(terminal, "INT", 130);
    }

    /** A negative number is the process group. The last row has the order of systemd and {@code timeout}. */
    @ParameterizedTest
    @CsvSource({
        "kill -INT $0, TERM, 130",
        "kill -HUP -$0, HUP, 129",
        "kill -TERM $0; kill -TERM -$0, TERM, 143",
    })
    void aKillIsOneSignalAndTheLockLasts(String kill, String signal, int status) throws Exception {
        RunningProgram terminal = start(LOCK, JOB);
        send(kill);
        terminal.await(WAITING);
        run("lock", "--wait", "0", NAME, "--", "true").failed(1, "held by lockctl of");
        finish(terminal, signal, status);
    }

    @Test
    void anEarlierSignalToTheWitnessDoesNotCount() throws Exception {
        RunningProgram terminal = start(LOCK, JOB);
        List<ProcessHandle> before = witnesses();
        before.forEach(ProcessHandle::destroy);
        until("there is another witness", () -> !before.containsAll(witnesses()));
        send("kill $0");
        terminal.await(WAITING);
        finish(terminal, "TERM", 143);
    }

    @Test
    void processesThatCtrlCMissesGetTermAlthoughTheCommandEndsAtOnce() throws Exception {
        RunningProgram terminal = start(LOCK, """
                trap 'exit 1' INT
                echo begun under $PPID
                sh -c 'echo worker $$; exec sleep 600' &
                setsid env --default-signal sh -c 'echo worker $$; exec sleep 600' &
                wait
                """);
        List<String> workers = List.of(terminal.await("worker (\\d+)"), terminal.await("worker (\\d+)"));
        terminal.type(CTRL_C);
        assertEnds(terminal, 130);
        assertEquals(List.of(), Running.alive(workers));
        assertEquals(List.of(), terminal.all("(KILL)"));
    }

    @Test
    void aSecondCtrlCLeavesOnlyTheGracePeriod() throws Exception {
        RunningProgram terminal = start(LOCK + " --grace 0.2", JOB);
        terminal.type(CTRL_C);
        terminal.await(WAITING);
        terminal.type(CTRL_C);
        terminal.await("got KILL");
        assertEnds(terminal, 130);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "lock " + NAME + " --lease 60 --stop-timeout",
                "lock " + NAME + " --lease 60 --grace",
                "render template file --command-timeout 1h --stop-timeout"
            })
    void theLimitEndsWithAKillThatIsReported(String line) throws Exception {
        Files.writeString(directory.resolve("template"), "text");
        RunningProgram terminal = start(line + " 0.2", JOB);
        send("kill $0");
        terminal.await("did not stop within .*stop timeout.* got KILL");
        assertEnds(terminal, 143);
        assertEquals(List.of(), terminal.all("(" + WAITING + ")"));
    }

    @Test
    @LockServiceTest(replicas = 1)
    void anOutageDuringTheStopLeavesOnlyTheGracePeriod() throws Exception {
        RunningProgram terminal = start("lock " + NAME + " --stop-timeout 1h", JOB);
        send("kill $0");
        terminal.await(WAITING);
        cell.replicas().forEach(cell::stop);
        terminal.await("got KILL");
        assertEquals(List.of("TERM"), signals(terminal));
    }

    private RunningProgram start(String line, String script, String... caller)
            throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(List.of(caller));
        words.addAll(Programs.java(Main.class));
        words.addAll(List.of(("--timeout 60 " + line).split(" ", -1)));
        words.addAll(List.of("--", "sh", "-c", script));
        // A build in the background ignores INT, and lockctl would inherit that.
        String command =
                words.stream().map(Shell::quoted).collect(Collectors.joining(" ", "exec env --default-signal ", ""));
        ProcessBuilder builder = new ProcessBuilder(
                        Programs.require("script", "bsdutils").toString(), "-qefc", command, "/dev/null")
                .directory(directory.toFile());
        builder.environment().put("SHELL", "/bin/sh");
        builder.environment().put("LOCKSERVICE_CELL", String.join(",", cell.urls()));
        RunningProgram terminal = new RunningProgram(builder);
        terminals.add(terminal);
        lockctl = terminal.awaitNumber("begun under (\\d+)");
        // While lockctl is still starting the command, it cannot know whether a signal has reached that.
        until("lockctl is idle", () -> shell("grep -qs ') [RD] ' /proc/$0/task/*/stat") != 0);
        return terminal;
    }

    private void send(String kill) throws IOException, InterruptedException {
        assertEquals(0, shell(kill));
    }

    /** Runs a script whose {@code $0} is the process of {@code lockctl}. */
    private int shell(String script) throws IOException, InterruptedException {
        return Programs.run(List.of("sh", "-c", script, Long.toString(lockctl))).status();
    }

    private List<ProcessHandle> witnesses() {
        return ProcessHandle.of(lockctl)
                .orElseThrow()
                .children()
                .filter(child -> child.info().command().orElse("").endsWith("/cat"))
                .toList();
    }

    private void finish(RunningProgram terminal, String signal, int status) throws IOException, InterruptedException {
        terminal.type("end");
        terminal.await("cleaned");
        assertEnds(terminal, status);
        assertEquals(List.of(signal), signals(terminal));
    }

    private void assertEnds(RunningProgram terminal, int status) throws InterruptedException {
        assertEquals(status, terminal.exitStatus());
        terminal.awaitEndOfOutput();
        run("lock", "--wait", "0", NAME, "--", "true").done();
    }

    private static List<String> signals(RunningProgram terminal) {
        return terminal.all("got (INT|TERM|HUP)");
    }
}
