package io.lockservice.server.dns;

import io.lockservice.server.registry.DnsLabel;
import io.lockservice.server.registry.Registered;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * All zones of a cell. One may lie within another, as {@code dc1.consul} does in {@code consul}.
 *
 * <p>Threading: one event loop.
 */
final class Zones {
    private final List<Zone> innermostFirst = new ArrayList<>();

    /** See {@link DnsSettings} and {@link ServiceRecordCache} for the parameters. */
    Zones(String cell, List<String> further, List<String> nameServers, Function<String, List<Registered>> registered) {
        innermostFirst.add(new Zone(cell, registered));
        further.forEach(name -> innermostFirst.add(new Zone(name, nameServers, registered)));
        innermostFirst.sort(Comparator.comparingInt(zone -> -zone.apex().length()));
    }

    /** The zone of a name, and what the name refers to. */
    record Found(Zone zone, Zone.Place place) {}

    /** Looks up {@code name}, which must end with a dot. Null if it is in none of the zones. */
    @Nullable
    Found find(String name) {
        String folded = DnsLabel.fold(name);
        for (Zone zone : innermostFirst) {
            if (isWithin(folded, zone.apex())) {
                Zone.Place place = zone.at(folded);
                boolean leadsToZone = place instanceof Zone.Place.Nothing
                        && innermostFirst.stream().anyMatch(inner -> isWithin(inner.apex(), folded));
                return new Found(zone, leadsToZone ? new Zone.Place.Empty() : place);
            }
        }
        return null;
    }

    /** Both names must be in lower case, and end with a dot. */
    static boolean isWithin(String name, String parent) {
        return name.equals(parent)
                || (name.endsWith(parent) && name.charAt(name.length() - parent.length() - 1) == '.');
    }
}
