package io.lockservice.comparison.load;

import io.lockservice.comparison.system.Client;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A client with a lock and a file of its own.
 *
 * @param number different for each participant
 */
public record Participant(int number, Client client) {
    private static final byte[] CONTENT = new byte[256];
    private static final CompletionStage<Boolean> DONE = CompletableFuture.completedFuture(true);

    static {
        new Random(1).nextBytes(CONTENT);
    }

    /** Creates its file. */
    CompletionStage<?> create() {
        return client.create(file(), CONTENT);
    }

    /** Writes 256 bytes to its file. */
    public CompletionStage<?> write() {
        return client.write(file(), CONTENT);
    }

    /** Reads its file. */
    public CompletionStage<?> read() {
        return client.read(file());
    }

    /** Acquires and releases its lock, which nobody else wants. */
    public CompletionStage<?> lock() throws Exception {
        return lock("lock-" + number);
    }

    /** Acquires and releases the lock that all participants want. */
    public CompletionStage<?> lockShared() throws Exception {
        return lock("lock");
    }

    private CompletionStage<?> lock(String name) throws Exception {
        client.lock(name);
        client.unlock(name);
        return DONE;
    }

    /** The name of its file. */
    public String file() {
        return "file-" + number;
    }
}
