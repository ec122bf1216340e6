package io.lockservice.server.http.resource.service;

import io.lockservice.api.Name;
import io.lockservice.server.http.json.JsonText;
import io.lockservice.server.registry.Registered;
import io.lockservice.server.registry.ServiceView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/**
 * What a watcher must change in its cache entry for a service.
 *
 * @param changed instances to add or to replace
 * @param removed the ids of instances to remove, if the entry has them
 */
record ServiceChanges(ServiceFilter filter, List<Registered> changed, List<String> removed) {
    /** The changes after the revision {@code since}, or null if the watcher needs the whole list. */
    static @Nullable ServiceChanges of(
            ServiceView view, Name service, long since, ServiceFilter filter, String principal) {
        Map<Name, @Nullable Registered> all = view.changedAfter(service, since, principal);
        if (all == null) {
            return null;
        }
        ServiceChanges changes = new ServiceChanges(filter, new ArrayList<>(), new ArrayList<>());
        all.forEach((name, now) -> {
            if (now != null && filter.selects(now)) {
                changes.changed.add(now);
            } else {
                changes.removed.add(name.leaf());
            }
        });
        return ServiceJson.tooLarge(changes.changed) == null ? changes : null;
    }

    boolean isEmpty() {
        return changed.isEmpty() && removed.isEmpty();
    }

    void writeFields(JsonGenerator json, Name service, long revision) {
        json.writeStringProperty("service", service.leaf());
        ServiceJson.instances(json, "changed", changed, filter);
        JsonText.texts(json, "removed", removed);
        json.writeNumberProperty("revision", revision);
    }
}
