package io.lockservice.server.dns;

import io.lockservice.server.registry.DnsLabel;
import io.lockservice.server.registry.Registered;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The names below {@code <cell>.ls.} and what each of them refers to.
 *
 * <p>Threading: one event loop.
 */
final class Zone {
    private static final List<String> PROTOCOLS = List.of("_tcp", "_udp");

    private final String cell;
    private final String apex;
    private final ServiceRecordCache offers;

    /** What a name in this zone refers to. */
    sealed interface Place {
        /** The zone itself. */
        record Apex() implements Place {}

        /** A name without records that has names below it. */
        record Empty() implements Place {}

        /** A service or an instance, by its plain name. */
        record Named(ServiceRecords offer) implements Place {}

        /** A service by its RFC 2782 name, such as {@code _web._tcp}, for the location of its instances. */
        record Located(ServiceRecords offer) implements Place {}

        /** A name that does not exist and has no names below it. */
        record Nothing() implements Place {}
    }

    /**
     * Creates the zone of a cell.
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
        this.cell = DnsLabel.fold(cell);
        this.apex = this.cell + "." + DnsLabel.TOP + ".";
        this.offers = new ServiceRecordCache(registered, DnsLabel.SERVICE + "." + apex);
    }

    /** The name of the zone, with a dot at the end. */
    String apex() {
        return apex;
    }

    /** What {@code name}, which must end with a dot, refers to. Null if it is in another zone. */
    @Nullable
    Place at(String name) {
        String folded = DnsLabel.fold(name);
        String[] labels = folded.substring(0, folded.length() - 1).split("\\.", -1);
        int below = labels.length - 2;
        if (below < 0 || !labels[below].equals(cell) || !labels[below + 1].equals(DnsLabel.TOP)) {
            return null;
        }
        if (below == 0) {
            return new Place.Apex();
        }
        return labels[below - 1].equals(DnsLabel.SERVICE)
                ? atService(Arrays.copyOf(labels, below - 1))
                : new Place.Nothing();
    }

    /** What the {@code labels} below {@code service.<cell>.ls.} refer to. */
    private Place atService(String[] labels) {
        if (labels.length == 0 || (labels.length == 1 && PROTOCOLS.contains(labels[0]))) {
            return new Place.Empty();
        }
        if (labels.length == 1) {
            return named(offers.of(labels[0]));
        }
        if (labels.length == 3 && labels[1].equals(DnsLabel.TAG)) {
            // HAProxy asks for SRV records only if the name begins with an underscore.
            ServiceRecords service = offers.of(labels[2]);
            return labels[0].startsWith("_")
                    ? located(service.tagged(labels[0].substring(1)))
                    : named(service.tagged(labels[0]));
        }
        if (labels.length > 2) {
            return new Place.Nothing();
        }
        if (!PROTOCOLS.contains(labels[1])) {
            ServiceRecords service = offers.of(labels[1]);
            ServiceRecords instance = service.instance(labels[0]);
            // NXDOMAIN would tell resolvers that no name below this one exists (RFC 8020).
            return instance.isEmpty() && labels[0].equals(DnsLabel.TAG) && service.hasTags()
                    ? new Place.Empty()
                    : named(instance);
        }
        return located(labels[0].startsWith("_") ? offers.of(labels[0].substring(1)) : ServiceRecords.NONE);
    }

    private static Place located(ServiceRecords offer) {
        return offer.isEmpty() ? new Place.Nothing() : new Place.Located(offer);
    }

    private static Place named(ServiceRecords offer) {
        return offer.isEmpty() ? new Place.Nothing() : new Place.Named(offer);
    }
}
