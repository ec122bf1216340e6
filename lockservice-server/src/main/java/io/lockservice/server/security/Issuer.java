package io.lockservice.server.security;

import com.nimbusds.jose.JWSObject;
import com.nimbusds.jwt.JWTClaimsSet;
import io.lockservice.api.Principal;
import io.lockservice.api.StaticToken;
import io.lockservice.check.Check;
import io.lockservice.credentials.Watched;
import io.lockservice.server.config.CellConfig.Jwt;
import io.lockservice.server.config.ConfiguredFile;
import io.lockservice.server.config.KeySource;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.text.ParseException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One entry of {@code security.jwt}: its keys, and its rules for claims. Refusals are those of {@link Jwts#check}.
 *
 * <p>Threading: any thread.
 */
final class Issuer {
    private static final Logger LOG = System.getLogger(Jwts.class.getName());
    private static final Duration DOWNLOAD_LIMIT = Duration.ofSeconds(10);

    private final Jwt rules;
    private final Supplier<IssuerKeys> keys;
    private final @Nullable FetchedKeys fetched;
    private final List<Watched<?>> files = new ArrayList<>();

    /** The values of {@code iss}. If the token file gets another, the former stays, because clients renew their tokens at other times. */
    private final Set<String> names = new CopyOnWriteArraySet<>();

    /** Reads the files, but fetches nothing. Blocks. */
    Issuer(Jwt rules) {
        this.rules = rules;
        KeySource source = rules.source();
        if (source == null) {
            Watched<IssuerKeys> file = watchKeys(Check.present(rules.keys(), "keys are fetched or in a file"));
            files.add(file);
            keys = file::value;
            fetched = null;
        } else {
            KeyDownload download = new KeyDownload(source, rules.issuer(), DOWNLOAD_LIMIT);
            download.checkFiles();
            FetchedKeys fetching = new FetchedKeys(download);
            keys = fetching::value;
            fetched = fetching;
        }
        String name = rules.issuer();
        if (name == null) {
            ConfiguredFile token =
                    Check.present(source == null ? null : source.tokenFile(), "a token names the issuer");
            Watched<String> file = token.watch(Issuer::nameInToken, names::add);
            files.add(file);
            name = file.value();
        }
        names.add(name);
    }

    private static Watched<IssuerKeys> watchKeys(Path path) {
        ConfiguredFile file = new ConfiguredFile(path, "security.jwt.keys");
        Watched<IssuerKeys> keys = file.watch(IssuerKeys::parse, changed -> logLeftOut(file, changed));
        if (keys.value().usable().isEmpty()) {
            throw file.error(keys.value().whyNone());
        }
        logLeftOut(file, keys.value());
        return keys;
    }

    private static void logLeftOut(ConfiguredFile file, IssuerKeys keys) {
        keys.leftOut()
                .forEach(why -> LOG.log(Level.WARNING, "{0}", file.error(why).getMessage()));
        if (keys.usable().isEmpty()) {
            LOG.log(
                    Level.WARNING,
                    "{0} has no usable key any more, so every JWT of its issuer is rejected",
                    file.path());
        }
    }

    private static String nameInToken(byte[] file) {
        String none = "has no JWT with the claim iss; set security.jwt.issuer";
        try {
            Map<String, Object> payload =
                    JWSObject.parse(KeyDownload.token(file)).getPayload().toJSONObject();
            if (payload != null && payload.get("iss") instanceof String name) {
                return name;
            }
            throw new IllegalArgumentException(none);
        } catch (ParseException malformed) {
            throw new IllegalArgumentException(none, malformed);
        }
    }

    /** Begins to fetch, unless the keys are in a file. The address names the copy in {@code directory}, so a former one does not count. */
    void start(Path directory) {
        if (fetched != null) {
            String hash = StaticToken.hash(origins().collect(Collectors.joining()));
            fetched.start(directory.resolve(hash.substring(hash.indexOf(':') + 1)));
        }
    }

    Jwt rules() {
        return rules;
    }

    Set<String> names() {
        return names;
    }

    List<Watched<?>> files() {
        return files;
    }

    /** Empty if the keys are in a file. */
    Stream<FetchedKeys> fetched() {
        return Stream.ofNullable(fetched);
    }

    /** What all replicas should agree on: the keys of a file, or else the address, because replicas fetch at different times. */
    Stream<String> origins() {
        KeySource source = rules.source();
        return source == null
                ? keys.get().hashes().stream().map(hash -> rules.prefix() + hash)
                : Stream.of(rules.prefix() + source.address());
    }

    /** The prefix and the hash of the key that has signed {@code token}, or null if none has. Two issuers may share a key. */
    @Nullable
    String signerOf(JWSObject token) {
        return keys.get().usable().stream()
                .filter(each -> each.hasSigned(token))
                .findFirst()
                .map(key -> rules.prefix() + key.hash())
                .orElse(null);
    }

    /** Whether a result of {@link #signerOf} is still a key of this issuer. */
    boolean has(String signer) {
        return signer.startsWith(rules.prefix())
                && keys.get().contains(signer.substring(rules.prefix().length()));
    }

    /** Whether {@code principal} has this issuer's prefix, so that no other issuer may name it. */
    boolean owns(String principal) {
        return !rules.prefix().isEmpty() && principal.startsWith(rules.prefix());
    }

    /** The file or the address of the keys. */
    String placeOfKeys() {
        KeySource source = rules.source();
        return String.valueOf(source == null ? rules.keys() : source.address());
    }

    /** The required claims for which a token has none of the allowed values. */
    List<String> unmetClaims(Map<String, Object> payload) {
        return rules.required().entrySet().stream()
                .filter(each -> !isAllowed(payload.get(each.getKey()), each.getValue()))
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    private static boolean isAllowed(@Nullable Object value, List<String> allowed) {
        if (value instanceof List<?> several) {
            return several.stream().anyMatch(each -> isAllowed(each, allowed));
        }
        return value != null && allowed.contains(value.toString());
    }

    /** The principal of a token with these claims. */
    String principal(Map<String, Object> payload) {
        String claim = rules.claim().equals(Jwt.SUBJECT) ? "a subject" : "a claim '" + rules.claim() + "'";
        if (!(payload.get(rules.claim()) instanceof String name) || name.isEmpty()) {
            throw new IllegalArgumentException("has " + claim + " that is missing, empty or not a string");
        }
        // Many login services let users enter any address.
        if (rules.claim().equals("email")
                && !String.valueOf(payload.getOrDefault("email_verified", true)).equals("true")) {
            throw new IllegalArgumentException("has an email address that its issuer has not verified");
        }
        String principal = rules.prefix() + name;
        @Nullable String wrong = Principal.problem(principal);
        if (wrong != null) {
            throw new IllegalArgumentException("has " + claim + " that " + wrong);
        }
        return principal;
    }

    /** Returns when the token expires, with the leeway. */
    long checkTimes(JWTClaimsSet claims) {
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
}
