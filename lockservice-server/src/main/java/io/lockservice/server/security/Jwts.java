package io.lockservice.server.security;

import com.nimbusds.jose.Header;
import com.nimbusds.jose.JOSEObject;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.util.JSONObjectUtils;
import com.nimbusds.jwt.JWTClaimsSet;
import io.lockservice.api.StaticToken;
import io.lockservice.server.config.CellConfig.Jwt;
import java.text.ParseException;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The JSON Web Tokens (RFC 7519) that a cell accepts. Nimbus JOSE+JWT reads them and checks their signatures. Valid tokens are
 * remembered by their hashes, because a signature takes long to check.
 *
 * <p>Threading: any thread.
 */
final class Jwts {
    private static final int MAX_REMEMBERED = 10_000;
    private static final long MAX_SECONDS = Long.MAX_VALUE / 2_000;
    private static final String NOT_SIGNED = "has no valid signature of a known key";

    /** Other claims may be of any type. Some issuers write a number into {@code jti}, for example. */
    private static final Set<String> CHECKED_CLAIMS = Set.of("iss", "aud", "exp", "nbf", "iat");

    private final List<Issuer> issuers;
    private final Map<String, Verified> remembered = new ConcurrentHashMap<>();

    /** Reads the files of the issuers. Blocks. */
    Jwts(List<Jwt> rules) {
        this.issuers = rules.stream().map(Issuer::new).toList();
    }

    /** No known key has signed a token, but its issuer may have a new one. */
    static final class UnknownKey extends IllegalArgumentException {
        private static final long serialVersionUID = 1;

        private final transient List<FetchedKeys> sources;

        private UnknownKey(List<FetchedKeys> sources) {
            super(NOT_SIGNED);
            this.sources = sources;
        }

        /** Fetches the keys. The result says whether all are current now. */
        CompletableFuture<Boolean> fetch() {
            return sources.stream()
                    .map(FetchedKeys::fetchSoon)
                    .reduce(
                            CompletableFuture.completedFuture(true),
                            (all, next) -> all.thenCombine(next, Boolean::logicalAnd));
        }
    }

    /**
     * The result of checking a valid token.
     *
     * @param expiresAtMs in milliseconds since 1970, with the leeway
     * @param key the {@linkplain Issuer#signerOf key} that has verified it
     */
    record Verified(String principal, long expiresAtMs, String key) {}

    /** Whether {@code token} has the form of a JWT with a signature. */
    static boolean isJwt(String token) {
        return token.chars().filter(c -> c == '.').count() == 2;
    }

    /** The result of an earlier {@link #check} of a token, or null if there is none with the current keys. */
    @Nullable
    Verified known(String tokenHash) {
        @Nullable Verified known = remembered.get(tokenHash);
        return known != null && isCurrent(known.key()) ? known : null;
    }

    /** Whether the key of a {@link Verified} still counts. */
    boolean isCurrent(String key) {
        for (Issuer each : issuers) {
            if (each.has(key)) {
                return true;
            }
        }
        return false;
    }

    List<Issuer> issuers() {
        return issuers;
    }

    /**
     * Checks a token. Takes up to a few milliseconds.
     *
     * @throws IllegalArgumentException if it is not valid. The message continues a sentence that begins with the token, and does
     *     not quote it
     */
    Verified check(String token) {
        JWSObject signed = parse(token);
        @Nullable Map<String, Object> payload = signed.getPayload().toJSONObject();
        if (payload == null) {
            throw new IllegalArgumentException("has no JSON object with its claims");
        }
        Verified verified = verify(signed, payload);
        if (remembered.size() >= MAX_REMEMBERED) {
            remembered.clear();
        }
        remembered.put(StaticToken.hash(token), verified);
        return verified;
    }

    private Verified verify(JWSObject token, Map<String, Object> payload) {
        JWTClaimsSet claims = claims(payload);
        Collection<Issuer> candidates = admitting(candidates(claims), payload);
        for (Issuer issuer : candidates) {
            @Nullable String key = issuer.signerOf(token);
            if (key != null) {
                long expiresAtMs = issuer.checkTimes(claims);
                String principal = issuer.principal(payload);
                if (!issuer.owns(principal) && issuers.stream().anyMatch(other -> other.owns(principal))) {
                    throw new IllegalArgumentException("names a principal with the prefix of another issuer");
                }
                return new Verified(principal, expiresAtMs, key);
            }
        }
        List<FetchedKeys> sources = candidates.stream().flatMap(Issuer::fetched).toList();
        if (sources.isEmpty()) {
            throw new IllegalArgumentException(NOT_SIGNED);
        }
        // A forgotten program with an expired token must not cause fetches for ever.
        Collections.max(
                        candidates,
                        Comparator.comparingLong(each -> each.rules().leewayMs()))
                .checkTimes(claims);
        throw new UnknownKey(sources);
    }

    /** The entries that a token claims to be for. Two Kubernetes clusters often have the same name, and differ only in their keys. */
    private List<Issuer> candidates(JWTClaimsSet claims) {
        List<Issuer> named = issuers.stream()
                .filter(each -> each.names().contains(claims.getIssuer()))
                .toList();
        if (named.isEmpty()) {
            throw new IllegalArgumentException(
                    "is not from the issuer " + anyOf(issuers.stream().flatMap(each -> each.names().stream())));
        }
        List<Issuer> meant = named.stream()
                .filter(each -> claims.getAudience().contains(each.rules().audience()))
                .toList();
        if (meant.isEmpty()) {
            throw new IllegalArgumentException("is not for the audience "
                    + anyOf(named.stream().map(each -> each.rules().audience())));
        }
        return meant;
    }

    /**
     * The entries whose required claims a token has. Of those with the same keys, only the first counts. A later one may learn of a new key
     * sooner, and would then give the caller another principal.
     */
    private static Collection<Issuer> admitting(List<Issuer> entries, Map<String, Object> payload) {
        Map<String, Issuer> first = new LinkedHashMap<>();
        for (Issuer each : entries) {
            if (each.unmetClaims(payload).isEmpty()) {
                first.putIfAbsent(each.placeOfKeys(), each);
            }
        }
        if (first.isEmpty()) {
            throw new IllegalArgumentException("has no value that security.jwt.require allows for the claim "
                    + anyOf(entries.stream().flatMap(each -> each.unmetClaims(payload).stream())));
        }
        return first.values();
    }

    private static String anyOf(Stream<String> names) {
        return names.distinct().collect(Collectors.joining("' or '", "'", "'"));
    }

    private static JWSObject parse(String token) {
        JWSObject signed;
        try {
            signed = JWSObject.parse(token);
        } catch (ParseException | RuntimeException malformed) {
            throw new IllegalArgumentException(
                    hasOddKeyId(token)
                            ? "has a kid that is not a string, as RFC 7515 requires; correct its issuer"
                            : NOT_SIGNED,
                    malformed);
        }
        @Nullable Set<String> critical = signed.getHeader().getCriticalParams();
        if (critical != null && !critical.isEmpty()) {
            throw new IllegalArgumentException("has a critical header that this cell does not know");
        }
        return signed;
    }

    private static boolean hasOddKeyId(String token) {
        try {
            Object id = JSONObjectUtils.parse(
                            JOSEObject.split(token)[0].decodeToString(), Header.MAX_HEADER_STRING_LENGTH)
                    .get("kid");
            return id != null && !(id instanceof String);
        } catch (ParseException | RuntimeException malformed) {
            return false;
        }
    }

    private static JWTClaimsSet claims(Map<String, Object> payload) {
        Map<String, Object> checked = new HashMap<>(payload);
        checked.keySet().retainAll(CHECKED_CLAIMS);
        // Nimbus converts seconds to milliseconds, and does not notice an overflow.
        checked.replaceAll((_, value) -> value instanceof Number time
                ? (Object) Math.clamp(time.longValue(), -MAX_SECONDS, MAX_SECONDS)
                : value);
        try {
            return JWTClaimsSet.parse(checked);
        } catch (ParseException wrong) {
            throw new IllegalArgumentException("has an issuer, an audience or a time of the wrong type", wrong);
        }
    }
}
