package io.lockservice.client.threadlock;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Loop;
import io.lockservice.client.Session;
import io.lockservice.client.SessionOptions;
import io.lockservice.client.internal.session.SessionKeeper;
import io.lockservice.client.lock.HeldLock;
import io.lockservice.client.protocol.Checked;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The locks that the threads of one program hold in a cell. Use one object per program: two of them compete for locks like two
 * programs.
 *
 * <p>All locks share one session. Unless you pass a session in, this object manages its own: the session is opened for the first lock, kept
 * alive while any lock is held, closed a few seconds after the last unlock, and replaced if it expires. When a session expires, its locks
 * are lost, and their holders get a {@link LostLockException}. Thread-safe, but not for use on event loops.
 */
public final class ThreadLocks implements AutoCloseable {
    private final LockServiceClient client;
    private final SessionKeeper sessions;
    private final @Nullable SharedSession ownSession;
    private final ThreadHolds holds;
    private final Map<String, ThreadLock> locks = new ConcurrentHashMap<>();
    /** The locks that threads of this program hold, by node name. It can include a lost lock whose thread has not noticed the loss yet. */
    private final Map<String, HeldLock> heldLocksByName = new ConcurrentHashMap<>();

    private volatile boolean closed;

    private ThreadLocks(SessionKeeper sessions, @Nullable SharedSession ownSession) {
        this.client = sessions.client();
        this.sessions = sessions;
        this.ownSession = ownSession;
        this.holds = ThreadHolds.of(client);
    }

    /**
     * Creates a {@code ThreadLocks} that opens its own session, one for all its locks. The lease in {@code options} decides how soon the
     * locks of a crashed program are free.
     */
    public static ThreadLocks with(LockServiceClient client, SessionOptions options) {
        SharedSession own = new SharedSession(client, options);
        return new ThreadLocks(own.keeper(), own);
    }

    /** Creates a {@code ThreadLocks} that uses the caller's session. After that session has ended, no lock can be acquired. */
    public static ThreadLocks with(Session session) {
        return new ThreadLocks(SessionKeeper.only(session), null);
    }

    /**
     * The lock of the node {@code name}. Locks are cached by the exact string, so always spell a node's name in the same way.
     *
     * @throws IllegalArgumentException if {@code name} is not a valid name of a node
     */
    public ThreadLock lock(String name) {
        return locks.computeIfAbsent(name, key -> new ThreadLock(this, Checked.nodeName("a lock", key)));
    }

    /**
     * Evicts the cached {@link ThreadLock} objects that are not held and have not been used for {@code ageMs}. An evicted object still
     * works: if {@link #lock} later creates a new one for the same name, the two share their state.
     */
    public void forgetUnused(long ageMs) {
        long sinceNanos = nanoTime() - TimeUnit.MILLISECONDS.toNanos(ageMs);
        locks.values().removeIf(lock -> lock.isUnusedSince(sinceNanos) && isNotHeldByAnyThread(lock.name()));
    }

    /**
     * Closes this object, so that no more locks can be acquired.
     *
     * <p>If the session was passed in, nothing else happens: locks stay held until they are unlocked.
     *
     * <p>If this object has its own session, it shuts the session down:
     *
     * <ul>
     *   <li>Other threads that hold a lock see it as lost if they ask or listen. Otherwise their blocks end as usual. They must
     *       unlock within the client's operation timeout.
     *   <li>If they all unlock in time, the session is closed, which releases its locks and makes waiting threads fail.
     *   <li>If any of them does not, the session is left to expire.
     * </ul>
     *
     * <p>This method waits for the shutdown to complete. On an event loop, it starts the shutdown and returns at once.
     */
    @Override
    public void close() {
        closed = true;
        if (ownSession != null) {
            Thread caller = Thread.currentThread();
            client.closing()
                    .closeAfterWork(
                            "the session of these locks",
                            () -> ownSession.shutdown(holds.stop(hold -> hold.claim.isOf(this), caller)));
        }
    }

    /**
     * Whether no thread of this program holds the lock. Also removes a lost lock from {@link #heldLocksByName}, because its thread may have
     * ended without unlocking.
     */
    private boolean isNotHeldByAnyThread(String name) {
        return heldLocksByName.computeIfPresent(name, (key, lock) -> lock.isOver() ? null : lock) == null;
    }

    boolean isClosed() {
        return closed;
    }

    /** Keeps the session open until a later call of {@link #releaseSession}. On the loop. */
    void retainSession() {
        if (ownSession != null) {
            ownSession.retain();
        }
    }

    /** Reports that a caller of {@link #retainSession} no longer needs the session. */
    void releaseSession() {
        if (ownSession != null) {
            ownSession.done();
        }
    }

    SessionKeeper sessions() {
        return sessions;
    }

    ThreadHolds holds() {
        return holds;
    }

    Map<String, HeldLock> heldLocksByName() {
        return heldLocksByName;
    }

    Loop loop() {
        return client.loop();
    }

    long nanoTime() {
        return loop().nanoTime();
    }
}
