package io.lockservice.client.credentials;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

class RenewalTest {
    private final List<Handler<?>> timers = new ArrayList<>();

    /** A Vert.x that is closing: its timers still fire, but its workers refuse tasks. */
    private final Vertx closing = (Vertx) Proxy.newProxyInstance(
            Vertx.class.getClassLoader(), new Class<?>[] {Vertx.class}, (proxy, method, arguments) -> {
                if (!method.getName().equals("setTimer")) {
                    throw new RejectedExecutionException(method.getName());
                }
                timers.add((Handler<?>) arguments[1]);
                return 1L;
            });

    @Test
    @SuppressWarnings("unchecked")
    void aTimerThatFiresAfterTheStopStartsNothing() {
        Renewal.begin(closing, List.of()).stop();
        ((Handler<Long>) timers.get(0)).handle(1L);
        assertEquals(1, timers.size());
    }
}
