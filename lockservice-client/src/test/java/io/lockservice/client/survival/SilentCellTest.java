package io.lockservice.client.survival;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.HandleMode;
import io.lockservice.client.LockHeldException;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Operation;
import io.lockservice.client.Session;
import io.lockservice.client.SessionOptions;
import io.lockservice.client.SessionStates;
import io.lockservice.client.cell.TestCell;
import io.lockservice.client.coordination.DistributedSemaphore;
import io.lockservice.client.coordination.PermitOptions;
import io.lockservice.client.lock.HeldLock;
import io.lockservice.client.lock.LockOptions;
import io.lockservice.client.node.Handle;
import io.lockservice.client.node.OpenOptions;
import io.lockservice.client.shedlock.LockServiceLockProvider;
import io.lockservice.client.testkit.LockServiceCell;
import io.lockservice.client.testkit.LockServiceTest;
import io.lockservice.client.threadlock.LostLockException;
import io.lockservice.client.threadlock.ThreadLock;
import io.lockservice.client.threadlock.ThreadLocks;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The client is cut off for longer than a lease, but the cell keeps the session. Locks must stay held. */
@Timeout(120)
@LockServiceTest
@SuppressWarnings("LockNotBeforeTry")
@Tag("slow")
class SilentCellTest {
    private static final String NAME = "/ls/local/app/silent";

    /** In the root, because other directories are deleted with the locks of other tests. */
    private static final String FILE = "/ls/local/silent-file";

    private static final long LEASE_MS = 4_000;
    private static final long LATE_MS = 1_000;

    private final SessionStates told = new SessionStates();

    private Session session(LockServiceCell cell, LockServiceClient client) {
        Session session = cell.session(client, SessionOptions.named("silent").withLeaseMs(LEASE_MS));
        session.addListener(told);
        return session;
    }

    /** Returns when the session is in jeopardy. A new leader has restarted the lease, so the cell still has the session. */
    private void silence(LockServiceCell cell, Session session) throws InterruptedException {
        cell.partition(session.client());
        CompletableFuture<Void> late = new CompletableFuture<>();
        session.client().loop().execute(() -> whenLate(session, late));
        late.join();
        cell.transferLeadership();
        assertEquals("jeopardy", told.next());
    }

    private static void whenLate(Session session, CompletableFuture<Void> late) {
        if (session.remainingMs() < LATE_MS) {
            late.complete(null);
        } else {
            session.client().loop().after(session.remainingMs() - LATE_MS + 1, () -> whenLate(session, late));
        }
    }

    @Test
    void aNestedTryLockDoesNotGiveUpTheOuterLock(LockServiceCell cell, LockServiceClient client) throws Exception {
        Session session = session(cell, client);
        ThreadLock lock = ThreadLocks.with(session).lock(NAME);
        ThreadLock theirs = ThreadLocks.with(cell.session("theirs")).lock(NAME);
        BlockingQueue<String> lost = new LinkedBlockingQueue<>();
        lock.lock();
        lock.onLost(() -> lost.add("lost"));
        silence(cell, session);
        assertFalse(lock.tryLock());
        assertFalse(lock.tryLock(1, TimeUnit.MILLISECONDS));
        cell.heal(client);
        // Waits until it is known.
        lock.lock();
        lock.unlock();
        assertTrue(lock.token().isPresent());
        assertFalse(theirs.tryLock(), "one is still inside");
        lock.unlock();
        assertTrue(theirs.tryLock());
        theirs.unlock();
        assertTrue(lost.isEmpty());
    }

    @Test
    void unlockingInJeopardyReportsThatTheLockMayBeLost(LockServiceCell cell, LockServiceClient client)
            throws Exception {
        Session session = session(cell, client);
        ThreadLock lock = ThreadLocks.with(session).lock(NAME);
        BlockingQueue<String> lost = new LinkedBlockingQueue<>();
        lock.lock();
        lock.lock();
        lock.onLost(() -> lost.add("lost"));
        silence(cell, session);
        lock.unlock();
        assertThrows(LostLockException.class, lock::unlock);
        assertEquals("lost", lost.poll(60, TimeUnit.SECONDS));
        cell.heal(client);
        ThreadLock theirs = ThreadLocks.with(cell.session("theirs")).lock(NAME);
        assertTrue(theirs.tryLock(60, TimeUnit.SECONDS));
        theirs.unlock();
    }

    @Test
    void workThatFailsWhileTheCellIsSilentIsSeenToFail(LockServiceCell cell, LockServiceClient client)
            throws Exception {
        SessionOptions options = SessionOptions.named("silent").withLeaseMs(60_000);
        ThreadLock lock = ThreadLocks.with(client, options).lock(NAME);
        SimpleLock task = LockServiceLockProvider.of(client, "host")
                .lock(new LockConfiguration(Instant.now(), "report", Duration.ofMinutes(1), Duration.ZERO))
                .orElseThrow();
        lock.lock();
        cell.partition(client);
        IllegalStateException seen = assertThrows(IllegalStateException.class, () -> {
            try {
                throw new IllegalStateException("the report has no rows");
            } finally {
                lock.unlock();
                task.unlock();
            }
        });
        assertEquals("the report has no rows", seen.getMessage());
        cell.heal(client);
        // Both releases went on being tried.
        ThreadLock theirs = ThreadLocks.with(cell.session("theirs")).lock(NAME);
        assertTrue(theirs.tryLock(30, TimeUnit.SECONDS));
        theirs.unlock();
    }

    @Test
    void waitingForAPermitEndsInTimeIfTheCellIsSilent(LockServiceCell cell) {
        // Only the limit of the wait can end it while this test runs.
        LockServiceClient client = cell.client("patient", each -> each.operationTimeoutMs(600_000));
        Session session = cell.session(client, SessionOptions.named("silent").withLeaseMs(600_000));
        DistributedSemaphore permits = DistributedSemaphore.of(session, "/ls/local/app/permits", 1);
        cell.partition(client);
        PermitOptions options = PermitOptions.defaults().waitAtMost(Duration.ofMillis(100));
        TestCell.failure(LockHeldException.class, permits.acquireAsync(options));
    }

    @Test
    void acquiringAgainThroughAHandleIsTheSameHold(LockServiceCell cell, LockServiceClient client) throws Exception {
        Session session = session(cell, client);
        OpenOptions options =
                OpenOptions.forModes(HandleMode.READ, HandleMode.LOCK).creating(OpenOptions.Creation.file(new byte[0]));
        Handle handle =
                LockServiceCell.await(Handle.open(session, FILE, options).future());
        HeldLock lock = LockServiceCell.await(
                handle.acquireAsync(LockOptions.exclusive()).future());
        silence(cell, session);
        Future<HeldLock> again = handle.acquireAsync(LockOptions.exclusive()).future();
        assertFalse(again.isComplete());
        cell.heal(client);
        assertSame(lock, LockServiceCell.await(again));
        LockServiceCell.await(handle.release().future());
        String state = LockServiceCell.await(session.execute(Operation.get("/v1/locks" + FILE)))
                .body()
                .toString();
        assertTrue(state.contains("\"holders\":[]"), state);
    }
}
