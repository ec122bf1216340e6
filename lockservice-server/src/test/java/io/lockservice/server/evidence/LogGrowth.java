package io.lockservice.server.evidence;

import io.lockservice.process.CellProcesses;
import io.lockservice.server.storage.files.DurableFiles;
import io.lockservice.settings.Setting;
import io.lockservice.settings.Settings;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Writes as much as a cell gets in a day, as fast as possible, and measures the size of the replicas' data directories
 * meanwhile. The default is 3 GiB, which is a day with 140 writes of 256 bytes a second. One replica is down for the
 * second third of the writes. Prints a line of JSON. Fails if a directory was larger than this bound:
 *
 * <pre>
 *   3 * checkpoint.logBytes + 3 * journal.segmentBytes + 3 * (size of a checkpoint) + disk.reserveBytes + 1 MiB
 * </pre>
 *
 * <p>A replica keeps the log after the older of its two checkpoints: at most one checkpoint.logBytes before the newer
 * checkpoint, one after it, and one more while the next checkpoint is written. Only whole segments are deleted, so
 * parts of two more segments remain, and the next segment is prepared in advance. A third checkpoint may be in
 * progress. Argument: MiB to write (3072).
 */
public final class LogGrowth {
    private static final long SEGMENT_BYTES = 16L << 20;
    private static final long LOG_BYTES = 16L << 20;
    private static final long RESERVE_BYTES = Settings.DEFAULT.get(Setting.DISK_RESERVE_BYTES);
    private static final long OTHER_BYTES = 1L << 20;
    private static final int CONTENT_BYTES = 4_096;
    private static final int FILES = 2_000;
    private static final int WRITERS = 8;
    private static final long SAMPLE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final CellProcesses cell;
    private final long bytesToWrite;
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final AtomicLong written = new AtomicLong();
    private final CheckpointCount checkpoints;
    private long largest;
    private long largestJournal;
    private long largestCheckpoint;
    private int samples;

    private LogGrowth(CellProcesses cell, long bytesToWrite) {
        this.cell = cell;
        this.bytesToWrite = bytesToWrite;
        this.checkpoints = new CheckpointCount(cell);
    }

    /** Runs the measurement. */
    public static void main(String... arguments) throws Exception {
        long mib = arguments.length > 0 ? Long.parseLong(arguments[0]) : 3_072;
        Path directory = Files.createTempDirectory("log-growth");
        try (CellProcesses cell = new CellProcesses(directory, "-XX:TieredStopAtLevel=4")) {
            cell.configure("checkpoint: {logBytes: " + LOG_BYTES + ", pastMs: 0}");
            cell.configure("journal: {segmentBytes: " + SEGMENT_BYTES + "}");
            new LogGrowth(cell, mib << 20).run();
        }
        DurableFiles.deleteAll(directory);
    }

    private void run() throws Exception {
        cell.startAll();
        int leader = cell.awaitLeader(0);
        Whole.await(cell);
        long began = System.nanoTime();
        ExecutorService threads = Executors.newFixedThreadPool(WRITERS, LogGrowth::daemon);
        List<Future<?>> writers = new ArrayList<>();
        for (int i = 0; i < WRITERS; i++) {
            Random random = new Random(i);
            writers.add(threads.submit(() -> {
                write(cell.uri(leader, ""), random);
                return null;
            }));
        }
        int away = leader % CellProcesses.REPLICAS + 1;
        sampleUntil(bytesToWrite / 3, writers);
        cell.kill(away);
        sampleUntil(2 * bytesToWrite / 3, writers);
        cell.start(away);
        sampleUntil(bytesToWrite, writers);
        threads.shutdown();
        for (Future<?> writer : writers) {
            writer.get();
        }
        double seconds = (System.nanoTime() - began) / 1e9;
        Whole.await(cell);
        sample();
        report(seconds);
    }

    private static Thread daemon(Runnable task) {
        Thread thread = new Thread(task);
        thread.setDaemon(true);
        return thread;
    }

    private void write(URI leader, Random random) throws IOException, InterruptedException {
        byte[] content = new byte[CONTENT_BYTES];
        while (written.get() < bytesToWrite) {
            random.nextBytes(content);
            HttpRequest write = HttpRequest.newBuilder(leader.resolve("/v1/files/ls/local/f" + random.nextInt(FILES)))
                    .PUT(BodyPublishers.ofByteArray(content))
                    .build();
            HttpResponse<String> reply = http.send(write, BodyHandlers.ofString());
            if (reply.statusCode() / 100 == 2) {
                written.addAndGet(CONTENT_BYTES);
            } else if (reply.statusCode() != 503) {
                throw new IOException(reply + ": " + reply.body());
            }
        }
    }

    private void sampleUntil(long bytes, List<Future<?>> writers) throws Exception {
        while (written.get() < bytes) {
            sample();
            for (Future<?> writer : writers) {
                if (writer.isDone()) {
                    writer.get();
                }
            }
            LockSupport.parkNanos(SAMPLE_NANOS);
        }
    }

    private void sample() throws IOException {
        checkpoints.sample();
        for (int id = 1; id <= CellProcesses.REPLICAS; id++) {
            Path data = cell.data(id);
            long journal = sizeOf(data.resolve("journal"), false);
            long checkpointFiles = sizeOf(data.resolve("checkpoints"), true);
            long all = journal + checkpointFiles + sizeOf(data, false);
            largest = Math.max(largest, all);
            largestJournal = Math.max(largestJournal, journal);
        }
        samples++;
    }

    /** The size of the files directly in {@code directory}, without those that are deleted meanwhile. */
    private long sizeOf(Path directory, boolean areCheckpoints) throws IOException {
        long bytes = 0;
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                try {
                    long size = Files.isRegularFile(file) ? Files.size(file) : 0;
                    bytes += size;
                    largestCheckpoint = areCheckpoints ? Math.max(largestCheckpoint, size) : largestCheckpoint;
                } catch (NoSuchFileException gone) {
                    // Deleted between the two looks.
                }
            }
        }
        return bytes;
    }

    private void report(double seconds) {
        long bound = 3 * LOG_BYTES + 3 * SEGMENT_BYTES + 3 * largestCheckpoint + RESERVE_BYTES + OTHER_BYTES;
        System.out.printf(
                "{\"written_bytes\":%d,\"seconds\":%.0f,\"samples\":%d,\"checkpoints\":\"%s\",\"largest_checkpoint\":%d,"
                        + "\"largest_journal\":%d,\"largest_directory\":%d,\"bound\":%d}%n",
                written.get(), seconds, samples, checkpoints, largestCheckpoint, largestJournal, largest, bound);
        if (largest > bound) {
            throw new AssertionError("a directory had " + largest + " bytes, and " + bound + " is the bound");
        }
    }
}
