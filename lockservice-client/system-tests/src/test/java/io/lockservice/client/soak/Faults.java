package io.lockservice.client.soak;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.process.CellProcesses;
import io.lockservice.process.Programs;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** What cloud machines do to replicas. Each method returns when its fault is over. Needs a network namespace of its own. */
final class Faults {
    private final CellProcesses cell;

    Faults(CellProcesses cell) {
        this.cell = cell;
    }

    void pause(List<Integer> ids, long ms) throws IOException, InterruptedException {
        stutter(ids, ms, 0, Duration.ofMillis(ms));
    }

    /** Again and again, the replicas stand still for {@code pauseMs} and run for {@code runMs}. */
    void stutter(List<Integer> ids, long pauseMs, long runMs, Duration length)
            throws IOException, InterruptedException {
        String pids =
                ids.stream().map(id -> Long.toString(cell.process(id).pid())).collect(joining(" "));
        run("for round in $(seq %d); do kill -STOP %s; sleep %s; kill -CONT %s; sleep %s; done"
                .formatted(length.toMillis() / (pauseMs + runMs), pids, pauseMs / 1e3, pids, runMs / 1e3));
    }

    /** All writes and syncs of these replicas wait. Each data directory must be a file system of its own. */
    void stallDisks(List<Integer> ids, long ms) throws IOException, InterruptedException {
        String each = "for disk in "
                + ids.stream().map(id -> "'" + cell.data(id) + "'").collect(joining(" "))
                + "; do fsfreeze %s \"$disk\"; done";
        // Nothing can end a process that waits for a frozen file system, so the shell thaws them in any case.
        run("thaw() { set +e; %s; }; trap thaw EXIT; %s; sleep %s"
                .formatted(each.formatted("-u"), each.formatted("-f"), ms / 1e3));
    }

    /** The network loses this part of the packets to and from the ports of these replicas. */
    void losePackets(List<Integer> ids, double part, Report.Step meanwhile) throws Exception {
        String rules = ids.stream()
                .flatMap(id -> Stream.of(cell.uri(id, "").getPort(), cell.busPort(id)))
                .flatMap(port -> Stream.of("--dport " + port, "--sport " + port))
                .map(port ->
                        "-A INPUT -p tcp " + port + " -m statistic --mode random --probability " + part + " -j DROP\n")
                .collect(joining());
        filter(rules);
        try {
            meanwhile.take();
        } finally {
            filter("");
        }
    }

    private static void filter(String rules) throws IOException, InterruptedException {
        run("printf '*filter\n%sCOMMIT\n' | %s".formatted(rules, Programs.require("iptables-restore", "iptables")));
    }

    private static void run(String script) throws IOException, InterruptedException {
        // In a session of its own, the shell gets its CPU time promptly.
        Programs.Result result = Programs.run(List.of("setsid", "-w", "bash", "-ec", script));
        assertEquals(0, result.status(), script + ": " + result.output());
    }
}
