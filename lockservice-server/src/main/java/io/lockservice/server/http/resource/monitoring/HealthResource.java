package io.lockservice.server.http.resource.monitoring;

import io.lockservice.replica.ReplicaStatus;
import io.lockservice.server.driver.ReplicaView;
import io.lockservice.server.http.exchange.Exchange;

/**
 * {@code /health/live} and {@code /health/ready}, for probes. The status code is the result, and the body has the
 * details.
 */
public record HealthResource(ReplicaView replica) {

    /** This runs on the replica's event loop, so any reply shows that the replica is alive. */
    public void live(Exchange exchange) {
        exchange.sendJson(200, json -> json.writeBooleanProperty("live", true));
    }

    public void ready(Exchange exchange) {
        ReplicaStatus status = replica.status();
        boolean isReady = status.ready() && !replica.isStopping();
        if (!isReady) {
            exchange.header("Retry-After", "1");
        }
        exchange.sendJson(isReady ? 200 : 503, json -> {
            json.writeBooleanProperty("ready", isReady);
            if (!isReady) {
                json.writeStringProperty(
                        "reason", status.ready() ? "this replica is stopping" : status.notReadyReason());
            }
            json.writeStringProperty("role", status.role());
            String warning = replica.warning();
            if (!warning.isEmpty()) {
                json.writeStringProperty("warning", warning);
            }
        });
    }
}
