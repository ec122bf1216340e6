package io.lockservice.example.shop;

import io.lockservice.client.registry.NameRegistry;
import io.lockservice.client.vertx.ServiceAddress;
import io.lockservice.client.vertx.ServiceResolver;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.endpoint.ServerEndpoint;
import io.vertx.core.net.endpoint.ServerSelector;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Finds services by name, with the HTTP client of Vert.x and the registry's copy of the instances. So a call sends nothing to
 * the cell, and works while the cell is unreachable.
 */
final class CallsByName implements Calls {
    private final NameRegistry registry;
    private final HttpClient http;

    CallsByName(Vertx vertx, NameRegistry registry) {
        this.registry = registry;
        http = vertx.httpClientBuilder()
                .withAddressResolver(ServiceResolver.of(registry))
                .withLoadBalancer(ByTurn::new)
                .build();
    }

    @Override
    public Future<Answer> get(String service, String uri) {
        int turn = ThreadLocalRandom.current().nextInt(Short.MAX_VALUE);
        // The instances can change between attempts, so their number does not limit the attempts.
        return registry.resolve(service)
                .compose(known -> Attempts.of(
                        known.instances().isEmpty() ? 0 : Attempts.MAX,
                        service,
                        number -> Answer.get(http, to(service, uri, turn + number))));
    }

    private static RequestOptions to(String service, String uri, int turn) {
        return ServiceAddress.of(service)
                .request()
                .setRoutingKey(Integer.toString(turn))
                .setURI(uri);
    }

    /**
     * Selects the instance by the routing key. So the next attempt of a call always goes to another instance. A round robin
     * that all calls share could return to the failed one.
     */
    private record ByTurn(List<? extends ServerEndpoint> servers) implements ServerSelector {
        @Override
        public int select(String turn) {
            return servers.isEmpty() ? -1 : Integer.parseInt(turn) % servers.size();
        }

        @Override
        public int select() {
            return servers.isEmpty() ? -1 : ThreadLocalRandom.current().nextInt(servers.size());
        }
    }
}
