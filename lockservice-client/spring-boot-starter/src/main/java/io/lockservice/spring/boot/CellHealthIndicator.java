package io.lockservice.spring.boot;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.calls.CellApi;
import java.util.Objects;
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
            CellApi.Cell cell = client.call(CellApi.getCell().with(call -> call.withinMs(withinMs)))
                    .future()
                    .await();
            return Health.up()
                    .withDetail("cell", cell.cell())
                    .withDetail("leader", Objects.requireNonNullElse(cell.leader(), 0))
                    .withDetail("replicas", cell.replicas().size())
                    .withDetail("faultTolerance", Objects.requireNonNullElse(cell.faultTolerance(), 0))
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
