package io.lockservice.spring.boot;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Operation;
import io.lockservice.client.protocol.Paths;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;

/** Up if the cell answers and has a leader. Logs nothing, because health checks are frequent. */
final class CellHealthIndicator implements HealthIndicator {
    private final LockServiceClient client;
    private final long withinMs;

    /** The cell has {@code withinMs} to answer. */
    CellHealthIndicator(LockServiceClient client, long withinMs) {
        this.client = client;
        this.withinMs = withinMs;
    }

    @Override
    public Health health() {
        try {
            JsonNode cell = client.execute(Operation.get(Paths.CELL).withinMs(withinMs))
                    .await()
                    .json();
            return Health.up()
                    .withDetail("cell", cell.path("cell").asText())
                    .withDetail("leader", cell.path("leader").asInt())
                    .withDetail("replicas", cell.path("replicas").size())
                    .withDetail("faultTolerance", cell.path("faultTolerance").asInt())
                    .build();
        } catch (Exception failure) {
            // An interrupt arrives as an exception that await() does not declare.
            if (failure instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            return Health.down(failure).build();
        }
    }
}
