package io.lockservice.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.local.LocalCell;
import io.lockservice.process.Programs;
import io.lockservice.process.Waiting;
import io.lockservice.server.backup.OfflineBackup;
import io.lockservice.server.config.Invocation;
import io.lockservice.server.storage.DataFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
final class WayBackTest {
    /** A backup causes a regular checkpoint, as a large deletion does. */
    @Test
    void aDeletedFileComesBackThroughAPipeAfterLaterCheckpointsAndARestart(@TempDir Path directory) throws Exception {
        try (LocalCell cell = new LocalCell(directory, 1, "journal: {segmentBytes: 16777216}")) {
            cell.start(1);
            cell.awaitReady(1);
            writeAndBackUp(cell, 1);
            cell.send(1, "PUT", "/v1/files/ls/test/shop", "wanted");
            cell.send(1, "DELETE", "/v1/nodes/ls/test/shop", "");
            writeAndBackUp(cell, 80);
            writeAndBackUp(cell, 1);
            Path firstSegment = DataFile.JOURNAL.in(cell.data(1)).resolve("segment-0000000000000001.journal");
            Waiting.until("the journal drops the deletion", () -> !Files.exists(firstSegment));
            cell.stop(1);
            cell.start(1);
            cell.awaitReady(1);
            cell.stop(1);
            Path copy = Files.move(cell.data(1), directory.resolve("copy"));

            List<String> lines = new ArrayList<>();
            OfflineBackup.run(new Invocation.Backup(copy, null, null, null, null), lines::add);
            String slot = lines.stream()
                    .filter(line -> line.contains("delete-node"))
                    .findFirst()
                    .orElseThrow()
                    .split(" ", 2)[0];
            Path log = directory.resolve("log");
            for (Process each : ProcessBuilder.startPipeline(List.of(
                    server(log, "backup", "--data=" + copy, "--before-slot=" + slot, "--to", "-"),
                    server(
                                    log,
                                    "restore",
                                    "--from",
                                    "-",
                                    "--data=" + cell.data(1),
                                    "--replica=1",
                                    "--config=" + directory.resolve("cell.yaml"))
                            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))))) {
                assertEquals(0, each.waitFor(), Files.readString(log));
            }

            assertTrue(Files.readString(log).contains("can repeat: the numbers in sequential names"));
            cell.start(1);
            cell.awaitReady(1);
            assertEquals(
                    "wanted", cell.send(1, "GET", "/v1/files/ls/test/shop", "").body());
        }
    }

    private static void writeAndBackUp(LocalCell cell, int writes) throws Exception {
        for (int i = 0; i < writes; i++) {
            cell.send(1, "PUT", "/v1/files/ls/test/other", "x".repeat(250_000));
        }
        assertEquals(200, cell.send(1, "GET", "/v1/cell/checkpoint", "").statusCode());
    }

    private static ProcessBuilder server(Path log, String... arguments) {
        List<String> command = Programs.java(Main.class);
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()));
    }
}
