package io.lockservice.server.http.resource.service;

import io.lockservice.server.http.request.Query;
import io.lockservice.server.http.resource.Replies;
import io.lockservice.server.registry.Listing;
import io.lockservice.server.registry.Registered;
import io.lockservice.server.registry.Status;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Selects instances of a service.
 *
 * @param tags an instance must have all of them
 * @param status the status that they must have, or null for any
 */
record ServiceFilter(List<String> tags, @Nullable Status status) {
    /** The instances that should get traffic. */
    static final ServiceFilter UP = new ServiceFilter(List.of(), Status.UP);

    private static final String ANY = "any";

    /** Reads {@code tag} and {@code status}. Without a status, only instances that are up are selected. */
    static ServiceFilter of(Query query) {
        List<String> tags = query.filters("tag");
        String label = query.text("status");
        Status status = label == null ? Status.UP : Status.of(label);
        if (status == null && !ANY.equals(label)) {
            throw Replies.badField("status", "status must be up, down, draining or any");
        }
        return new ServiceFilter(tags, status);
    }

    /** The selected instances, in the same order. */
    List<Registered> of(Listing instances) {
        List<Registered> found = instances.with(status);
        return tags.isEmpty() ? found : found.stream().filter(this::selects).toList();
    }

    boolean selects(Registered each) {
        return (status == null || each.health().status() == status)
                && each.instance().tags().containsAll(tags);
    }
}
