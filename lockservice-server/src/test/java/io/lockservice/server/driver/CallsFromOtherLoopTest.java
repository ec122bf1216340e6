package io.lockservice.server.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.server.ScriptedReplica;
import io.vertx.core.Context;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class CallsFromOtherLoopTest {
    /** The scripted replica calls back at once, so each callback is on its way before the caller continues. */
    @Test
    void callbacksKeepTheirOrderAndACancelledOneDoesNotRun() {
        Vertx vertx = Vertx.vertx();
        try {
            Context loop = vertx.getOrCreateContext();
            ReplicaCalls replica = new CallsFromOtherLoop(new ScriptedReplica(), loop);
            List<String> called = new ArrayList<>();
            Promise<List<String>> all = Promise.promise();
            loop.runOnContext(here -> {
                replica.whenApplied(0, () -> called.add("first"));
                replica.whenApplied(0, () -> called.add("cancelled")).run();
                replica.whenApplied(0, () -> called.add("last"));
                replica.whenApplied(0, () -> all.complete(called));
            });
            assertEquals(List.of("first", "last"), all.future().await());
        } finally {
            vertx.close().await();
        }
    }
}
