package io.lockservice.server.http;

import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Lets web pages of other origins read replies (WHATWG Fetch, section 3.3). Without these headers, browsers hide the
 * replies from them. They do not allow writing.
 */
final class Cors {
    private static final String ANY = "*";
    private static final String READING = "GET, HEAD";
    private static final String SHOWN =
            "ETag, Location, Retry-After, Lockservice-Revision, Lockservice-Epoch, Lockservice-Replica, "
                    + "Lockservice-Cell-Id, Lockservice-Data, Lockservice-Cacheable, Lockservice-Version-Revision, Lockservice-Version-Time, "
                    + "Lockservice-State-Age-Ms";

    /** How long a browser may cache the permission, in seconds. */
    private static final String KEPT = "600";

    private final List<String> allowed;

    /** {@code allowed} contains origins as browsers send them, in lower case, or {@code *} for all. */
    Cors(List<String> allowed) {
        this.allowed = List.copyOf(allowed);
    }

    /** Adds the headers that tell the browser whether the page may read the reply. */
    void answer(HttpServerRequest request) {
        if (allowed.isEmpty()) {
            return;
        }
        MultiMap reply = request.response().headers();
        reply.add(HttpHeaders.VARY, "Origin");
        @Nullable String origin = request.getHeader(HttpHeaders.ORIGIN);
        if (origin == null || !(allowed.contains(ANY) || allowed.contains(origin.toLowerCase(Locale.ROOT)))) {
            return;
        }
        reply.set(HttpHeaders.ACCESS_CONTROL_ALLOW_ORIGIN, origin);
        reply.set(HttpHeaders.ACCESS_CONTROL_EXPOSE_HEADERS, SHOWN);
        if (request.method().equals(HttpMethod.OPTIONS)) {
            reply.set(HttpHeaders.ACCESS_CONTROL_ALLOW_METHODS, READING);
            reply.set(HttpHeaders.ACCESS_CONTROL_MAX_AGE, KEPT);
            @Nullable String headers = request.getHeader(HttpHeaders.ACCESS_CONTROL_REQUEST_HEADERS);
            if (headers != null) {
                reply.set(HttpHeaders.ACCESS_CONTROL_ALLOW_HEADERS, headers);
            }
        }
    }
}
