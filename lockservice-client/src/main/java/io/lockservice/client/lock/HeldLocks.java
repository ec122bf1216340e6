package io.lockservice.client.lock;

import io.lockservice.client.LockServiceException;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Locks that were acquired together. Each can be released, or lost, on its own. Thread-safe. */
public final class HeldLocks implements AutoCloseable {
    private final DistributedLock locks;
    private final Map<String, HeldLock> byName;

    HeldLocks(DistributedLock locks, Map<String, HeldLock> byName) {
        this.locks = locks;
        this.byName = byName;
    }

    /** The locks, in the order of their names. */
    public List<HeldLock> all() {
        return List.copyOf(byName.values());
    }

    /**
     * The lock of one node.
     *
     * @throws IllegalArgumentException if it is not one of these
     */
    public HeldLock get(String name) {
        HeldLock lock = byName.get(locks.absolute(name));
        if (lock == null) {
            throw new IllegalArgumentException(name + " is not one of the locks " + byName.keySet());
        }
        return lock;
    }

    /** Whether {@link HeldLock#isHeld()} is true for every lock. */
    public boolean isHeld() {
        return byName.values().stream().allMatch(HeldLock::isHeld);
    }

    /** Releases every lock, as {@link HeldLock#release} does. */
    public Future<Void> release() {
        return Future.join(byName.values().stream().map(HeldLock::release).toList())
                .mapEmpty();
    }

    /**
     * Calls {@link #release} and waits up to 10 s for it, but not on an event loop.
     *
     * @throws LockServiceException with the code {@code lock-lost}, as {@link HeldLock#close} does
     */
    @Override
    public void close() {
        Optional<LockServiceException> unseen = unseenLoss();
        release();
        if (unseen.isPresent()) {
            throw unseen.get();
        }
        locks.session()
                .client()
                .closing()
                .close(
                        "the locks of " + byName.keySet(),
                        () -> Future.join(byName.values().stream()
                                        .map(HeldLock::releaseAtLast)
                                        .toList())
                                .mapEmpty());
    }

    /**
     * Returns the exception for a lost lock, unless the program has noticed a loss. A program that knows of one lost lock has stopped its
     * work under all of them.
     */
    private Optional<LockServiceException> unseenLoss() {
        List<HeldLock> lost =
                all().stream().filter(lock -> lock.lossSoFar() != null).toList();
        return lost.stream().anyMatch(HeldLock::isWatched)
                ? Optional.empty()
                : lost.stream().findFirst().map(HeldLock::lossSoFar);
    }

    @Override
    public String toString() {
        return byName.values().toString();
    }
}
