package io.lockservice.client.lock;

import static io.lockservice.process.Waiting.result;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.client.cell.CellTest;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A thread that waits for a lock and gives up, or must not wait, leaves nothing behind that nobody would release. */
class BlockingRequestTest extends CellTest {
    private static final String NAME = "/ls/local/app/job";

    private final Vertx vertx = Vertx.vertx();

    private LockRequest request() {
        return DistributedLock.of(session(12_000)).request(NAME, LockOptions.exclusive());
    }

    @AfterEach
    void closeVertx() {
        result(vertx.close());
    }

    @Test
    void anInterruptedThreadLeavesTheQueue() throws Exception {
        HeldLock first = request().await();
        LockRequest second = request();
        awaitWaiters(NAME, 1);
        Thread.currentThread().interrupt();
        assertThrows(InterruptedException.class, second::await);
        // Completes when the cell has removed the request from the queue.
        result(second.cancel());
        first.release().await();
        assertTrue(request().await().isHeld());
    }

    @Test
    void aLockGrantedToAnInterruptedThreadIsReleased() throws Exception {
        LockRequest first = request();
        result(first.held());
        Thread.currentThread().interrupt();
        assertThrows(InterruptedException.class, first::await);
        assertTrue(request().await().isHeld());
    }

    @Test
    void anEventLoopIsNotBlocked() throws Exception {
        Promise<String> refused = Promise.promise();
        // A request that is granted already need not wait, so the lock must be held by another.
        HeldLock first = request().await();
        LockRequest second = request();
        vertx.runOnContext(ignored -> refused.complete(
                assertThrows(IllegalStateException.class, second::await).getMessage()));
        assertEquals("Cannot be called on a Vert.x event-loop thread", result(refused.future()));
        result(second.cancel());
        first.release().await();
        assertTrue(request().await().isHeld());
    }
}
