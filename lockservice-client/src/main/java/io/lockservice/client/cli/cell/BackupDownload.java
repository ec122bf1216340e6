package io.lockservice.client.cli.cell;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lockservice.client.Backoff;
import io.lockservice.client.Loop;
import io.lockservice.client.cli.shell.CellStream;
import io.lockservice.client.cli.shell.CommandFailure;
import io.lockservice.client.cli.shell.Progress;
import io.lockservice.client.cli.shell.Shell;
import io.lockservice.client.credentials.TlsFailure;
import io.lockservice.client.protocol.Paths;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/**
 * Gets a backup from a replica. That takes as long as the replica needs, as long as it reports progress. After a failure the
 * next replica is asked for the same revision, so a checkpoint that is already written, or in progress, is reused.
 */
final class BackupDownload {
    private static final String REPORTED = "application/vnd.lockservice.reported-backup";
    private static final String ACCEPTED = REPORTED + ", application/octet-stream";

    /** A replica of an earlier release says nothing until its checkpoint is complete, and gives up after 60 s. */
    private static final long SILENT_REPLICA_MS = 70_000;

    /** One address may be that of a proxy before several replicas. */
    private static final int LEAST_ATTEMPTS = 3;

    private static final long FIRST_PAUSE_MS = 100;
    private static final long MAX_PAUSE_MS = 2_000;
    private static final int LONGEST_LINE = 65_536;
    private static final int CHUNK_BYTES = 1 << 18;
    private static final long MB = 1_000_000;
    private static final ObjectMapper JSON = new ObjectMapper();

    private static final Map<String, String> STEPS = Map.of(
            "catching-up", "the replica catches up",
            "queued", "finishing an earlier checkpoint",
            "gathering", "gathering the nodes",
            "writing", "writing the checkpoint",
            "verifying", "verifying the checkpoint");

    private final CellStream cell;
    private final Loop loop;
    private final boolean stale;
    private final String query;
    private final long timeoutMs;
    private final int leastAttempts;
    private final Progress progress;

    /** What the backup must include, or -1 before a replica has said it. */
    private long revision = -1;

    /** How often a replica has accepted the request. */
    private int begun;

    BackupDownload(Shell shell, Loop loop, Progress progress) {
        this.cell = new CellStream(shell, loop);
        this.loop = loop;
        this.stale = shell.options().stale().isGiven();
        this.query = stale ? "?consistency=stale" : "";
        this.timeoutMs = shell.options().timeoutMs();
        this.leastAttempts = Math.max(LEAST_ATTEMPTS, shell.addresses().size());
        this.progress = progress;
    }

    /**
     * Writes the backup and returns its length.
     *
     * @throws IOException if {@code out} cannot be written
     * @throws CommandFailure if no replica gives a backup
     */
    long into(FileChannel out) throws IOException, InterruptedException {
        long endNanos = loop.elapsedNanos() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        Backoff pauses = new Backoff(FIRST_PAUSE_MS, MAX_PAUSE_MS, new Random());
        String noted = "";
        for (int attempts = 1; ; attempts++) {
            out.truncate(0);
            try {
                findReplica();
                return download(out);
            } catch (UncheckedIOException notWritten) {
                throw notWritten.getCause();
            } catch (IOException failed) {
                String why = cell.replica() + ": " + TlsFailure.message(failed);
                // A replica that is busy is asked until the timeout is over, but one that fails is not asked again and
                // again.
                boolean isLate = attempts >= leastAttempts && loop.elapsedNanos() - endNanos >= 0;
                if (isLate || begun >= leastAttempts) {
                    throw CommandFailure.unreachable("no replica gave a backup (last attempt: " + why + ")");
                }
                if (!why.equals(noted)) {
                    progress.note("trying again after a failure at " + why);
                    noted = why;
                }
            }
            progress.at("", "");
            TimeUnit.MILLISECONDS.sleep(pauses.delayMs(attempts));
        }
    }

    /** This request is quick at any size, so the timeout can tell a dead replica from one that writes a checkpoint. */
    private void findReplica() throws IOException, InterruptedException {
        try (InputStream status = cell.open(Paths.CELL + query, Map.of("Accept", "application/json"))) {
            long now = JSON.readTree(status).path("revision").asLong(-1);
            // A stale backup must include all that its replica has.
            revision = stale || revision < 0 ? now : revision;
        }
    }

    private long download(FileChannel out) throws IOException, InterruptedException {
        progress.at("waiting for the checkpoint", "");
        CellStream.Body body = cell.openAtSameReplica(
                Paths.CELL_CHECKPOINT + query,
                revision < 0
                        ? Map.of("Accept", ACCEPTED)
                        : Map.of("Accept", ACCEPTED, "Lockservice-Backup-Revision", Long.toString(revision)),
                Duration.ofMillis(Math.max(timeoutMs, SILENT_REPLICA_MS)));
        begun++;
        try (InputStream in = body.bytes()) {
            return copy(in, body.type().startsWith(REPORTED) ? followReports(in) : body.length(), out);
        }
    }

    /** Reads the lines before the file, and returns its length. */
    private long followReports(InputStream in) throws IOException {
        while (true) {
            JsonNode report = JSON.readTree(line(in));
            String step = report.path("step").asText("");
            if (step.isEmpty()) {
                throw new IOException(report.path("detail").asText("its report cannot be read"));
            }
            if (step.equals("sending") && report.path("bytes").asLong() > 0) {
                return report.path("bytes").asLong();
            }
            progress.at(STEPS.getOrDefault(step, step), report.path("percent").asInt() + " %");
        }
    }

    private static byte[] line(InputStream in) throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0 || line.size() >= LONGEST_LINE) {
                throw new EOFException("its reply ended before the backup began");
            }
            line.write(next);
        }
        return line.toByteArray();
    }

    /** {@code length} is -1 if a proxy has removed it. */
    private long copy(InputStream in, long length, FileChannel out) throws IOException {
        byte[] chunk = new byte[CHUNK_BYTES];
        long bytes = 0;
        for (int count = in.read(chunk); count >= 0; count = in.read(chunk)) {
            write(ByteBuffer.wrap(chunk, 0, count), out);
            bytes += count;
            progress.at("downloading", bytes / MB + (length < 0 ? "" : " of " + length / MB) + " MB");
        }
        if (length >= 0 && bytes != length) {
            throw new EOFException("it sent " + bytes + " of " + length + " bytes");
        }
        return bytes;
    }

    /** Throws an unchecked exception, because another replica does not help against a full disk here. */
    private static void write(ByteBuffer bytes, FileChannel out) {
        try {
            while (bytes.hasRemaining()) {
                out.write(bytes);
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
