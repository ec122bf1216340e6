package io.lockservice.server.http.resource.service;

import io.lockservice.api.Name;
import io.lockservice.api.codec.ReplySize;
import io.lockservice.server.http.exchange.Exchange;
import io.lockservice.server.http.json.JsonText;
import io.lockservice.server.http.request.Query;
import io.lockservice.server.registry.DnsLabel;
import io.lockservice.server.registry.Listing;
import io.lockservice.server.registry.Registered;
import io.lockservice.server.registry.ServiceView;
import io.lockservice.server.registry.Status;
import io.lockservice.text.LogThrottle;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** {@code /v1/discovery}: the services in the formats that other programs poll. */
public final class DiscoveryResource {
    private static final System.Logger LOG = System.getLogger(DiscoveryResource.class.getName());
    private static final int MAX_NAMES_IN_LOG = 5;

    /** For the braces and keys around the services. */
    private static final int OUTER_BYTES = 100;

    private final ServiceView view;
    private final LogThrottle warnings = LogThrottle.forFailures(System::nanoTime);

    public DiscoveryResource(ServiceView view) {
        this.view = view;
    }

    public void prometheus(Exchange exchange) {
        Query query = exchange.query();
        ServiceNames names = ServiceNames.of(query, view);
        ServiceFilter filter = new ServiceFilter(query.filters("tag"), null);
        names.readAny(exchange, query.finishWithMaxStaleMs(), (answer, services) -> {
            FairReply reply = new FairReply(ReplySize.MOST_BYTES - OUTER_BYTES);
            services.forEach((name, listing) -> reply.add(
                    view.creator(name),
                    name,
                    0,
                    usable(filter.of(listing)).stream()
                            .map(each -> PrometheusTargets.group(name, each))
                            .iterator()));
            Map<Name, List<String>> groups = fill(reply, exchange, names);
            exchange.sendJson(200, answer, JsonText.value(json -> PrometheusTargets.write(json, groups)));
        });
    }

    public void traefik(Exchange exchange) {
        Query query = exchange.query();
        TraefikConfiguration format = new TraefikConfiguration(query.text("domain"));
        ServiceNames names = ServiceNames.of(query, view);
        ServiceFilter filter = new ServiceFilter(query.filters("tag"), Status.UP);
        names.readAny(exchange, query.finishWithMaxStaleMs(), (answer, services) -> {
            FairReply reply = new FairReply(ReplySize.MOST_BYTES - OUTER_BYTES);
            Map<String, Optional<Name>> owners = new HashMap<>();
            services.forEach((name, listing) -> {
                Optional<Name> owner = owners.computeIfAbsent(
                        DnsLabel.exact(name.leaf()),
                        label -> view.usersOfExactLabel(label).stream()
                                .filter(services::containsKey)
                                .findFirst());
                if (owner.equals(Optional.of(name)) && isPublished(name, listing, filter.tags(), names)) {
                    reply.add(
                            view.creator(name),
                            name,
                            format.frameBytes(name),
                            TraefikConfiguration.servers(usable(filter.of(listing)))
                                    .iterator());
                }
            });
            Map<Name, List<String>> servers = fill(reply, exchange, names);
            exchange.sendJson(200, answer, JsonText.value(json -> format.write(json, servers)));
        });
    }

    /** A service that is out keeps its router, so that Traefik answers 503 and not 404. */
    private boolean isPublished(Name service, Listing listing, List<String> tags, ServiceNames names) {
        return tags.isEmpty()
                || !new ServiceFilter(tags, null).of(listing).isEmpty()
                || view.hasLost(service, tags)
                || (listing.all().isEmpty() && !names.named().isEmpty());
    }

    /** Neither format has a place for a remark, so the log says what a reply lacks. */
    private Map<Name, List<String>> fill(FairReply reply, Exchange exchange, ServiceNames names) {
        String principal = exchange.caller().principal();
        Map<Name, List<String>> filled = reply.fill();
        warn(
                principal,
                reply.cut(),
                "a response may have " + ReplySize.MOST_BYTES
                        + " bytes; select fewer with names or tag, or register less metadata");
        warn(
                principal,
                names.named().stream()
                        .filter(each -> !view.mayRead(each, principal))
                        .toList(),
                "an ACL hides them; see lockctl acl test");
        return filled;
    }

    private void warn(String principal, List<Name> services, String why) {
        if (!services.isEmpty() && warnings.isDue(principal + why)) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "{0}",
                    "the discovery response for '" + principal + "' lacks instances of " + services.size()
                            + " services, such as "
                            + services.stream()
                                    .limit(MAX_NAMES_IN_LOG)
                                    .map(Name::leaf)
                                    .toList() + ": " + why);
        }
    }

    /** A file that was written by hand can have any text as its address. One such instance must not spoil the whole reply. */
    private static List<Registered> usable(List<Registered> instances) {
        return instances.stream().filter(Registered::hasValidAddress).toList();
    }
}
