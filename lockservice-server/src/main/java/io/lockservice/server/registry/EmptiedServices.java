package io.lockservice.server.registry;

import io.lockservice.api.Name;
import java.time.Duration;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/** The services that have lost their last instance lately. They stay visible, so that an outage does not look like silence. */
final class EmptiedServices {
    static final long KEPT_NANOS = Duration.ofHours(1).toNanos();
    private static final int MOST = 10_000;

    private final LongSupplier nanoClock;

    /** The oldest first. */
    private final Map<Name, Long> sinceNanos = new LinkedHashMap<>();

    EmptiedServices(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    void add(Name service) {
        sinceNanos.putIfAbsent(service, nanoClock.getAsLong());
        forgetOld();
    }

    void remove(Name service) {
        sinceNanos.remove(service);
    }

    Collection<Name> all() {
        forgetOld();
        return sinceNanos.keySet();
    }

    private void forgetOld() {
        long nowNanos = nanoClock.getAsLong();
        Iterator<Long> oldest = sinceNanos.values().iterator();
        while (oldest.hasNext() && (nowNanos - oldest.next() >= KEPT_NANOS || sinceNanos.size() > MOST)) {
            oldest.remove();
        }
    }
}
