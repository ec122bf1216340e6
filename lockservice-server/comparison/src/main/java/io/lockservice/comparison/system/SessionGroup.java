package io.lockservice.comparison.system;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Sessions that are only kept alive. */
public interface SessionGroup extends AutoCloseable {
    /** How many clients share the sessions, if a client can have several. */
    int CLIENTS = 9;

    /** How many sessions are opened at the same time. */
    int AT_ONCE = 256;

    /** Opens {@code count} sessions. {@code open} gets their numbers, from 0. */
    static <T> List<T> open(int count, IntFunction<CompletionStage<T>> open)
            throws ExecutionException, InterruptedException {
        List<T> sessions = new ArrayList<>();
        while (sessions.size() < count) {
            List<CompletableFuture<T>> opening = IntStream.range(
                            sessions.size(), Math.min(count, sessions.size() + AT_ONCE))
                    .mapToObj(number -> open.apply(number).toCompletableFuture())
                    .toList();
            for (CompletableFuture<T> each : opening) {
                sessions.add(each.get());
            }
        }
        return sessions;
    }

    /** How many of them have ended by themselves. */
    int lost();

    /** Ends all of them. */
    @Override
    void close();
}
