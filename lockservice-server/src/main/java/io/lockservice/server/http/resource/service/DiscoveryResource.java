package io.lockservice.server.http.resource.service;

import io.lockservice.api.Name;
import io.lockservice.server.http.exchange.Exchange;
import io.lockservice.server.http.json.JsonText;
import io.lockservice.server.http.request.Query;
import io.lockservice.server.registry.DnsLabel;
import io.lockservice.server.registry.Listing;
import io.lockservice.server.registry.Registered;
import io.lockservice.server.registry.ServiceView;
import io.lockservice.server.registry.Status;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** {@code /v1/discovery}: the services in the formats that other programs poll. */
public final class DiscoveryResource {
    private final ServiceView view;

    public DiscoveryResource(ServiceView view) {
        this.view = view;
    }

    public void prometheus(Exchange exchange) {
        Query query = exchange.query();
        ServiceNames names = ServiceNames.of(query, view);
        ServiceFilter filter = new ServiceFilter(query.filters("tag"), null);
        names.read(exchange, query.finishWithMaxStaleMs(), (answer, services) -> {
            DiscoveredServices reply = new DiscoveredServices();
            services.forEach((name, listing) -> reply.add(
                    name, 0, usable(filter.of(listing)).stream().map(each -> PrometheusTargets.group(name, each))));
            exchange.sendJson(200, answer, JsonText.value(json -> PrometheusTargets.write(json, reply.instances())));
        });
    }

    public void traefik(Exchange exchange) {
        Query query = exchange.query();
        TraefikConfiguration format = new TraefikConfiguration(query.text("domain"));
        ServiceNames names = ServiceNames.of(query, view);
        ServiceFilter filter = new ServiceFilter(query.filters("tag"), Status.UP);
        names.read(exchange, query.finishWithMaxStaleMs(), (answer, services) -> {
            DiscoveredServices reply = new DiscoveredServices();
            Map<String, Optional<Name>> owners = new HashMap<>();
            services.forEach((name, listing) -> {
                Optional<Name> owner = owners.computeIfAbsent(
                        DnsLabel.exact(name.leaf()),
                        label -> view.usersOfExactLabel(label).stream()
                                .filter(services::containsKey)
                                .findFirst());
                if (owner.equals(Optional.of(name)) && isPublished(name, listing, filter.tags(), names)) {
                    reply.add(name, format.frameBytes(name), TraefikConfiguration.servers(usable(filter.of(listing))));
                }
            });
            exchange.sendJson(200, answer, JsonText.value(json -> format.write(json, reply.instances())));
        });
    }

    /** A service that is out, or between two leaders, keeps its router, so that Traefik answers 503 and not 404. */
    private boolean isPublished(Name service, Listing listing, List<String> wanted, ServiceNames names) {
        List<String> tags =
                wanted.stream().filter(tag -> !view.isLeaderTag(service, tag)).toList();
        return tags.isEmpty()
                || !new ServiceFilter(tags, null).of(listing).isEmpty()
                || view.hasLost(service, tags)
                || (listing.all().isEmpty() && !names.named().isEmpty());
    }

    /** A file that was written by hand can have any text as its address. One such instance must not spoil the whole reply. */
    private static List<Registered> usable(List<Registered> instances) {
        return instances.stream().filter(Registered::hasValidAddress).toList();
    }
}
