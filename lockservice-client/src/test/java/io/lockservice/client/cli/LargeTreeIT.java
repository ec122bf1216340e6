package io.lockservice.client.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.client.cell.CellTest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Imports and exports 10,000 and 100,000 files with the jar, under the C locale. The heap of each run is limited in proportion to the
 * files, and the test prints the times.
 */
@Timeout(1_200)
@Tag("long")
class LargeTreeIT extends CellTest {
    private static final int FEW = 10_000;
    private static final int TIMES = 10;

    @Test
    void tenTimesTheFilesTakeAtMostTenTimesTheHeapAndNotMuchMoreThanTenTimesAsLong() throws Exception {
        long fewMs = roundTrip(FEW);
        long manyMs = roundTrip(TIMES * FEW);

        // Work that grew with the square would take a hundred times as long. The margin is for a busy machine.
        assertTrue(manyMs < 3 * TIMES * fewMs, () -> fewMs + " ms against " + manyMs + " ms");
    }

    private long roundTrip(int files) throws Exception {
        Path in = directory.resolve("in" + files);
        Path out = directory.resolve("out" + files);
        String name = "/ls/local/tree" + files;
        SplittableRandom random = new SplittableRandom(files);
        for (int i = 0; i < files; i++) {
            byte[] content = new byte[random.nextInt(400)];
            random.nextBytes(content);
            // Half of the files are in one directory.
            String below = i % 2 == 0 ? "" : "caf\u00e9 " + i % 97 + "/e\u0301 " + i % 5 + "/";
            LocalFiles.write(in, below + "K\u00e4se " + i + ".bin", content);
        }

        long ms = timed(files, "import", in.toString(), name) + timed(files, "export", name, out.toString());

        assertTrue(LocalFiles.of(in).equals(LocalFiles.of(out)), "the trees differ");
        return ms + timed(files, "import", out.toString(), name);
    }

    private long timed(int files, String... arguments) throws Exception {
        int heapMiB = 24 + files / 1_000;
        ProcessBuilder builder = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx" + heapMiB + "m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-jar",
                Path.of("target", "lockctl.jar").toString(),
                "--timeout=60");
        builder.command().addAll(List.of(arguments));
        builder.command().add("--quiet");
        builder.environment().putAll(Map.of("LC_ALL", "C", "LOCKSERVICE_CELL", String.join(",", cell.urls())));
        long startNanos = System.nanoTime();
        Process process = builder.redirectErrorStream(true).start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), said);
        long ms = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
        System.out.printf("%s of %d files in %d MiB: %d ms; %s", arguments[0], files, heapMiB, ms, said);
        return ms;
    }
}
