package io.lockservice.server.http.channel;

import io.lockservice.api.Problem;
import io.lockservice.server.http.request.Header;
import io.lockservice.server.http.request.Headers;
import org.jspecify.annotations.Nullable;

/**
 * The headers that the two ends of a channel have sent in the field {@code common}, and that later messages refer to instead of repeating
 * them. Both ends must see these messages in the order on the wire. Not thread-safe.
 */
final class CommonHeaders {
    /** No memory limit counts the remembered headers, so they must be short. */
    private static final int MAX_CHARS = 512;

    private @Nullable Headers ofRequests;
    private ReplyHeaders.@Nullable Source ofReplies;

    /** Remembers the common headers of a request. Returns the problem, and remembers nothing, if they are too long. */
    @Nullable
    Problem remember(Headers headers) {
        boolean fits = headers.length() <= MAX_CHARS;
        ofRequests = fits ? headers : null;
        return fits
                ? null
                : Problem.badField(
                        "common",
                        "the values in common have at most " + MAX_CHARS + " characters; move some to headers");
    }

    /** Forgets the common headers of requests, so that no request gets the previous ones after an invalid replacement. */
    void forget() {
        ofRequests = null;
    }

    /** Adds the remembered headers to those of a request. Returns the problem if that is not possible. */
    @Nullable
    Problem addTo(Headers headers) {
        if (ofRequests == null) {
            return Problem.badField("common", "this channel has no common headers; send them as an object first");
        }
        Header repeated = headers.addAll(ofRequests);
        return repeated == null
                ? null
                : Problem.badField(
                        repeated.field(), "header " + repeated + " is in both headers and common; give it once");
    }

    /** Remembers the source of a reply. Returns whether the previous reply had the same one. */
    boolean isKnown(ReplyHeaders.Source source) {
        boolean isKnown = source.equals(ofReplies);
        ofReplies = source;
        return isKnown;
    }
}
