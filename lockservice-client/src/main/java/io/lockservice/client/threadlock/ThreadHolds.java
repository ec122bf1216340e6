package io.lockservice.client.threadlock;

import io.lockservice.api.Name;
import io.lockservice.api.ProblemException;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.lock.HeldLock;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The locks that the calling thread has locked through a client. This record is gone when the thread ends. */
final class ThreadHolds {
    private final ThreadLocal<Map<Key, Hold>> ofThread = ThreadLocal.withInitial(HashMap::new);

    private ThreadHolds() {}

    private record Key(ThreadLocks locks, String name) {}

    /** A lock, and how often the thread has locked it. */
    static final class Hold {
        final ThreadLockRequest claim;
        final HeldLock lock;
        int count = 1;

        /** Whether the thread was told that it no longer holds the lock. */
        boolean isLossKnown;

        Hold(ThreadLockRequest claim, HeldLock lock) {
            this.claim = claim;
            this.lock = lock;
        }
    }

    /** The record for {@code client}; always the same object. */
    static ThreadHolds of(LockServiceClient client) {
        return client.recipe(ThreadHolds.class, ignored -> new ThreadHolds());
    }

    @Nullable
    Hold get(ThreadLocks locks, String name) {
        Map<Key, Hold> all = ofThread.get();
        if (all.isEmpty()) {
            ofThread.remove();
        }
        return all.get(new Key(locks, name));
    }

    void add(ThreadLocks locks, String name, Hold hold) {
        ofThread.get().put(new Key(locks, name), hold);
    }

    void remove(ThreadLocks locks, String name) {
        Map<Key, Hold> all = ofThread.get();
        all.remove(new Key(locks, name));
        if (all.isEmpty()) {
            ofThread.remove();
        }
    }

    /**
     * Whether the thread holds this node, through any {@link ThreadLocks} and under any spelling of its name. Waiting for it
     * would never end.
     */
    boolean has(String name) {
        return ofThread.get().values().stream().anyMatch(hold -> !hold.lock.isOver() && isSame(name, hold.lock));
    }

    private static boolean isSame(String name, HeldLock lock) {
        try {
            return Name.parse(name, lock.session().cell()).path().equals(lock.name());
        } catch (ProblemException e) {
            return false;
        }
    }
}
