package io.lockservice.client.service;

import static io.lockservice.process.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.Endpoint;
import io.lockservice.Registration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;

class ServicesTest extends ServiceFixture {
    static final Endpoint BLUE = Endpoint.of("a", "::1", 8080)
            .withTags("blue")
            .withMetadata("zone", "x")
            .withWeight(3);

    @Test
    void aFollowerSeesTheInstancesWithItsTags() throws Exception {
        BlockingQueue<List<Endpoint>> seen = new LinkedBlockingQueue<>();
        other.follow("followed", seen::add, "blue");
        assertEquals(List.of(), seen.poll());
        own.register("followed", Endpoint.of("plain", "10.0.0.7", 80));
        Registration blue = own.register("followed", BLUE);
        assertEquals(List.of(BLUE), seen.take());
        assertEquals(2, other.resolve("followed").size());
        assertEquals("[::1]:8080", other.resolve("followed", "blue").get(0).hostAndPort());
        blue.close();
        blue.close();
        assertEquals(List.of(), seen.take());
        own.close();
        assertEquals(List.of(), other.resolve("followed"));
    }

    @Test
    void aLaterRegistrationReplacesAnEarlierOne() throws Exception {
        Registration earlier = own.register("moved", BLUE);
        other.register("moved", BLUE.withWeight(1));
        earlier.close();
        assertEquals(List.of(BLUE.withWeight(1)), other.resolve("moved"));
    }

    @Test
    void anInstanceComesBackAfterItsSessionHasExpired() throws Exception {
        own.register("returning", BLUE);
        client.sessions().forEach(cell::expire);
        until("the instance is back", () -> other.resolve("returning").equals(List.of(BLUE)));
    }

    @Test
    void aRegistrationThatFailsLeavesNothing() throws Exception {
        assertEquals("bad-request", codeOf(() -> own.register("refused", BLUE.withTags("x".repeat(100)))));
        until("the session is closed", () -> client.sessions().isEmpty());
    }
}
