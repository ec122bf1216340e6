package io.lockservice.server.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.process.CellProcesses;
import io.lockservice.process.Programs;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Counts the system calls that move data for each request. A single replica sends no heartbeats, so these counts do not depend on
 * the speed of the machine. Those of {@code futex} and {@code epoll_wait} do, and are left out.
 */
@Tag("slow")
final class SystemCallsTest {
    private static final int REQUESTS = 200;
    private static final String SYNCS = "fsync,fdatasync";
    private static final String TRANSFERS = "read,readv,recvfrom,recvmsg,write,writev,sendto,sendmsg,pread64,pwrite64";

    /** With {@code -y}, strace shows what each descriptor stands for. */
    private static final Pattern CALL = Pattern.compile("(\\w+)\\(\\d+<([^>]*)>");

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private record Calls(long sockets, long journal, long syncs) {}

    @Test
    void aWriteNeedsOneSyncAndAReadNoDisk(@TempDir Path directory) throws Exception {
        Programs.require("strace", "strace");
        try (CellProcesses cell = new CellProcesses(directory)) {
            cell.startAlone(1);
            cell.awaitAnswer(1);
            HttpRequest.Builder file = HttpRequest.newBuilder(cell.uri(1, "/v1/files/ls/local/file"));
            HttpRequest write = file.copy()
                    .PUT(HttpRequest.BodyPublishers.ofByteArray(new byte[256]))
                    .build();

            Calls writes = trace(cell.process(1), write, directory.resolve("writes"));
            assertTrue(writes.syncs() >= REQUESTS, "a write was acknowledged without a sync: " + writes);
            // The head and the body of a request may arrive separately.
            assertTrue(
                    writes.syncs() < 1.5 * REQUESTS
                            && writes.journal() < 1.5 * REQUESTS
                            && writes.sockets() < 4 * REQUESTS,
                    writes.toString());

            Calls reads = trace(cell.process(1), file.build(), directory.resolve("reads"));
            assertTrue(
                    reads.syncs() + reads.journal() < REQUESTS / 4 && reads.sockets() < 3 * REQUESTS, reads.toString());
        }
    }

    private Calls trace(Process replica, HttpRequest request, Path output) throws Exception {
        Process strace = new ProcessBuilder(
                        "strace",
                        "-fy",
                        "-s0",
                        "-etrace=" + SYNCS + "," + TRANSFERS,
                        "-o" + output,
                        "-p" + replica.pid())
                .start();
        try {
            String said =
                    String.valueOf(strace.errorReader(StandardCharsets.UTF_8).readLine());
            assertTrue(said.contains("attached"), "this test traces a process, so run it as root: " + said);
            for (int i = 0; i < REQUESTS; i++) {
                assertEquals(
                        2,
                        http.send(request, HttpResponse.BodyHandlers.discarding())
                                        .statusCode()
                                / 100);
            }
        } finally {
            strace.toHandle().destroy();
            strace.waitFor();
        }
        List<MatchResult> calls =
                CALL.matcher(Files.readString(output)).results().toList();
        // The next segment and the reserve are filled in the background, under other names.
        List<String> ofJournal = calls.stream()
                .filter(call -> call.group(2).endsWith(".journal"))
                .map(call -> call.group(1))
                .toList();
        long syncs = ofJournal.stream().filter(SYNCS::contains).count();
        return new Calls(
                calls.stream()
                        .filter(call -> call.group(2).startsWith("socket:"))
                        .count(),
                ofJournal.size() - syncs,
                syncs);
    }
}
