package io.lockservice.client.soak;

import io.lockservice.process.CellProcesses;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Reads and writes at each replica, with the cell's own timeout and without retries. So they show what the clients would hide. */
final class PlainRequests implements AutoCloseable {
    /** The errors of reads begin with this. */
    static final String READ = "GET";

    private static final String FILE = "/v1/files" + Program.DIRECTORY + "/1";
    private static final long EVERY_MS = 250;

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final HttpClient http;
    private final Tally tally;

    PlainRequests(SoakCell cell, Tally tally) {
        this.tally = tally;
        http = cell.http;
        for (int id : CellProcesses.ALL) {
            HttpRequest.Builder read =
                    HttpRequest.newBuilder(cell.processes.uri(id, FILE)).timeout(Duration.ofSeconds(10));
            repeat(read.build());
            repeat(read.PUT(HttpRequest.BodyPublishers.ofString(Program.JOB)).build());
        }
    }

    private void repeat(HttpRequest request) {
        var _ = timer.scheduleWithFixedDelay(() -> send(request), 0, EVERY_MS, TimeUnit.MILLISECONDS);
    }

    private void send(HttpRequest request) {
        long startNanos = System.nanoTime();
        var _ = http.sendAsync(request, HttpResponse.BodyHandlers.ofString()).whenComplete((reply, failure) -> {
            tally.ended(request.method(), startNanos);
            if (failure != null || reply.statusCode() != 200) {
                tally.error(Kind.HTTP, request.method() + " " + (failure != null ? failure : reply.body()));
            }
        });
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
