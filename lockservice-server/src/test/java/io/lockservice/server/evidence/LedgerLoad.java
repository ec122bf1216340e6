package io.lockservice.server.evidence;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.process.CellProcesses;
import io.lockservice.server.process.ClientLoad;
import io.lockservice.server.process.RetryingClient;
import io.lockservice.server.process.RetryingClient.Answer;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Clients that write files of their own and contend for locks. A ledger of the answers to each file's writes is checked all the
 * time. Careful clients retry a write with its idempotency key until it is answered. Careless ones try each write once: without
 * an answer, it may have been done, or may be done later.
 */
final class LedgerLoad extends ClientLoad {
    private static final int CAREFUL = 4;
    private static final int BULKY = 2;
    private static final int CARELESS = 3;
    private static final int LOCKERS = 4;
    private static final int LOCKS = 2;
    private static final int SMALL_BYTES = 30;
    private static final int BULKY_BYTES = 48_000;
    private static final String FILES = "/v1/files/ls/local/";

    private final List<FileLedger> files = new ArrayList<>();
    private final AtomicLong writtenBytes = new AtomicLong();
    private final AtomicLong highestRevision = new AtomicLong();

    LedgerLoad(CellProcesses cell) {
        super(cell, LOCKS);
        for (int i = 0; i < CAREFUL + BULKY + CARELESS; i++) {
            files.add(new FileLedger("file-" + i, isBulky(i) ? BULKY_BYTES : SMALL_BYTES));
        }
    }

    /** Starts the clients, for the first time or again. */
    void start() {
        start(files.size(), LOCKERS);
    }

    @Override
    protected Void write(int id) throws Exception {
        RetryingClient client = client(id);
        FileLedger file = files.get(id);
        Random random = new Random(id);
        while (!isStopping()) {
            write(client, file, id >= CAREFUL + BULKY);
            if (random.nextInt(4) == 0) {
                read(client, file);
            }
        }
        return null;
    }

    private static boolean isBulky(int id) {
        return id >= CAREFUL && id < CAREFUL + BULKY;
    }

    private void write(RetryingClient client, FileLedger file, boolean once) throws Exception {
        long write = file.next();
        byte[] content = file.content(write);
        long floor = highestRevision.get();
        Answer answer = once
                ? client.tryOnce(
                        "PUT",
                        FILES + file.name(),
                        null,
                        content,
                        UUID.randomUUID().toString())
                : client.ask("PUT", FILES + file.name(), null, content);
        if (answer == null) {
            file.unanswered(write);
            return;
        }
        assertTrue(answer.status() == 200 || answer.status() == 201, answer::text);
        long generation = answer.json().get("contentGeneration").asLong();
        assertEquals(generation == 1 ? 201 : 200, answer.status(), answer::text);
        file.acknowledged(write, generation);
        writtenBytes.addAndGet(content.length);
        checkRevision(answer, floor);
    }

    private void read(RetryingClient client, FileLedger file) throws Exception {
        long floor = highestRevision.get();
        Answer answer = client.ask("GET", FILES + file.name(), null, NO_BODY);
        checkRevision(answer, floor);
        if (answer.status() == 404) {
            file.readNothing();
        } else {
            file.read(answer.body(), generation(answer.response()));
        }
    }

    /** An answer includes everything that was acknowledged before its request. */
    private void checkRevision(Answer answer, long floor) {
        long revision = answer.response()
                .headers()
                .firstValueAsLong("Lockservice-Revision")
                .orElseThrow(() -> new AssertionError("no revision: " + answer.text()));
        assertTrue(revision >= floor, () -> "revision " + revision + " came after " + floor);
        highestRevision.accumulateAndGet(revision, Math::max);
    }

    /** Checks every file against its ledger. Call this while no client runs. */
    void checkAll() throws Exception {
        RetryingClient client = client(0);
        for (FileLedger file : files) {
            read(client, file);
        }
    }

    /** Fails if the clients did too little for their checks to mean anything. */
    void checkUsed() {
        files.subList(0, CAREFUL + BULKY).forEach(file -> assertTrue(file.acknowledged() > 0, file.name()));
        assertTrue(grants() > 20, "the locks were used: " + grants());
    }

    static String path(FileLedger file) {
        return FILES + file.name();
    }

    static long generation(HttpResponse<byte[]> answer) {
        String tag = answer.headers().firstValue("ETag").orElseThrow();
        return Long.parseLong(tag.substring(tag.indexOf('.') + 1, tag.length() - 1));
    }

    List<FileLedger> files() {
        return files;
    }

    @Override
    public String toString() {
        return operations() + " operations, "
                + files.stream().mapToLong(FileLedger::acknowledged).sum() + " acknowledged writes ("
                + writtenBytes.get() / 1_000_000 + " MB), "
                + files.stream().mapToLong(FileLedger::unanswered).sum() + " without an answer of which "
                + files.stream().mapToLong(FileLedger::doneUnanswered).sum() + " were done, " + grants()
                + " grants";
    }
}
