package io.lockservice.server.dns;

import io.lockservice.server.registry.Registered;
import java.lang.ref.SoftReference;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The DNS view of all services. Computes the view of a service again only after a change.
 *
 * <p>Threading: one event loop.
 */
final class ServiceRecordCache {
    private static final int KEPT = 1_000;

    private final Function<String, List<Registered>> registered;
    private final Function<String, String> parent;

    /** Soft, because an entry may be all that still keeps the instances of a service that has changed or is gone. */
    private final Map<String, SoftReference<Kept>> kept = new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, SoftReference<Kept>> eldest) {
            return size() > KEPT;
        }
    };

    private record Kept(List<Registered> from, ServiceRecords offer) {}

    /**
     * Creates the view of all services in one zone.
     *
     * @param registered returns the instances of a service for its folded label. Must return the same list as long as
     *     nothing changes
     * @param parent returns the name above the instances of a service for its label, with a dot at the end
     */
    ServiceRecordCache(Function<String, List<Registered>> registered, Function<String, String> parent) {
        this.registered = registered;
        this.parent = parent;
    }

    /** The service with this folded label. */
    @SuppressWarnings("ReferenceEquality") // Reuses the records of the same object.
    ServiceRecords of(String label) {
        List<Registered> now = registered.apply(label);
        if (now.isEmpty()) {
            return ServiceRecords.NONE;
        }
        SoftReference<Kept> known = kept.get(label);
        Kept last = known == null ? null : known.get();
        if (last != null && last.from == now) {
            return last.offer;
        }
        ServiceRecords offer = ServiceRecords.of(now, parent.apply(label));
        kept.put(label, new SoftReference<>(new Kept(now, offer)));
        return offer;
    }
}
