package io.lockservice.client.metrics;

import io.lockservice.client.ClientFixture;
import io.lockservice.client.ClientOptions;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Session;
import io.lockservice.client.lock.DistributedLock;
import io.lockservice.client.lock.HeldLock;
import io.lockservice.client.lock.LockOptions;
import io.lockservice.reference.ReferencePage;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Generates the client's part of {@code docs/reference/metrics.md} from the registered meters. */
class ClientMetricsReferenceTest {
    @Test
    void thePageIsCurrent() throws IOException {
        ClientFixture fixture = new ClientFixture();
        LockServiceClient client = fixture.client(fixture.time.machine(), ClientOptions.of(ClientFixture.A));
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        ClientMetrics.of(client).bindTo(registry);
        // Some meters appear only with their first event.
        Session session = fixture.session(client);
        HeldLock lock = fixture.now(DistributedLock.of(session).acquireAsync("/ls/local/x", LockOptions.exclusive()));
        fixture.time.advanceMs(20_000);
        fixture.now(lock.release());
        fixture.now(session.close());

        Map<String, String> items = new TreeMap<>();
        for (Meter meter : registry.getMeters()) {
            Meter.Id id = meter.getId();
            List<String> facts = new ArrayList<>(List.of(id.getType().name().toLowerCase(Locale.ROOT)));
            id.getTags().forEach(tag -> facts.add("by `" + tag.getKey() + "`"));
            items.put(id.getName(), ReferencePage.item(id.getName(), facts, Objects.toString(id.getDescription(), "")));
        }
        new ReferencePage("metrics.md").expect("client", String.join("", items.values()));
    }
}
