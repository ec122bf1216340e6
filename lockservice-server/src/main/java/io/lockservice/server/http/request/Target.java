package io.lockservice.server.http.request;

import org.jspecify.annotations.Nullable;

/**
 * The path and the query of a request target. Nothing is decoded or normalized before the path is split, because that
 * could change the names in it.
 *
 * @param path the path as sent
 * @param query the part after the first {@code ?}, or null if there is none
 */
public record Target(String path, @Nullable String query) {
    /** Splits a target in origin form or absolute form (RFC 9112, section 3.2). */
    public static Target parse(String uri) {
        String local = uri;
        if (!uri.startsWith("/")) {
            int authority = uri.indexOf("://");
            int slash = authority < 0 ? -1 : uri.indexOf('/', authority + 3);
            local = slash < 0 ? uri : uri.substring(slash);
        }
        int mark = local.indexOf('?');
        return mark < 0 ? new Target(local, null) : new Target(local.substring(0, mark), local.substring(mark + 1));
    }
}
