package io.lockservice.client.cell;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.lockservice.LockService;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.SessionOptions;
import io.lockservice.client.service.LockServices;
import io.netty.util.ResourceLeakDetector;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * How much memory the calling thread and the client's event loop allocate for a blocking call, before the optimising
 * compiler has removed any allocation. The limits leave some room above today's values, so a failure means that every
 * call has become more expensive.
 */
@Tag("long")
final class ClientCostTest extends CellTest {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final String FILE = "/ls/local/app/file";
    private static final byte[] CONTENT = new byte[256];
    private static final int CALLS = 201;

    private final ResourceLeakDetector.Level leakDetection = ResourceLeakDetector.getLevel();

    @SuppressWarnings("NullAway.Init")
    private LockService service;

    private long eventLoop;

    private interface Call {
        void run() throws InterruptedException;
    }

    @BeforeEach
    void connect() {
        // The leak detector allocates a stack trace for each buffer.
        ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.DISABLED);
        LockServiceClient client = client();
        service = LockServices.over(client, SessionOptions.named("test"));
        CompletableFuture<Thread> thread = new CompletableFuture<>();
        client.loop().execute(() -> thread.complete(Thread.currentThread()));
        eventLoop = thread.join().threadId();
    }

    @AfterEach
    void detectLeaksAgain() {
        ResourceLeakDetector.setLevel(leakDetection);
    }

    @Test
    void aWrite() throws InterruptedException {
        assertThat(bytesOf(() -> service.write(FILE, CONTENT))).isLessThan(6_400);
    }

    @Test
    void aRead() throws InterruptedException {
        service.write(FILE, CONTENT);
        assertThat(bytesOf(() -> service.read(FILE))).isLessThan(6_400);
    }

    @Test
    void aLockAndItsRelease() throws InterruptedException {
        assertThat(bytesOf(() -> service.lock("/ls/local/app/lock").close())).isLessThan(20_500);
    }

    /** Returns the median, because the first calls load classes, and keep-alives run in the background. */
    private long bytesOf(Call call) throws InterruptedException {
        long[] bytes = new long[CALLS];
        for (int i = 0; i < CALLS; i++) {
            long before = allocatedBytes();
            call.run();
            bytes[i] = allocatedBytes() - before;
        }
        Arrays.sort(bytes);
        return bytes[CALLS / 2];
    }

    private long allocatedBytes() {
        return THREADS.getCurrentThreadAllocatedBytes() + THREADS.getThreadAllocatedBytes(eventLoop);
    }
}
