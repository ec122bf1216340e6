package io.lockservice.client.fencing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/**
 * Protects resources against former holders of a lock. For each resource, the guard remembers the largest token it has seen and
 * refuses smaller ones, such as that of a holder that was paused while the lock went to another program.
 *
 * <p>Thread-safe. A token that was seen before is checked without locking; only a new holder's first request waits until its
 * token is saved. Every resource takes a few hundred bytes as long as the guard exists, so do not let clients choose the
 * resource names.
 *
 * <p>{@link #admit} checks the token only at the time of the call, so a larger token may be admitted before the caller writes to the
 * resource. To close this gap, use {@link #write}, or let the storage compare the token, as with {@code WHERE fence_token <= ?} in SQL.
 */
public final class TokenGuard {
    private final Map<String, LargestToken> largestTokens = new ConcurrentHashMap<>();
    private final TokenStore store;

    private TokenGuard(TokenStore store, Map<String, Long> saved) {
        this.store = store;
        saved.forEach((resource, token) -> largestTokens.put(resource, new LargestToken(token)));
    }

    /** Creates a guard that forgets all tokens when the process ends. Use it for resources whose data does not survive a restart either. */
    public static TokenGuard inMemory() {
        return new TokenGuard(new NoOpStore(), Map.of());
    }

    /**
     * Creates a guard that starts with the tokens in {@code store}. Never use one store for two guards: neither would know the tokens that
     * the other has seen, so both could admit former lock holders.
     *
     * @throws IOException if the store cannot be read, or if a {@link FileTokenStore} already has a guard. Do not serve
     *     requests without the guard
     */
    public static TokenGuard keptIn(TokenStore store) throws IOException {
        if (store instanceof FileTokenStore file) {
            file.reserveForGuard();
        }
        return new TokenGuard(store, store.load());
    }

    /**
     * Admits a request with this token, or throws. Blocks to save the token if it is larger than all earlier ones.
     *
     * @throws StaleTokenException if a larger token has been seen
     * @throws UncheckedIOException if the token could not be saved; the request is not admitted
     */
    public void admit(String resource, long token) {
        LargestToken largestToken = largestTokenOf(resource, token);
        if (largestToken.differsFrom(token)) {
            checkBeforeRaisingToken(resource, largestToken, token);
            largestToken.actionLock.writeLock().lock();
            raiseTokenAndUnlock(resource, largestToken, token);
        }
    }

    /**
     * Admits {@code token} and runs {@code action}. No larger token is admitted for this resource until the action has ended.
     *
     * <p>While an action runs, other calls of this method for the same resource behave as follows:
     *
     * <ul>
     *   <li>A call with the same token runs its action concurrently.
     *   <li>A call with a larger token waits for all running actions to end.
     *   <li>Once a larger token is waiting, new calls with the old token wait too, and are then refused.
     * </ul>
     *
     * <p>A waiting call can be interrupted. To avoid a deadlock, an action must not wait for another thread that uses the resource. If the
     * action itself uses the resource with a larger token, that call throws {@link IllegalStateException}.
     *
     * @return the result of the action
     * @throws StaleTokenException if a larger token has been seen; the action did not run
     * @throws UncheckedIOException if the token could not be saved; the action did not run
     * @throws InterruptedException if the thread was interrupted while it waited; the action did not run
     * @throws Exception if the action throws it
     */
    public <T> T write(String resource, long token, Callable<T> action) throws Exception {
        LargestToken largestToken = largestTokenOf(resource, token);
        if (largestToken.differsFrom(token)) {
            checkBeforeRaisingToken(resource, largestToken, token);
            largestToken.actionLock.writeLock().lockInterruptibly();
            raiseTokenAndUnlock(resource, largestToken, token);
        }
        largestToken.actionLock.readLock().lockInterruptibly();
        try {
            // A larger token may have been admitted before this thread got the read lock.
            check(resource, largestToken, token);
            return action.call();
        } finally {
            largestToken.actionLock.readLock().unlock();
        }
    }

    /** Returns the largest token seen for {@code resource}, or empty if there is none. */
    public OptionalLong largest(String resource) {
        LargestToken largestToken = largestTokens.get(resource);
        return largestToken == null || largestToken.seenToken == 0
                ? OptionalLong.empty()
                : OptionalLong.of(largestToken.seenToken);
    }

    /** Whether {@link #admit} would return or throw at once. A new token may wait for the disk, and for the actions of {@link #write}. */
    boolean canDecideWithoutBlocking(String resource, long token) {
        LargestToken largestToken = largestTokens.get(resource);
        return largestToken != null && (token < largestToken.seenToken || token == largestToken.savedToken);
    }

    /** Throws if the token is too small. Does not remember the token. */
    void check(String resource, long token) {
        LargestToken largestToken = largestTokens.get(resource);
        if (largestToken != null) {
            check(resource, largestToken, token);
        }
    }

    private LargestToken largestTokenOf(String resource, long token) {
        if (token <= 0) {
            throw new IllegalArgumentException("a token must be above 0, not " + token);
        }
        LargestToken largestToken = largestTokens.get(resource);
        return largestToken == null ? largestTokens.computeIfAbsent(resource, _ -> new LargestToken(0)) : largestToken;
    }

    private static void check(String resource, LargestToken largestToken, long token) {
        long seenToken = largestToken.seenToken;
        if (token < seenToken) {
            throw new StaleTokenException(resource, token, seenToken);
        }
    }

    private static void checkBeforeRaisingToken(String resource, LargestToken largestToken, long token) {
        check(resource, largestToken, token);
        if (largestToken.actionLock.getReadHoldCount() > 0) {
            throw new IllegalStateException(
                    "an action for " + resource + " must not use the guard again with a larger token");
        }
    }

    /** Saves the token. The caller holds the write lock, and this method releases it. */
    private void raiseTokenAndUnlock(String resource, LargestToken largestToken, long token) {
        try {
            check(resource, largestToken, token);
            if (token != largestToken.savedToken) {
                // Set before the token is saved, so that smaller tokens are refused even if the disk fails.
                largestToken.seenToken = token;
                store.save(resource, token);
                largestToken.savedToken = token;
            }
        } catch (IOException e) {
            throw new UncheckedIOException("token " + token + " for " + resource + " could not be saved", e);
        } finally {
            largestToken.actionLock.writeLock().unlock();
        }
    }

    /**
     * The largest token of one resource. {@code savedToken} is in the store and survives a restart; {@code seenToken} may be larger. Both
     * only increase, under the write lock.
     */
    private static final class LargestToken {
        private final ReentrantReadWriteLock actionLock = new ReentrantReadWriteLock();
        private volatile long seenToken;
        private volatile long savedToken;

        LargestToken(long saved) {
            seenToken = saved;
            savedToken = saved;
        }

        boolean differsFrom(long token) {
            return token != savedToken || token != seenToken;
        }
    }

    private static final class NoOpStore implements TokenStore {
        @Override
        public Map<String, Long> load() {
            return Map.of();
        }

        @Override
        public void save(String resource, long token) {}
    }
}
