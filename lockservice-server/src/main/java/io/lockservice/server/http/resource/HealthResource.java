package io.lockservice.server.http.resource;

import io.lockservice.api.ProblemCode;
import io.lockservice.api.ProblemException;
import io.lockservice.replica.ReplicaStatus;
import io.lockservice.server.driver.ReplicaCalls;
import io.lockservice.server.http.exchange.Exchange;
import io.lockservice.server.http.exchange.Methods;
import io.lockservice.server.http.exchange.Resource;

/**
 * {@code /health/live} and {@code /health/ready}, for probes. The status code is the result, and the body has the
 * details.
 */
public final class HealthResource implements Resource {
    private final ReplicaCalls replica;
    private final Methods live = new Methods().getAnyType(this::live);
    private final Methods ready = new Methods().getAnyType(this::ready);

    /** {@code replica} is the replica whose health is reported. */
    public HealthResource(ReplicaCalls replica) {
        this.replica = replica;
    }

    @Override
    public void handle(Exchange exchange) {
        switch (exchange.subpath()) {
            case "/live" -> live.dispatch(exchange);
            case "/ready" -> ready.dispatch(exchange);
            default -> throw new ProblemException(ProblemCode.NOT_FOUND, "there are /health/live and /health/ready");
        }
    }

    /** This runs on the replica's event loop, so any reply shows that the replica is alive. */
    private void live(Exchange exchange) {
        exchange.query().finish();
        exchange.withoutBody(() -> exchange.sendJson(200, json -> json.writeBooleanField("live", true)));
    }

    private void ready(Exchange exchange) {
        exchange.query().finish();
        exchange.withoutBody(() -> {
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
        });
    }
}
