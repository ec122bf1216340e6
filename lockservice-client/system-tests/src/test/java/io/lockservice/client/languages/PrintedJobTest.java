package io.lockservice.client.languages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.client.testkit.LockServiceCell;
import io.lockservice.client.testkit.LockServiceTest;
import io.lockservice.process.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the script of docs/using/jobs.md#over-http. Only its address differs. */
@Tag("long")
@LockServiceTest(replicas = 1)
class PrintedJobTest {
    @Test
    void theScriptRunsItsTickOnce(LockServiceCell cell, @TempDir Path directory)
            throws IOException, InterruptedException {
        Programs.require("curl", "curl");
        Programs.require("jq", "jq");
        String script =
                PrintedBlocks.replaced(PrintedBlocks.with("JOB=", "using/jobs.md"), "localhost:7301", cell.urls()[0]);
        ProcessBuilder shell = new ProcessBuilder("sh", "-ec", script + script).redirectErrorStream(true);
        shell.environment().put("no_proxy", "*");
        Path log = directory.resolve("output");
        int status = Programs.start(shell, log).waitFor();
        assertThat(Files.readString(log)).containsOnlyOnce("cleaning up").containsOnlyOnce("\"status\":\"completed\"");
        assertEquals(0, status);
    }
}
