package io.lockservice.server.http.resource;

import io.lockservice.api.ProblemCode;
import io.lockservice.api.ProblemException;
import io.lockservice.server.http.exchange.Exchange;
import io.lockservice.server.http.exchange.Methods;
import io.lockservice.server.http.exchange.Query;
import io.lockservice.server.http.exchange.Resource;
import io.lockservice.server.http.json.JsonText;
import io.lockservice.server.registry.Registered;
import io.lockservice.server.registry.ServiceView;
import io.lockservice.server.registry.Status;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** {@code /v1/discovery}: the services in the formats that other programs poll. */
public final class DiscoveryResource implements Resource {
    private final ServiceView view;
    private final Methods prometheus = new Methods().get(this::prometheus);
    private final Methods traefik = new Methods().get(this::traefik);

    /** Reads services from {@code view}. */
    public DiscoveryResource(ServiceView view) {
        this.view = view;
    }

    @Override
    public void handle(Exchange exchange) {
        switch (exchange.subpath()) {
            case "/prometheus" -> prometheus.dispatch(exchange);
            case "/traefik" -> traefik.dispatch(exchange);
            default ->
                throw new ProblemException(
                        ProblemCode.NOT_FOUND, "there are /v1/discovery/prometheus and /v1/discovery/traefik");
        }
    }

    private void prometheus(Exchange exchange) {
        answer(exchange, exchange.query(), null, services -> json -> PrometheusTargets.write(json, services));
    }

    private void traefik(Exchange exchange) {
        Query query = exchange.query();
        TraefikConfiguration format = new TraefikConfiguration(query.text("domain"));
        answer(exchange, query, Status.UP, services -> json -> format.write(json, services));
    }

    /** With a tag, a service counts only if one of its instances has the tag, in any status. */
    private void answer(
            Exchange exchange,
            Query query,
            @Nullable Status status,
            Function<Map<String, List<Registered>>, JsonText.Writing> format) {
        ServiceNames names = ServiceNames.of(query, view);
        String tag = query.filter("tag");
        long maxStaleMs = query.maxStaleMs();
        query.finish();
        names.read(exchange, maxStaleMs, (answer, listings) -> {
            Map<String, List<Registered>> services = new LinkedHashMap<>();
            listings.forEach((name, listing) -> {
                if (tag == null || !new ServiceFilter(tag, null).of(listing).isEmpty()) {
                    services.put(name.leaf(), usable(new ServiceFilter(tag, status).of(listing)));
                }
            });
            ServiceJson.checkSize(
                    services.values().stream().flatMap(List::stream).toList());
            exchange.sendJson(200, answer, JsonText.value(format.apply(services)));
        });
    }

    /** A file that was written by hand can have any text as its address. One such instance must not spoil the whole reply. */
    private static List<Registered> usable(List<Registered> instances) {
        return instances.stream().filter(Registered::hasValidAddress).toList();
    }
}
