package io.lockservice.server.http.request;

import static io.lockservice.server.http.request.Header.IF_MATCH;
import static io.lockservice.server.http.request.Header.IF_NONE_MATCH;

import io.lockservice.api.Condition;
import io.lockservice.api.Stat;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * {@code If-Match} and {@code If-None-Match} (RFC 9110, section 13). For a write they become a {@link Condition}, which
 * the cell checks when it applies the write. For a read they are compared with the result.
 */
public final class Preconditions {
    private static final String ANY = "*";

    private final @Nullable String ifMatch;
    private final @Nullable String ifNoneMatch;

    private Preconditions(@Nullable String ifMatch, @Nullable String ifNoneMatch) {
        this.ifMatch = ifMatch;
        this.ifNoneMatch = ifNoneMatch;
    }

    public static Preconditions of(Headers headers) {
        return new Preconditions(stripped(headers.get(IF_MATCH)), stripped(headers.get(IF_NONE_MATCH)));
    }

    /** Returns this object if both headers are valid. Otherwise throws a bad request that names the invalid one. */
    public Preconditions checked() {
        checkSyntax(IF_MATCH, ifMatch);
        checkSyntax(IF_NONE_MATCH, ifNoneMatch);
        return this;
    }

    private static void checkSyntax(Header header, @Nullable String value) {
        if (value != null && !value.equals(ANY)) {
            EntityTag.list(header, value);
        }
    }

    /** The condition for writing a file. */
    public Condition ofWrite() {
        if (ifMatch != null && ifNoneMatch != null) {
            throw IF_NONE_MATCH.refusal(
                    "If-Match needs an existing node and If-None-Match a missing one; send one of them");
        }
        if (ifNoneMatch == null) {
            return ofDelete();
        }
        if (!ifNoneMatch.equals(ANY)) {
            throw IF_NONE_MATCH.refusal("on a write If-None-Match must be *; to name a version use If-Match");
        }
        return new Condition(null, true, false);
    }

    /** The condition for deleting a node. */
    public Condition ofDelete() {
        if (ifNoneMatch != null) {
            throw IF_NONE_MATCH.refusal("a node is deleted with If-Match or without a condition");
        }
        if (ifMatch == null) {
            return Condition.NONE;
        }
        if (ifMatch.equals(ANY)) {
            return new Condition(null, false, true);
        }
        // If-Match needs a strong comparison: weak tags, and tags in another form, match nothing.
        List<Condition.Version> versions = EntityTag.list(IF_MATCH, ifMatch).stream()
                .filter(tag -> !tag.weak())
                .map(EntityTag::version)
                .filter(Objects::nonNull)
                .toList();
        return new Condition(versions, false, false);
    }

    /** Refuses both headers on a request that would ignore them. */
    public void refuse() {
        if (ifMatch != null) {
            throw IF_MATCH.refusal("If-Match is for files as they are now, and for the deletion of nodes");
        }
        if (ifNoneMatch != null) {
            throw IF_NONE_MATCH.refusal("If-None-Match is for files as they are now");
        }
    }

    /** Whether a read fails because If-Match does not match the current version. */
    public boolean failsRead(Stat stat) {
        return ifMatch != null
                && !ifMatch.equals(ANY)
                && EntityTag.list(IF_MATCH, ifMatch).stream().noneMatch(tag -> !tag.weak() && tag.fits(stat));
    }

    /** Whether the client already has the current version, so that the reply is 304. */
    public boolean isNotModified(Stat stat) {
        return ifNoneMatch != null
                && (ifNoneMatch.equals(ANY)
                        || EntityTag.list(IF_NONE_MATCH, ifNoneMatch).stream().anyMatch(tag -> tag.fits(stat)));
    }

    /** Both headers as sent, for the fingerprint of the request. */
    public String asSent() {
        return (ifMatch == null ? "" : ifMatch) + '\n' + (ifNoneMatch == null ? "" : ifNoneMatch);
    }

    private static @Nullable String stripped(@Nullable String value) {
        return value == null ? null : value.strip();
    }
}
