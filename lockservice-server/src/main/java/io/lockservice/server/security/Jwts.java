package io.lockservice.server.security;

import io.lockservice.api.Principal;
import io.lockservice.api.StaticToken;
import io.lockservice.server.config.CellConfig.Jwt;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.auth.PubSecKeyOptions;
import io.vertx.ext.auth.User;
import io.vertx.ext.auth.impl.jose.JWK;
import io.vertx.ext.auth.impl.jose.JWT;
import java.security.SignatureException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The JSON Web Tokens (RFC 7519) that a cell accepts. Vert.x checks the signatures and times. Valid tokens are remembered by
 * their hashes, because a signature takes long to check.
 *
 * <p>Threading: any thread.
 */
final class Jwts {
    private static final int MOST_REMEMBERED = 10_000;

    /** The algorithms that a public key in a PEM file may stand for. Those that do not fit its type are left out. */
    private static final List<String> ALGORITHMS =
            List.of("RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512", "EdDSA");

    private final Jwt rules;
    private final WatchedFile<Keys> keys;
    private final Map<String, Verified> remembered = new ConcurrentHashMap<>();

    /** Reads the keys. Blocks. */
    Jwts(Jwt rules) {
        this.rules = rules;
        this.keys = new WatchedFile<>(rules.keys(), "security.jwt.keys", Jwts::parse);
    }

    /**
     * The keys of the issuer. Each has a verifier of its own, because Vert.x does not tell which key has verified a token.
     *
     * @param verifiers by the hash of their key
     */
    private record Keys(Map<String, List<JWT>> verifiers) {}

    /** The claims of a token, and the hash of the key that has signed them. */
    private record Signed(JsonObject claims, String key) {}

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
        return keys.value().verifiers().containsKey(keyHash);
    }

    /** Reads the keys again if the file has changed. Blocks. */
    void refresh() {
        keys.refresh();
    }

    /** Reads the keys again even if the file looks unchanged, see {@link WatchedFile#reload}. */
    void reload() {
        keys.reload();
    }

    /**
     * Checks a token. Takes up to a few milliseconds.
     *
     * @throws IllegalArgumentException if it is not valid. The message continues a sentence that begins with the token, and does
     *     not quote it
     */
    Verified check(String token) {
        Signed signed = signed(token);
        JsonObject claims = signed.claims();
        if (!rules.issuer().equals(claims.getValue("iss"))) {
            throw new IllegalArgumentException("is not from the issuer '" + rules.issuer() + "'");
        }
        Object audience = claims.getValue("aud");
        if (!rules.audience().equals(audience)
                && !(audience instanceof JsonArray several && several.contains(rules.audience()))) {
            throw new IllegalArgumentException("is not for the audience '" + rules.audience() + "'");
        }
        if (!(claims.getValue("exp") instanceof Number end)) {
            throw new IllegalArgumentException("has no time at which it expires");
        }
        if (!isInTime(claims)) {
            throw new IllegalArgumentException("has expired, or is not valid yet");
        }
        String principal = claims.getValue("sub") instanceof String subject ? subject : "";
        @Nullable String wrong = Principal.problem(principal);
        if (wrong != null) {
            throw new IllegalArgumentException("has a subject that " + wrong);
        }
        long endSeconds = Math.min(end.longValue(), Long.MAX_VALUE / 2_000);
        Verified verified = new Verified(principal, endSeconds * 1_000 + rules.leewayMs(), signed.key());
        if (remembered.size() >= MOST_REMEMBERED) {
            remembered.clear();
        }
        remembered.put(StaticToken.hash(token), verified);
        return verified;
    }

    private Signed signed(String token) {
        @Nullable Exception last = null;
        for (Map.Entry<String, List<JWT>> key : keys.value().verifiers().entrySet()) {
            for (JWT verifier : key.getValue()) {
                try {
                    return new Signed(verifier.decode(token), key.getKey());
                } catch (SignatureException | RuntimeException wrong) {
                    last = wrong;
                }
            }
        }
        throw new IllegalArgumentException("has no valid signature of a known key", last);
    }

    private boolean isInTime(JsonObject claims) {
        try {
            return !User.create(new JsonObject(), claims).expired((int) (rules.leewayMs() / 1_000));
        } catch (ClassCastException notANumber) {
            return false;
        }
    }

    private static Keys parse(String text) {
        List<JWK> usable = (text.strip().startsWith("{") ? ofSet(text) : ofPem(text))
                .filter(key -> key.publicKey() != null && (key.use() == null || "sig".equals(key.use())))
                .toList();
        if (usable.isEmpty()) {
            throw new IllegalArgumentException(
                    "has no public key for signatures; give a JWKS file of the issuer, or its public key in PEM format");
        }
        return new Keys(usable.stream()
                .collect(Collectors.groupingBy(
                        Jwts::hash, Collectors.mapping(key -> new JWT().addJWK(key), Collectors.toList()))));
    }

    /** The same wherever the key stands in the file, and in both formats. A file may have it under several ids. */
    private static String hash(JWK key) {
        return StaticToken.hash(key.getAlgorithm() + " "
                + HexFormat.of().formatHex(key.publicKey().getEncoded()));
    }

    /** Keys of unknown types are left out, because an issuer may have others for other purposes (RFC 7517, section 5). */
    private static Stream<JWK> ofSet(String text) {
        JsonArray keys;
        try {
            keys = new JsonObject(text).getJsonArray("keys", new JsonArray());
        } catch (RuntimeException wrong) {
            throw new IllegalArgumentException("is not a JWKS file, which is a JSON object with a list 'keys'", wrong);
        }
        return keys.stream().flatMap(key -> key instanceof JsonObject one ? key(() -> new JWK(one)) : Stream.of());
    }

    private static Stream<JWK> ofPem(String text) {
        Buffer pem = Buffer.buffer(text.strip() + "\n");
        return ALGORITHMS.stream()
                .flatMap(algorithm -> key(() ->
                        new JWK(new PubSecKeyOptions().setAlgorithm(algorithm).setBuffer(pem))));
    }

    private static Stream<JWK> key(Supplier<JWK> made) {
        try {
            return Stream.of(made.get());
        } catch (RuntimeException ofAnotherType) {
            return Stream.of();
        }
    }
}
