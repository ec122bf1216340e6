package io.lockservice.client.grpc;

import io.lockservice.api.Name;
import io.lockservice.api.PercentText;
import io.lockservice.api.ProblemException;
import io.lockservice.client.registry.Service;
import io.lockservice.client.registry.ServiceInstance;
import java.net.URI;
import java.util.List;

/**
 * What a channel calls.
 *
 * @param tag the tag that the instances must have; empty for all
 */
record ServiceTarget(String service, String tag) {
    private static final String TAG = "tag=";

    /** Throws an {@link IllegalArgumentException} that says what to write instead. */
    static ServiceTarget of(URI uri) {
        String path = uri.getPath();
        String query = uri.getRawQuery();
        if (uri.getRawAuthority() != null
                || uri.getRawFragment() != null
                || path == null
                || !path.matches("/[^/]+")
                || (query != null && !query.matches(TAG + "[^&]+"))) {
            throw new IllegalArgumentException(
                    "'" + uri + "' names no service; write lockservice:///web or lockservice:///web?tag=blue");
        }
        try {
            Name.checkComponent(path.substring(1));
        } catch (ProblemException invalid) {
            throw new IllegalArgumentException(
                    "'" + uri + "' names no service: " + invalid.problem().detail(), invalid);
        }
        return new ServiceTarget(
                path.substring(1), query == null ? "" : uri.getQuery().substring(TAG.length()));
    }

    /** The name that TLS checks. It comes from the program, so nobody can choose it by registering. */
    String authority() {
        return PercentText.encode(service);
    }

    List<ServiceInstance> instances(Service found) {
        return tag.isEmpty() ? found.instances() : found.instances(tag);
    }

    @Override
    public String toString() {
        return tag.isEmpty() ? service : service + " with the tag " + tag;
    }
}
