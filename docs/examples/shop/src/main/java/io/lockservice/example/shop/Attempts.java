package io.lockservice.example.shop;

import io.vertx.core.Future;
import java.util.function.IntFunction;

/** Tries a few instances, one after the other. More attempts would add load to services that are already slow. */
final class Attempts {
    /** Maximum number of instances to try for one call. */
    static final int MAX = 3;

    private static final System.Logger LOG = System.getLogger(Attempts.class.getName());

    private Attempts() {}

    /**
     * Calls {@code attempt} with 0, 1 and so on, up to {@code count} times, until it succeeds. Otherwise fails like the last
     * one.
     */
    static <T> Future<T> of(int count, String what, IntFunction<Future<T>> attempt) {
        return count == 0 ? Future.failedFuture("there is no instance of " + what) : from(0, count, what, attempt);
    }

    private static <T> Future<T> from(int number, int count, String what, IntFunction<Future<T>> attempt) {
        return attempt.apply(number).recover(failure -> {
            if (number + 1 == count) {
                return Future.failedFuture(failure);
            }
            LOG.log(System.Logger.Level.INFO, what + ": " + failure.getMessage() + "; another one is asked");
            return from(number + 1, count, what, attempt);
        });
    }
}
