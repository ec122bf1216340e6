package io.lockservice.client.shedlock;

import java.util.Optional;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;

/**
 * A ShedLock lock with a fencing token for the writes of its task. Thread-safe.
 *
 * <p>{@code unlock} is safe to call after the lock was lost or has expired: it does not throw, and never releases somebody else's lock. If
 * the cell does not answer, {@code unlock} returns after 3 s, and the client retries the release in the background.
 *
 * <p>{@code extend} throws {@code LockException} if the cell does not answer. Its {@code lockAtLeastFor} argument must not exceed the
 * lock's original {@code lockAtMostFor} or one day, whichever is shorter.
 */
public final class FencedSimpleLock extends AbstractSimpleLock {
    private final LockServiceLockProvider provider;
    private final TimedHold hold;
    private final long lockedOrExtendedAtNanos;

    FencedSimpleLock(
            LockConfiguration configuration,
            LockServiceLockProvider provider,
            TimedHold hold,
            long lockedOrExtendedAtNanos) {
        super(configuration);
        this.provider = provider;
        this.hold = hold;
        this.lockedOrExtendedAtNanos = lockedOrExtendedAtNanos;
    }

    /** Returns the fencing token: larger than that of every earlier holder, and unchanged by {@link #extend}. */
    public long token() {
        return hold.token();
    }

    /** Returns the sequencer, an opaque string that proves to the cell and to others that the lock is held. */
    public String sequencer() {
        return hold.sequencer();
    }

    /** Returns the name of the locked node. */
    public String name() {
        return hold.name();
    }

    /**
     * Whether the lock is still held. Returns false in either of these cases:
     *
     * <ul>
     *   <li>{@code lockAtMostFor} has elapsed.
     *   <li>The lease was not renewed in time. Only a lock that was extended, or lasts longer than a day, needs such renewals.
     * </ul>
     *
     * <p>The method sends no request. It uses this program's clock, and includes time during which the machine was suspended.
     * It allows for clock drift, so by default it turns false after 84 % of the time. A paused task can still be late, so protect writes
     * with the {@link #token}.
     */
    public boolean isHeld() {
        return hold.isHeld();
    }

    @Override
    protected void doUnlock() {
        provider.unlock(
                hold,
                lockedOrExtendedAtNanos + lockConfiguration.getLockAtLeastFor().toNanos());
    }

    @Override
    protected Optional<SimpleLock> doExtend(LockConfiguration newConfiguration) {
        long extendedNanos = provider.nanoTime();
        return provider.tryExtend(hold, newConfiguration)
                .map(extended -> new FencedSimpleLock(newConfiguration, provider, extended, extendedNanos));
    }
}
