package io.lockservice.client.moments;

import io.lockservice.CellException;
import io.lockservice.client.LockServiceException;
import io.vertx.core.Future;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CancellationException;

/** The futures that programs have got. Each must complete, and may fail only in the ways that the client documents. */
final class Futures {
    private final Story story;
    private final Map<Object, String> open = new LinkedHashMap<>();

    Futures(Story story) {
        this.story = story;
    }

    <T> Future<T> watch(String who, String what, Future<T> future) {
        Object key = new Object();
        open.put(key, who + ": " + what);
        story.tell(who, what + " begins");
        return future.andThen(result -> {
            open.remove(key);
            story.tell(who, what + (result.succeeded() ? " succeeds" : " fails: " + result.cause()));
            if (result.failed() && !isDocumented(result.cause())) {
                story.fault(who + ": " + what + " fails with " + result.cause(), result.cause());
            }
        });
    }

    void expectNoneOpen() {
        story.expect(open.isEmpty(), () -> "futures are still open: " + open.values());
    }

    private static boolean isDocumented(Throwable failure) {
        return failure instanceof LockServiceException
                || failure instanceof CellException
                || failure instanceof CancellationException
                || (failure instanceof IllegalStateException
                        && String.valueOf(failure.getMessage()).contains("closed"));
    }
}
