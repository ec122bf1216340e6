package io.lockservice.client.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.Hold;
import io.lockservice.LockBusyException;
import io.lockservice.LockLostException;
import io.lockservice.LockService;
import io.lockservice.client.SessionOptions;
import io.lockservice.client.threadlock.LostLockException;
import io.lockservice.client.threadlock.ThreadLock;
import io.lockservice.client.threadlock.ThreadLocks;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A close tells the work, waits for it, and only then releases its lock. */
class ClosingTest extends ServiceFixture {
    private static Background<Boolean> closing(AutoCloseable what) {
        return new Background<>(() -> {
            what.close();
            return true;
        });
    }

    private ThreadLocks threadLocks() {
        return ThreadLocks.with(client, SessionOptions.named("own").withLeaseMs(LONG.toMillis()));
    }

    private void assertStillHeld(Duration forSoLong) {
        assertThrows(LockBusyException.class, () -> other.tryLock(name, forSoLong));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aHolderKeepsItsLockBeyondALeaseUntilItHasStopped(boolean closesClient) throws Exception {
        LockService service = withLease(Duration.ofSeconds(2));
        Hold hold = service.lock(name);
        Background<Boolean> closing = closing(closesClient ? client : service);
        hold.waitLost();
        assertStillHeld(Duration.ofMillis(2_500));
        assertFalse(closing.result.isDone());
        assertThrows(LockLostException.class, hold::close);
        closing.result.get();
        other.tryLock(name, Duration.ZERO).close();
    }

    @Test
    void workThatDoesNotEndLeavesItsLockToTheLease() throws Exception {
        beImpatient();
        own.lock(name);
        closing(own).result.get();
        assertTrue(client.sessions().isEmpty(), "nothing renews the lease");
        assertStillHeld(Duration.ZERO);
    }

    @Test
    void aLeaderThatDoesNotEndLeavesItsLockToTheLease() throws Exception {
        beImpatient();
        Semaphore leads = new Semaphore(0);
        Semaphore mayEnd = new Semaphore(0);
        var unused = own.async().startCandidacy(name, hold -> {
            leads.release();
            mayEnd.acquireUninterruptibly();
        });
        leads.acquire();
        client.close();
        assertStillHeld(Duration.ZERO);
        mayEnd.release();
    }

    @Test
    void aHoldWithoutAThreadDelaysTheCloseLittleAndIsNotGivenAway() throws Exception {
        cell.close(client);
        client = cell.client("own", options -> options.operationTimeoutMs(LONG.toMillis()));
        own = withLease(LONG);
        own.async().requestLock(name).get();
        client.shutdown().await();
        assertStillHeld(Duration.ZERO);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theHoldersOwnCloseReleasesAtOnce(boolean closesClient) throws Exception {
        own.lock(name);
        (closesClient ? client : own).close();
        other.tryLock(name, Duration.ZERO).close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aThreadKeepsItsLockUntilItUnlocks(boolean closesClient) throws Exception {
        ThreadLocks locks = threadLocks();
        ThreadLock.Held held = locks.lock(name).hold();
        Semaphore told = new Semaphore(0);
        held.lock().onLost(told::release);
        Background<Boolean> closing = closing(closesClient ? client : locks);
        told.acquire();
        assertStillHeld(Duration.ofMillis(200));
        assertInstanceOf(
                IllegalStateException.class,
                new Background<>(() -> locks.lock(name + "-2").hold()).failure());
        assertThrows(LostLockException.class, held::close);
        closing.result.get();
        other.tryLock(name, Duration.ZERO).close();
    }

    @Test
    void aThreadThatDoesNotUnlockLeavesItsLockToTheLease() throws Exception {
        beImpatient();
        ThreadLocks locks = threadLocks();
        locks.lock(name).hold();
        closing(locks).result.get();
        assertEquals("own", other.leader(name).orElseThrow().client());
    }
}
