package io.lockservice.server.security;

import com.nimbusds.jose.Header;
import com.nimbusds.jose.JOSEObject;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.util.JSONObjectUtils;
import com.nimbusds.jwt.JWTClaimsSet;
import io.lockservice.api.Principal;
import io.lockservice.api.StaticToken;
import io.lockservice.credentials.Watched;
import io.lockservice.server.config.CellConfig.Jwt;
import io.lockservice.server.config.ConfiguredFile;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.text.ParseException;
import java.util.Date;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The JSON Web Tokens (RFC 7519) that a cell accepts. Nimbus JOSE+JWT reads them and checks their signatures. Valid tokens are
 * remembered by their hashes, because a signature takes long to check.
 *
 * <p>Threading: any thread.
 */
final class Jwts {
    private static final Logger LOG = System.getLogger(Jwts.class.getName());
    private static final int MOST_REMEMBERED = 10_000;
    private static final long MOST_SECONDS = Long.MAX_VALUE / 2_000;
    private static final String NOT_SIGNED = "has no valid signature of a known key";

    /** Other claims may be of any type. Some issuers write a number into {@code jti}, for example. */
    private static final Set<String> CHECKED_CLAIMS = Set.of("iss", "aud", "exp", "nbf", "iat");

    private final Jwt rules;
    private final Watched<IssuerKeys> keys;
    private final Map<String, Verified> remembered = new ConcurrentHashMap<>();

    /** Reads the keys. Blocks. */
    Jwts(Jwt rules) {
        ConfiguredFile file = new ConfiguredFile(rules.keys(), "security.jwt.keys");
        this.rules = rules;
        this.keys = file.watch(IssuerKeys::parse, changed -> logLeftOut(file, changed));
        if (keys.value().usable().isEmpty()) {
            throw file.error(keys.value().whyNone());
        }
        logLeftOut(file, keys.value());
    }

    private static void logLeftOut(ConfiguredFile file, IssuerKeys keys) {
        keys.leftOut()
                .forEach(why -> LOG.log(Level.WARNING, "{0}", file.error(why).getMessage()));
        if (keys.usable().isEmpty()) {
            LOG.log(Level.WARNING, "{0} has no usable key any more, so every JWT is refused", file.path());
        }
    }

    /**
     * The result of checking a valid token.
     *
     * @param expiresAtMs in milliseconds since 1970, with the leeway
     * @param key the hash of the key that has verified it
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

    /** Whether the key with this hash is still in the file. */
    boolean isCurrent(String keyHash) {
        return keys.value().contains(keyHash);
    }

    /** The hashes of the keys that are in use. */
    Stream<String> keyHashes() {
        return keys.value().usable().stream().map(IssuerKey::hash);
    }

    /** The file with the keys. */
    Watched<?> file() {
        return keys;
    }

    /**
     * Checks a token. Takes up to a few milliseconds.
     *
     * @throws IllegalArgumentException if it is not valid. The message continues a sentence that begins with the token, and does
     *     not quote it
     */
    Verified check(String token) {
        JWSObject signed = parse(token);
        IssuerKey key = keys.value().usable().stream()
                .filter(each -> each.hasSigned(signed))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(NOT_SIGNED));
        @Nullable Map<String, Object> payload = signed.getPayload().toJSONObject();
        if (payload == null) {
            throw new IllegalArgumentException("has no JSON object with its claims");
        }
        long expiresAtMs = check(claims(payload));
        String principal = payload.get("sub") instanceof String subject ? subject : "";
        @Nullable String wrong = Principal.problem(principal);
        if (wrong != null) {
            throw new IllegalArgumentException("has a subject that " + wrong);
        }
        Verified verified = new Verified(principal, expiresAtMs, key.hash());
        if (remembered.size() >= MOST_REMEMBERED) {
            remembered.clear();
        }
        remembered.put(StaticToken.hash(token), verified);
        return verified;
    }

    /** Returns when the token expires, with the leeway. */
    private long check(JWTClaimsSet claims) {
        if (!rules.issuer().equals(claims.getIssuer())) {
            throw new IllegalArgumentException("is not from the issuer '" + rules.issuer() + "'");
        }
        if (!claims.getAudience().contains(rules.audience())) {
            throw new IllegalArgumentException("is not for the audience '" + rules.audience() + "'");
        }
        if (claims.getExpirationTime() == null) {
            throw new IllegalArgumentException("has no time at which it expires");
        }
        long nowMs = System.currentTimeMillis();
        long expiresAtMs = unixMs(claims.getExpirationTime()) + rules.leewayMs();
        if (expiresAtMs <= nowMs) {
            throw new IllegalArgumentException("has expired");
        }
        if (Math.max(unixMs(claims.getNotBeforeTime()), unixMs(claims.getIssueTime())) > nowMs + rules.leewayMs()) {
            throw new IllegalArgumentException("is not valid yet by the clock of this replica");
        }
        return expiresAtMs;
    }

    private static long unixMs(@Nullable Date time) {
        return time == null ? 0 : time.toInstant().toEpochMilli();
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
        checked.replaceAll((claim, value) -> value instanceof Number time
                ? (Object) Math.max(-MOST_SECONDS, Math.min(MOST_SECONDS, time.longValue()))
                : value);
        try {
            return JWTClaimsSet.parse(checked);
        } catch (ParseException wrong) {
            throw new IllegalArgumentException("has an issuer, an audience or a time of the wrong type", wrong);
        }
    }
}
