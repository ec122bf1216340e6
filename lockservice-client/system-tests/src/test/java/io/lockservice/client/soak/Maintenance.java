package io.lockservice.client.soak;

import static io.lockservice.process.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.CellException;
import io.lockservice.credentials.Pem;
import io.lockservice.derived.DerivedState;
import io.lockservice.process.CellProcesses;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocket;

/** What an operator does to a running cell: renews certificates, takes backups, moves the leader and restarts replicas. */
final class Maintenance {
    /**
     * The leader of each round. The long term is needed because only a leader of ten minutes lets the cell forget idempotency keys. They
     * would otherwise pile up, and their late end would hide a leak.
     */
    private static final List<Integer> LEADERS = List.of(1, 2, 1, 3, 1, 1, 1, 1, 1, 1);

    private static final Duration OLDEST_BACKUP = Duration.ofMinutes(5);

    private final SoakCell cell;
    private final long lastMoveNanos;
    private int restarts;

    /** After {@code lastMoveNanos}, the steady replica stays the leader. */
    Maintenance(SoakCell cell, long lastMoveNanos) {
        this.cell = cell;
        this.lastMoveNanos = lastMoveNanos;
    }

    void run(long round) throws Exception {
        renewCertificates();
        backUp();
        int leader =
                System.nanoTime() - lastMoveNanos < 0 ? LEADERS.get((int) (round % LEADERS.size())) : SoakCell.STEADY;
        moveLeader(leader);
        if (round % 3 == 0) {
            restart(leader == SoakCell.STEADY ? 2 + restarts % 2 : leader);
        }
        cell.awaitReady();
        CellProcesses.ALL.forEach(id -> DerivedState.check(cell.probe(id)));
    }

    private void renewCertificates() throws Exception {
        cell.renewCertificates();
        Path file = cell.certificates.certificate("replica-" + SoakCell.STEADY);
        Certificate renewed = new Pem(Files.readAllBytes(file)).certificates().get(0);
        until("the new certificate is in use", () -> {
            try (SSLSocket socket = cell.zooKeeper(SoakCell.STEADY, "operator")) {
                return socket.getSession().getPeerCertificates()[0].equals(renewed);
            }
        });
    }

    private void backUp() throws Exception {
        HttpRequest download = HttpRequest.newBuilder(URI.create(cell.url(SoakCell.STEADY) + "/v1/cell/checkpoint"))
                .timeout(CellProcesses.WITHIN)
                .build();
        int status =
                cell.http.send(download, HttpResponse.BodyHandlers.discarding()).statusCode();
        if (status == 503) {
            throw new IOException("no backup can be downloaded now");
        }
        assertEquals(200, status, "the download of a backup");
        long oldestMs = Instant.now().minus(OLDEST_BACKUP).toEpochMilli();
        until("a scheduled backup is recent", () -> {
            try (Stream<Path> files = Files.list(cell.backups)) {
                return files.anyMatch(each ->
                        each.toString().endsWith(".checkpoint") && each.toFile().lastModified() > oldestMs);
            }
        });
    }

    private void moveLeader(int to) throws Exception {
        System.out.println("replica " + to + " is to lead");
        until("replica " + to + " leads", () -> {
            boolean leads = Objects.equals(to, cell.status().getInteger("leader"));
            if (!leads) {
                askToLead(to);
            }
            return leads;
        });
    }

    /** May have no effect: a replica that is being sampled seems silent, and a transfer can time out. */
    private void askToLead(int id) throws InterruptedException {
        try {
            cell.operator.request(
                    "POST", "/v1/cell/leader", JsonObject.of("replica", id).encode());
        } catch (CellException refused) {
            if (!Workloads.UNAVAILABLE.contains(refused.code())) {
                throw refused;
            }
        }
    }

    private void restart(int id) throws Exception {
        cell.awaitReady();
        String signal = ++restarts % 3 == 0 ? "TERM" : "KILL";
        System.out.println("replica " + id + " gets SIG" + signal);
        cell.processes.signal(id, signal);
        cell.processes.awaitExit(id);
        cell.processes.start(id);
    }
}
