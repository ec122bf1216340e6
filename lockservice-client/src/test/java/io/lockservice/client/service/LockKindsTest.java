package io.lockservice.client.service;

import static io.lockservice.process.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.Hold;
import io.lockservice.LockBusyException;
import io.lockservice.LockLostException;
import io.lockservice.LockOption;
import io.lockservice.LockService;
import io.lockservice.client.coordination.DistributedSemaphore;
import io.lockservice.client.coordination.PermitOptions;
import io.lockservice.client.lock.HeldLock;
import io.lockservice.client.service.ServiceFixture.Background;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Permits, several locks, reentrant locks and relative names. */
class LockKindsTest extends ServiceFixture {
    private static final LockOption TWO = LockOption.permits(2);
    private static final LockOption AGAIN = LockOption.reentrant();

    @Test
    void permitsExcludeThoseOfTheFullClientAndComeBack() throws Exception {
        DistributedSemaphore full = DistributedSemaphore.of(cell.session("full"), name, 2);
        try (HeldLock ofFull = full.request(PermitOptions.defaults()).await()) {
            for (int round = 0; round < 3; round++) {
                try (Hold permit = own.lock(name, TWO)) {
                    assertTrue(permit.token() > ofFull.token());
                    assertThrows(LockBusyException.class, () -> other.tryLock(name, Duration.ZERO, TWO));
                    assertThrows(
                            LockBusyException.class,
                            () -> full.tryAcquireAsync(PermitOptions.defaults()).await());
                }
            }
            assertEquals("permits-differ", codeOf(() -> other.lock(name, LockOption.permits(3))));
        }
        try (Hold first = own.lock(name, TWO);
                Hold second = own.lock(name, TWO)) {
            assertTrue(first.isHeld() && second.isHeld());
        }
    }

    @Test
    void severalLocksStayUntilTheCloseAlthoughOneIsLost() throws Exception {
        Hold all = own.lockAll(List.of(name + "2", name, name));
        assertEquals(other.leader(name + "2").orElseThrow().token(), all.token());
        assertEquals("deadlock", codeOf(() -> own.lock(name)));
        releaseByForce();
        all.waitLost();
        assertThrows(LockBusyException.class, () -> other.tryLockAll(List.of(name, name + "2"), Duration.ZERO));
        until("the failed call has released", () -> other.leader(name).isEmpty());
        assertThrows(LockLostException.class, all::close);
        other.lockAll(List.of(name, name + "2")).close();
        assertEquals(Optional.empty(), own.leader(name));
    }

    @Test
    void aCancelledWaitReleasesItsFirstLocks() throws Exception {
        try (Hold last = other.lock(name)) {
            String first = last.name().replace("/node", "/a");
            CompletableFuture<Hold> waiting = own.async().requestLocks(List.of(name, first));
            awaitWaiters(1);
            waiting.cancel(false);
            until("the first lock is free", () -> other.leader(first).isEmpty());
        }
    }

    @Test
    void onlyTheOuterHoldReleasesAndAnInnerCallLearnsOfALoss() throws Exception {
        Hold outer = own.lock(name, AGAIN);
        Hold inner = own.lock(name, AGAIN, LockOption.shared());
        inner.close();
        assertFalse(inner.isHeld());
        assertTrue(outer.isHeld());
        assertTrue(
                new Background<>(() -> own.tryLock(name, Duration.ZERO, AGAIN)).failure() instanceof LockBusyException);
        releaseByForce();
        outer.waitLost();
        assertThrows(LockLostException.class, () -> own.lock(name, AGAIN));
        assertThrows(LockLostException.class, outer::close);
        try (Hold reader = own.lock(name, AGAIN, LockOption.shared())) {
            assertEquals("deadlock", codeOf(() -> own.lock(reader.name(), AGAIN)));
        }
    }

    @Test
    void aNestedTryLockNamesItsCause() throws Exception {
        try (Hold hold = own.lock(name)) {
            String error = assertThrows(LockBusyException.class, () -> own.tryLock(hold.name(), Duration.ofMillis(1)))
                    .toString();
            assertTrue(error.contains("this thread holds"), error);
        }
    }

    @Test
    void optionsThatDoNotFitAreRefused() {
        List.<Executable>of(
                        () -> own.lock(name, LockOption.permits(0)),
                        () -> own.lock(name, TWO, LockOption.shared()),
                        () -> own.lockAll(List.of()),
                        () -> own.elect(name, hold -> {}, TWO),
                        () -> own.ownShards(name, 0, (shard, hold) -> {}))
                .forEach(call -> assertThrows(IllegalArgumentException.class, call));
    }

    @Test
    void relativeNamesAreBelowTheBaseDirectory() throws Exception {
        try (LockService based = LockService.builder()
                        .urls(cell.urls())
                        .baseDirectory(name + "/")
                        .connect();
                Hold hold = based.lock("job")) {
            assertEquals(hold.token(), other.leader(name + "/job").orElseThrow().token());
            assertEquals("deadlock", codeOf(() -> based.lock(name + "/job")));
            String version = based.async().write("a", "1").join();
            assertEquals(
                    Set.of("b/c"),
                    based.transaction()
                            .ifVersion("a", version)
                            .ifMissing("b/c")
                            .delete("a")
                            .write("b/c", "2")
                            .commit()
                            .keySet());
            assertEquals(List.of("b"), based.list(""));
        }
        assertThrows(
                IllegalArgumentException.class,
                () -> LockService.builder().baseDirectory("app").connect());
    }
}
