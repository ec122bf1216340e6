package io.lockservice.server.dns;

import io.lockservice.server.registry.DnsLabel;
import io.lockservice.server.registry.Registered;
import java.util.List;
import java.util.function.Function;

/**
 * The names of one zone, and what each of them refers to. The label before a service is an instance in {@code <cell>.ls.}, and a tag in
 * the further zones, as in Consul. It is never both: an instance with the id {@code primary} must not get the traffic of that tag.
 *
 * <p>Threading: one event loop.
 */
final class Zone {
    private static final List<String> PROTOCOLS = List.of("_tcp", "_udp");

    /** The label between an instance and its service in a further zone. */
    private static final String INSTANCE = "instance";

    private final String apex;
    private final boolean hasConsulForms;
    private final List<NameServer> nameServers;
    private final ServiceRecordCache offers;

    /** What a name in this zone refers to. */
    sealed interface Place {
        /** The zone itself. */
        record Apex() implements Place {}

        /** One of the zone's name servers. */
        record Server(NameServer server) implements Place {}

        /** A name without records that has names below it. NXDOMAIN would tell resolvers that those do not exist (RFC 8020). */
        record Empty() implements Place {}

        /** A service or an instance, by its plain name. */
        record Named(ServiceRecords offer) implements Place {}

        /** A service by its RFC 2782 name, such as {@code _web._tcp}, for the location of its instances. */
        record Located(ServiceRecords offer) implements Place {}

        /** A name that does not exist and has no names below it. */
        record Nothing() implements Place {}
    }

    /**
     * Creates the zone of a cell. It has no NS records, which would lead a resolver with a stub zone {@code ls.} away to port 53.
     *
     * @param registered see {@link ServiceRecordCache}
     * @throws IllegalArgumentException if the name of the cell is not a valid DNS label
     */
    Zone(String cell, Function<String, List<Registered>> registered) {
        if (!DnsLabel.is(cell)) {
            throw new IllegalArgumentException(
                    "the name of a cell with a DNS server has to be a DNS label: letters, digits"
                            + " and hyphens, 63 at most; '" + cell + "' is none");
        }
        this.apex = DnsLabel.fold(cell) + "." + DnsLabel.TOP + ".";
        this.hasConsulForms = false;
        this.nameServers = List.of();
        this.offers = new ServiceRecordCache(registered, this::nameOf);
    }

    /** Creates a further zone. */
    Zone(String name, List<String> nameServers, Function<String, List<Registered>> registered) {
        this.apex = name + ".";
        this.hasConsulForms = true;
        this.nameServers =
                nameServers.stream().map(host -> NameServer.of(host, apex)).toList();
        this.offers = new ServiceRecordCache(registered, service -> INSTANCE + "." + nameOf(service));
    }

    private String nameOf(String service) {
        return service + "." + DnsLabel.SERVICE + "." + apex;
    }

    /** The name of the zone, with a dot at the end. */
    String apex() {
        return apex;
    }

    List<NameServer> nameServers() {
        return nameServers;
    }

    /** The name server for the SOA record. */
    String primary() {
        return nameServers.isEmpty() ? apex : nameServers.getFirst().name();
    }

    /** What {@code name} refers to. It must be in this zone and in lower case, and end with a dot. */
    Place at(String name) {
        if (name.equals(apex)) {
            return new Place.Apex();
        }
        List<String> labels =
                List.of(name.substring(0, name.length() - apex.length() - 1).split("\\.", -1));
        if (last(labels).equals(DnsLabel.SERVICE)) {
            return atServices(withoutLast(labels));
        }
        if (hasConsulForms && last(labels).startsWith("_")) {
            return atProtocol(last(labels), withoutLast(labels));
        }
        return nameServers.stream()
                .filter(each -> each.name().equals(name))
                .<Place>map(Place.Server::new)
                .findFirst()
                .orElseGet(Place.Nothing::new);
    }

    /** What the {@code labels} before {@code service} refer to. */
    private Place atServices(List<String> labels) {
        if (labels.isEmpty()) {
            return new Place.Empty();
        }
        return last(labels).startsWith("_")
                ? atProtocol(last(labels), withoutLast(labels))
                : atService(offers.of(last(labels)), withoutLast(labels));
    }

    /** What the {@code labels} before a protocol such as {@code _tcp} refer to. Consul takes any other protocol for a tag. */
    private Place atProtocol(String protocol, List<String> labels) {
        boolean isTag = !PROTOCOLS.contains(protocol);
        if (labels.size() > 1 || (isTag && !hasConsulForms)) {
            return new Place.Nothing();
        }
        if (labels.isEmpty()) {
            return new Place.Empty();
        }
        ServiceRecords service =
                last(labels).startsWith("_") ? offers.of(last(labels).substring(1)) : ServiceRecords.NONE;
        return located(isTag ? service.tagged(protocol.substring(1)) : service);
    }

    /** What the {@code labels} before the name of a service refer to. */
    private Place atService(ServiceRecords service, List<String> labels) {
        if (labels.isEmpty() || service.isEmpty()) {
            return named(service);
        }
        String first = labels.getFirst();
        if (labels.size() == 2 && last(labels).equals(DnsLabel.TAG)) {
            // HAProxy asks for SRV records only if the name begins with an underscore.
            return first.startsWith("_") ? located(service.tagged(first.substring(1))) : named(service.tagged(first));
        }
        if (hasConsulForms && labels.size() == 2 && last(labels).equals(INSTANCE)) {
            return named(service.instance(first));
        }
        String name = String.join(".", labels);
        ServiceRecords chosen = hasConsulForms ? service.tagged(DnsLabel.of(name)) : service.instance(name);
        boolean hasNamesBelow = (name.equals(DnsLabel.TAG) && service.hasTags())
                || (hasConsulForms && (name.equals(INSTANCE) || service.hasTagBelow(name)));
        return chosen.isEmpty() && hasNamesBelow ? new Place.Empty() : named(chosen);
    }

    private static String last(List<String> labels) {
        return labels.getLast();
    }

    private static List<String> withoutLast(List<String> labels) {
        return labels.subList(0, labels.size() - 1);
    }

    private static Place located(ServiceRecords offer) {
        return offer.isEmpty() ? new Place.Nothing() : new Place.Located(offer);
    }

    private static Place named(ServiceRecords offer) {
        return offer.isEmpty() ? new Place.Nothing() : new Place.Named(offer);
    }
}
