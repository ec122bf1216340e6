package io.lockservice.server.http.exchange;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.server.sockets.TestPorts;
import io.lockservice.share.Tenant;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class FanOutTest {
    private final Vertx vertx = TestPorts.vertx();
    private final AtomicLong bytes = new AtomicLong();
    private final FanOut fanOut = new FanOut(bytes::get);
    private final List<String> served = new ArrayList<>();

    @AfterEach
    void close() {
        vertx.close().await();
    }

    @Test
    void aTenantPassesTheCrowdOfAnother() {
        TestPorts.onLoop(
                vertx,
                () -> Future.all(reply("crowd"), reply("crowd"), reply("crowd"), reply("crowd"), reply("other")));

        assertEquals(List.of("crowd", "crowd", "other", "crowd", "crowd"), served);
    }

    @Test
    void otherRepliesDelayNoEvent() {
        bytes.set(100 << 20);

        assertEquals(
                true,
                TestPorts.onLoop(
                        vertx, () -> Future.succeededFuture(reply("one").isComplete())));
    }

    private Future<Void> reply(String principal) {
        Promise<Void> sent = Promise.promise();
        fanOut.add(vertx.getOrCreateContext(), new Tenant(Tenant.Kind.PRINCIPAL, principal), () -> {
            bytes.addAndGet(2 << 20);
            served.add(principal);
            sent.complete();
        });
        return sent.future();
    }
}
