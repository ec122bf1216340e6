package io.lockservice.server.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.process.CellProcesses;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Sixteen clients: eight write files of their own, eight contend for four locks. They check that each acknowledged write is
 * there and was done once.
 */
final class Workload extends ClientLoad {
    private static final int WRITERS = 8;
    private static final int LOCKERS = 8;
    private static final int LOCKS = 4;

    private final Map<Integer, Long> acknowledged = new ConcurrentHashMap<>();

    Workload(CellProcesses cell) {
        super(cell, LOCKS);
    }

    void start() {
        start(WRITERS, LOCKERS);
    }

    @Override
    protected Void write(int id) throws Exception {
        RetryingClient client = client(id);
        for (long n = 1; !isStopping(); n++) {
            byte[] content = Long.toString(n).getBytes(StandardCharsets.UTF_8);
            RetryingClient.Answer answer = client.ask("PUT", path(id), null, content);
            assertEquals(n == 1 ? 201 : 200, answer.status());
            assertEquals(n, answer.json().get("contentGeneration").asLong(), "each write is done once");
            acknowledged.put(id, n);
        }
        return null;
    }

    private static String path(int id) {
        return "/v1/files/ls/local/file-" + id;
    }

    /** Stops the clients, and checks that every acknowledged write can be read. */
    void finish() throws Exception {
        stop();
        RetryingClient reader = client(0);
        for (Map.Entry<Integer, Long> each : acknowledged.entrySet()) {
            RetryingClient.Answer answer = reader.ask("GET", path(each.getKey()), null, NO_BODY);
            assertEquals(Long.toString(each.getValue()), new String(answer.body(), StandardCharsets.UTF_8));
        }
        assertEquals(WRITERS, acknowledged.size());
        assertTrue(grants() > 20, "the locks were used: " + grants());
    }

    /** How often each file was written. */
    Map<Integer, Long> acknowledged() {
        return new TreeMap<>(acknowledged);
    }

    @Override
    public String toString() {
        return operations() + " operations, " + grants() + " grants, "
                + acknowledged.values().stream().mapToLong(Long::longValue).sum() + " acknowledged writes";
    }
}
