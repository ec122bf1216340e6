package io.lockservice.server.config;

import io.lockservice.server.config.CellConfig.Jwt;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads {@code security.jwt}: one issuer, or a list in which each has a prefix of its own. */
final class IssuerList {
    private static final long LEEWAY_MS = 60_000;
    private static final long MAX_LEEWAY_MS = 3_600_000;
    private static final long REFRESH_MS = 300_000;
    private static final long MIN_REFRESH_MS = 3_000;
    private static final long MAX_REFRESH_MS = 86_400_000;
    private static final String ISSUER = "give the claim iss of the tokens";
    private static final String KEYS = "give the path of a JWKS or PEM file, or an address that begins with https://";
    private static final String VALUES = "give the value that this claim must have, or a list of allowed values";
    private static final String PREFIXES =
            "give a word of up to 32 characters and a colon, in quotes, such as 'ci:'. With '', the issuer can name any principal, also an operator";

    /** Its only colon ends a prefix. So none is the start of another, or of a plain name such as {@code operator}. */
    private static final Pattern PREFIX = Pattern.compile("([A-Za-z0-9._-]{1,32}:)?");

    private IssuerList() {}

    /** Relative paths start at {@code directory}. */
    static List<Jwt> read(Section security, Path directory) {
        if (!security.isList("jwt")) {
            Section only = security.section("jwt");
            // Users often choose the value of another claim themselves, and could choose the name of an operator.
            String prefix = only.has("claim") ? null : "";
            return security.has("jwt") ? List.of(issuer(only, prefix, directory)) : List.of();
        }
        List<Jwt> issuers = new ArrayList<>();
        for (Section each : security.sections("jwt", "give at least one issuer, or leave it out")) {
            Jwt issuer = issuer(each, null, directory);
            if (issuers.stream().anyMatch(other -> other.prefix().equals(issuer.prefix()))) {
                throw each.error(
                        "prefix",
                        ConfigException.quoted(issuer.prefix())
                                + " is the prefix of another issuer too; give each its own");
            }
            issuers.add(issuer);
        }
        return issuers;
    }

    private static Jwt issuer(Section section, @Nullable String standardPrefix, Path directory) {
        String keys = section.optionalText("keys", KEYS);
        String name = keys != null && section.has("tokenFile")
                ? section.optionalText("issuer", ISSUER)
                : section.text("issuer", ISSUER);
        String audience = section.text("audience", "give the claim aud of the tokens");
        long leewayMs = section.number("leewayMs", 0, MAX_LEEWAY_MS, LEEWAY_MS);
        String claim = section.text("claim", "give the claim that names the caller", Jwt.SUBJECT);
        String prefix = section.textOrEmpty("prefix", PREFIXES, standardPrefix);
        if (!PREFIX.matcher(prefix).matches()) {
            throw section.error("prefix", ConfigException.quoted(prefix) + " is not allowed; " + PREFIXES);
        }
        Map<String, List<String>> required = required(section);
        ConfiguredFile authority = file(section, "authority", directory);
        ConfiguredFile tokenFile = file(section, "tokenFile", directory);
        long refreshMs = section.number("refreshMs", MIN_REFRESH_MS, MAX_REFRESH_MS, REFRESH_MS);
        section.end();
        if (keys == null || keys.matches("\\w{2,}://.*")) {
            URI address = keys == null ? discovery(section) : address(section, keys);
            return new Jwt(
                    null,
                    name,
                    audience,
                    leewayMs,
                    claim,
                    prefix,
                    required,
                    new KeySource(address, keys == null, authority, tokenFile, refreshMs));
        }
        for (String key : List.of("authority", "tokenFile", "refreshMs")) {
            if (section.has(key)) {
                throw section.error(key, "has no effect, because keys names a file; leave out one of the two");
            }
        }
        return new Jwt(section.path("keys", keys, directory), name, audience, leewayMs, claim, prefix, required, null);
    }

    private static Map<String, List<String>> required(Section issuer) {
        Section claims = issuer.section("require");
        if (issuer.has("require") && claims.keys().isEmpty()) {
            throw issuer.error("require", "is empty; give claims and their values, or leave it out");
        }
        Map<String, List<String>> required = new HashMap<>();
        for (String claim : claims.keys()) {
            List<String> values = claims.texts(claim, VALUES);
            if (values.isEmpty()) {
                throw claims.error(claim, "is an empty list; " + VALUES);
            }
            required.put(claim, values);
        }
        return Map.copyOf(required);
    }

    private static URI address(Section section, String keys) {
        URI address = KeySource.https(keys);
        if (address == null) {
            throw section.error("keys", "is no HTTPS address, or has a password; " + KEYS);
        }
        return address;
    }

    private static URI discovery(Section section) {
        URI address = KeySource.https(
                section.text("issuer", ISSUER).replaceFirst("/$", "") + "/.well-known/openid-configuration");
        if (address == null) {
            throw section.error("keys", "is missing, and the issuer is no HTTPS address for discovery; " + KEYS);
        }
        return address;
    }

    private static @Nullable ConfiguredFile file(Section section, String key, Path directory) {
        String written = section.optionalText(key, "give the path of a file");
        return written == null
                ? null
                : new ConfiguredFile(section.path(key, written, directory), "security.jwt." + key);
    }
}
