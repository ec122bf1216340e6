package io.lockservice.client.cell;

import static io.lockservice.process.Waiting.result;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.vertx.core.Future;

/** Assertions about calls that fail. */
public final class FailedCalls {
    private FailedCalls() {}

    /** Waits until the call has failed with an exception of this type, and returns the exception. */
    public static <T extends Throwable> T failure(Class<T> type, Future<?> call) {
        return assertInstanceOf(type, result(call.<Object>map("a success").otherwise(why -> why)));
    }
}
