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
        exchange.sendJson(200, json -> json.writeBooleanField("live", true));
    }

    public void ready(Exchange exchange) {
        ReplicaStatus status = replica.status();
        if (!status.ready()) {
            exchange.header("Retry-After", "1");
        }
        exchange.sendJson(status.ready() ? 200 : 503, json -> {
            json.writeBooleanField("ready", status.ready());
            if (!status.ready()) {
                json.writeStringField("reason", status.notReadyReason());
            }
            json.writeStringField("role", status.role());
            String warning = replica.warning();
            if (!warning.isEmpty()) {
                json.writeStringField("warning", warning);
            }
        });
    }
}
