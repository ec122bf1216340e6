package io.lockservice.server.http.resource.service;

import io.lockservice.server.http.exchange.Exchange;
import io.lockservice.server.http.json.JsonText;
import io.lockservice.server.http.request.Query;
import io.lockservice.server.registry.Registered;
import io.lockservice.server.registry.ServiceView;
import io.lockservice.server.registry.Status;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** {@code /v1/discovery}: the services in the formats that other programs poll. */
public record DiscoveryResource(ServiceView view) {

    public void prometheus(Exchange exchange) {
        answer(exchange, exchange.query(), null, services -> json -> PrometheusTargets.write(json, services));
    }

    public void traefik(Exchange exchange) {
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
        long maxStaleMs = query.finishWithMaxStaleMs();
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
