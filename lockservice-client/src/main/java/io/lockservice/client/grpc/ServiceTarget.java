package io.lockservice.client.grpc;

import io.lockservice.api.Name;
import io.lockservice.api.PercentText;
import io.lockservice.api.ProblemException;
import io.lockservice.client.registry.Service;
import io.lockservice.client.registry.ServiceInstance;
import java.net.URI;
import java.util.List;
import java.util.stream.Stream;

/**
 * What a channel calls.
 *
 * @param tags the instances must have all of them
 */
record ServiceTarget(String service, List<String> tags) {
    private static final String TAG = "tag=";

    /** Throws an {@link IllegalArgumentException} that says what to write instead. */
    static ServiceTarget of(URI uri) {
        String path = uri.getPath();
        String query = uri.getRawQuery();
        if (uri.getRawAuthority() != null
                || uri.getRawFragment() != null
                || path == null
                || !path.matches("/[^/]+")
                || (query != null && !query.matches(TAG + "[^&]+(&" + TAG + "[^&]+)*"))) {
            throw new IllegalArgumentException(
                    "'" + uri + "' names no service; write lockservice:///web or lockservice:///web?tag=blue");
        }
        try {
            Name.checkComponent(path.substring(1));
        } catch (ProblemException invalid) {
            throw new IllegalArgumentException(
                    "'" + uri + "' names no service: " + invalid.problem().detail(), invalid);
        }
        // A tag may have an encoded ampersand, so the query is split before it is decoded.
        Stream<String> parameters = query == null ? Stream.empty() : Stream.of(query.split("&", -1));
        return new ServiceTarget(
                path.substring(1),
                parameters
                        .map(each -> URI.create("?" + each).getQuery().substring(TAG.length()))
                        .toList());
    }

    /** The name that TLS checks. It comes from the program, so nobody can choose it by registering. */
    String authority() {
        return PercentText.encode(service);
    }

    List<ServiceInstance> instances(Service found) {
        return found.instancesWithTags(tags);
    }

    @Override
    public String toString() {
        return tags.isEmpty() ? service : service + " with the tag " + String.join(" and ", tags);
    }
}
