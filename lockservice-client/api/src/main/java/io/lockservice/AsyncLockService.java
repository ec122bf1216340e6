package io.lockservice;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The methods of {@link LockService} in a form that returns futures. They never block, so you can call them on an event loop.
 *
 * <p>Futures complete on one of the client's daemon threads, where dependent stages may block. All failures, including invalid arguments,
 * are reported through the future.
 *
 * <p>To cancel a call, complete its future yourself, for example with {@code cancel} or {@code orTimeout}. If a result such as a
 * {@link Hold} arrives afterwards, the client closes it.
 *
 * <p>Cancelling a dependent stage does not cancel the call, and neither does a {@code get} that times out. To limit the wait for a lock,
 * pass a duration to {@code requestLock}.
 *
 * <p>The calls that wait for a lock are named differently from their blocking forms, so that code which ignores the future is not mistaken
 * for code that waits.
 */
public interface AsyncLockService {
    /**
     * Requests a lock without a time limit, like {@link LockService#lock}. A second request for the same lock queues behind the first, even
     * if the same thread makes both.
     */
    CompletableFuture<Hold> requestLock(String name, LockOption... options);

    /** Requests a lock with a time limit, like {@link LockService#tryLock}. */
    CompletableFuture<Hold> requestLock(String name, Duration wait, LockOption... options);

    /**
     * Makes this program a candidate in an election, like {@link LockService#elect}. The future completes when the candidacy has ended.
     * Cancel it to end the candidacy. A failure is also logged.
     */
    CompletableFuture<Void> startCandidacy(String name, LeaderWork<?> work, LockOption... options);

    /** See {@link LockService#leader}. */
    CompletableFuture<Optional<Leader>> leader(String name);

    /** See {@link LockService#read}. */
    CompletableFuture<Optional<CellFile>> read(String name);

    /** See {@link LockService#write(String, byte[], WriteOption...)}. */
    CompletableFuture<String> write(String name, byte[] content, WriteOption... options);

    /** See {@link LockService#write(String, String, WriteOption...)}. */
    default CompletableFuture<String> write(String name, String text, WriteOption... options) {
        return write(name, text.getBytes(UTF_8), options);
    }

    /** See {@link LockService#list}. */
    CompletableFuture<List<String>> list(String directory);

    /** See {@link LockService#delete}. */
    CompletableFuture<Boolean> delete(String name, WriteOption... options);

    /** See {@link LockService#watch}. */
    CompletableFuture<Subscription> watch(String name, Listener<Optional<CellFile>> listener);

    /** See {@link LockService#register}. */
    CompletableFuture<Registration> register(String service, Endpoint endpoint);

    /** See {@link LockService#resolve}. */
    CompletableFuture<List<Endpoint>> resolve(String service, String... tags);

    /** See {@link LockService#follow}. */
    CompletableFuture<Subscription> follow(String service, Listener<List<Endpoint>> listener, String... tags);

    /** See {@link LockService#request}. */
    CompletableFuture<String> request(String method, String path, String json, WriteOption... options);
}
