package io.lockservice.server.security;

import io.lockservice.api.StaticToken;
import io.lockservice.text.SavedText;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The static tokens of a cell, and the principal of each hash. If several lines have one hash, the last line counts. Immutable. */
record Tokens(List<StaticToken> all, Map<String, String> principals) {
    static Tokens parse(byte[] file) {
        // A file that was put together from several has their byte-order marks and their kinds of line ends.
        String text = SavedText.decode(file).replace("\ufeff", "").replaceAll("\r\n?", "\n");
        List<StaticToken> all = List.copyOf(StaticToken.parse(text));
        return new Tokens(
                all,
                all.stream()
                        .collect(Collectors.toUnmodifiableMap(
                                StaticToken::hash, StaticToken::principal, (_, later) -> later)));
    }

    /** The line for the token with this hash, or null. Takes the same time for each token. */
    @Nullable
    StaticToken find(String hash) {
        byte[] wanted = hash.getBytes(StandardCharsets.US_ASCII);
        @Nullable StaticToken found = null;
        for (StaticToken each : all) {
            if (MessageDigest.isEqual(wanted, each.hash().getBytes(StandardCharsets.US_ASCII))) {
                found = each;
            }
        }
        return found;
    }

    /**
     * Whether a token that {@link #find} has found is still listed for the same principal. Each channel and each waiting request asks this every second. Its
     * caller has the token already, so the time that this takes tells it nothing.
     */
    boolean stillHas(String principal, String hash) {
        return principal.equals(principals.get(hash));
    }

    boolean hasOneFor(String principal) {
        return all.stream().anyMatch(each -> each.principal().equals(principal));
    }
}
