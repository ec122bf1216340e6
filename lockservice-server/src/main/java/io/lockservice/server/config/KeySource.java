package io.lockservice.server.config;

import java.net.URI;
import java.net.URISyntaxException;
import org.jspecify.annotations.Nullable;

/**
 * Where a replica fetches the keys of an issuer of JWTs.
 *
 * @param address the HTTPS address of the keys, or of the discovery document that names them
 * @param discovers whether it is the latter
 * @param authority the CAs of that server, or null for those that Java trusts
 * @param tokenFile a bearer token for that server, or null for none
 * @param refreshMs the time between two routine fetches
 */
public record KeySource(
        URI address,
        boolean discovers,
        @Nullable ConfiguredFile authority,
        @Nullable ConfiguredFile tokenFile,
        long refreshMs) {
    /** Parses an address. Null unless it has HTTPS, a host and no password. */
    public static @Nullable URI https(String text) {
        try {
            URI address = new URI(text);
            return "https".equalsIgnoreCase(address.getScheme())
                            && address.getHost() != null
                            && address.getUserInfo() == null
                    ? address
                    : null;
        } catch (URISyntaxException malformed) {
            return null;
        }
    }
}
