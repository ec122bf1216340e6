package io.lockservice.server.zookeeper;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;

import io.vertx.core.Vertx;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class OpenFilesTest {
    @Test
    void theCallerCountsOnlyWhileThereAreFew() throws InterruptedException {
        Vertx vertx = Vertx.vertx();
        try {
            AtomicLong open = new AtomicLong(7);
            BlockingQueue<Thread> counters = new LinkedBlockingQueue<>();
            OpenFiles files = new OpenFiles(vertx, () -> {
                counters.add(Thread.currentThread());
                return open.get();
            });
            assertEquals(7, files.count());
            open.set(OpenFiles.FEW + 1);
            assertEquals(OpenFiles.FEW + 1, files.count());

            counters.clear();
            open.set(9);
            assertEquals(OpenFiles.FEW + 1, files.count());
            assertNotSame(Thread.currentThread(), counters.take());
        } finally {
            vertx.close().await();
        }
    }
}
