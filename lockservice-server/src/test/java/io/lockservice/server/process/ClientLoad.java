package io.lockservice.server.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.process.CellProcesses;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

/**
 * Clients that use a cell at the same time, each on its own thread. Some contend for locks and check the grants: no token
 * comes twice, tokens grow, and no lock has two holders. Subclasses add clients that write files.
 */
public abstract class ClientLoad {
    /** The body of a request without one. */
    protected static final byte[] NO_BODY = {};

    private static final long PATIENCE_SECONDS = 180;
    /** More than any test waits for. */
    private static final int FAR_MORE = 1_000_000;
    /** Each client rests after an operation: at full speed they would take the processor from the replicas. */
    private static final long REST_NANOS = 10_000_000;
    /** The rest while the test has not waited for operations for a second. It then waits for replicas that are starting. */
    private static final long LONG_REST_NANOS = 100_000_000;

    private final CellProcesses cell;
    private final List<Future<?>> clients = new ArrayList<>();
    private final Set<Long> tokens = ConcurrentHashMap.newKeySet();
    private final List<HeldLock> locks = new ArrayList<>();
    private final AtomicLong operations = new AtomicLong();
    private final AtomicLong lastSuccessNanos = new AtomicLong();
    private final AtomicLong longestGapNanos = new AtomicLong();
    private final Semaphore more = new Semaphore(0);
    private ExecutorService threads = Executors.newCachedThreadPool();
    private volatile boolean stopping;
    private volatile boolean isAwaited;
    private volatile long awaitedNanos = System.nanoTime();

    /** The session that holds a lock, null if there is none, and the token of its last grant. */
    private record HeldLock(AtomicReference<String> holder, AtomicLong token) {}

    /** Clients that contend for the given number of locks. */
    protected ClientLoad(CellProcesses cell, int locks) {
        this.cell = cell;
        for (int i = 0; i < locks; i++) {
            this.locks.add(new HeldLock(new AtomicReference<>(), new AtomicLong()));
        }
    }

    /** Starts clients that write files and clients that contend for locks. May be called again after {@link #stop}. */
    protected void start(int writers, int lockers) {
        stopping = false;
        lastSuccessNanos.set(System.nanoTime());
        threads = Executors.newCachedThreadPool();
        for (int i = 0; i < writers; i++) {
            int id = i;
            run(() -> write(id));
        }
        for (int i = 0; i < lockers; i++) {
            int id = i;
            run(() -> lock(id));
        }
    }

    private void run(Callable<Void> client) {
        clients.add(threads.submit(() -> {
            try {
                return client.call();
            } finally {
                // If the client has failed, awaitMore reports it at once.
                more.release(FAR_MORE);
            }
        }));
    }

    /** What a client that writes files does until {@link #isStopping}. */
    protected abstract Void write(int id) throws Exception;

    /** Whether clients should end. */
    protected boolean isStopping() {
        return stopping;
    }

    /** A client whose answers count as operations. */
    protected RetryingClient client(int id) {
        return new RetryingClient(cell, 1 + id % CellProcesses.REPLICAS, this::succeeded);
    }

    private void succeeded() {
        operations.incrementAndGet();
        more.release();
        long now = System.nanoTime();
        longestGapNanos.accumulateAndGet(now - lastSuccessNanos.getAndSet(now), Math::max);
        boolean isWanted = isAwaited || now - awaitedNanos < TimeUnit.SECONDS.toNanos(1);
        LockSupport.parkNanos(isWanted ? REST_NANOS : LONG_REST_NANOS);
    }

    /** Waits until {@code count} more operations have succeeded. Fails as soon as a client has failed. */
    public void awaitMore(int count) throws Exception {
        more.drainPermits();
        isAwaited = true;
        boolean enough = more.tryAcquire(count, PATIENCE_SECONDS, TimeUnit.SECONDS);
        awaitedNanos = System.nanoTime();
        isAwaited = false;
        failIfAClientFailed();
        assertTrue(enough, "no more operations succeed");
    }

    /** Throws the exception of a client that has failed. */
    public void failIfAClientFailed() throws Exception {
        for (Future<?> client : clients) {
            if (client.isDone()) {
                client.get();
            }
        }
    }

    /** Stops the clients, each after its current request. */
    public void stop() throws Exception {
        stopping = true;
        for (Future<?> client : clients) {
            client.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
        }
        clients.clear();
        threads.shutdown();
    }

    /** The longest time without a successful operation since the last call. */
    public long takeLongestGapMs() {
        return longestGapNanos.getAndSet(0) / 1_000_000;
    }

    /** The number of successful operations. */
    protected long operations() {
        return operations.get();
    }

    /** The number of locks that were granted. */
    protected int grants() {
        return tokens.size();
    }

    private Void lock(int id) throws Exception {
        RetryingClient client = client(id);
        int lock = id % locks.size();
        String path = "/v1/locks/ls/local/locks/lock-" + lock;
        byte[] lease = "{\"leaseMs\":120000}".getBytes(StandardCharsets.UTF_8);
        byte[] wait = "{\"waitMs\":2000}".getBytes(StandardCharsets.UTF_8);
        String session = client.ask("POST", "/v1/sessions", null, lease)
                .json()
                .get("session")
                .asText();
        long keptNanos = System.nanoTime();
        while (!stopping) {
            if (System.nanoTime() - keptNanos > TimeUnit.SECONDS.toNanos(5)) {
                keptNanos = System.nanoTime();
                expect(200, client.ask("POST", "/v1/sessions/" + session + "/keepalive", null, NO_BODY));
            }
            RetryingClient.Answer answer = client.ask("PUT", path, session, wait);
            if (answer.status() == 409) {
                continue;
            }
            expect(200, answer);
            hold(lock, session, answer.json().get("token").asLong());
            expect(200, client.ask("DELETE", path, session, NO_BODY));
        }
        expect(204, client.ask("DELETE", "/v1/sessions/" + session, null, NO_BODY));
        return null;
    }

    private static void expect(int status, RetryingClient.Answer answer) {
        assertEquals(status, answer.status(), answer::text);
    }

    private void hold(int lock, String session, long token) {
        HeldLock held = locks.get(lock);
        assertTrue(tokens.add(token), "token " + token + " came twice");
        assertNull(held.holder().getAndSet(session), "two holders of lock " + lock);
        long before = held.token().getAndSet(token);
        assertTrue(before < token, "token " + token + " came after " + before);
        assertEquals(session, held.holder().getAndSet(null), "two holders of lock " + lock);
    }
}
