package io.lockservice.client.credentials;

import io.lockservice.client.observe.UserCode;
import io.lockservice.text.Characters;
import io.lockservice.text.SavedText;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The token that a client sends with its calls, as an {@code Authorization} header. Thread-safe. */
public final class BearerToken {
    /** No token. */
    public static final BearerToken NONE = ofHeader(null);

    private final Supplier<@Nullable String> source;
    private final @Nullable RenewedFiles<String> file;
    private volatile @Nullable String last;

    private record Fixed(@Nullable String get) implements Supplier<@Nullable String> {
        @Override
        public String toString() {
            return "a fixed bearer token";
        }
    }

    private BearerToken(Supplier<@Nullable String> source, @Nullable RenewedFiles<String> file) {
        this.source = source;
        this.file = file;
    }

    /**
     * This token; none if it is null or blank.
     *
     * @throws IllegalArgumentException if it has characters that a header cannot carry
     */
    public static BearerToken of(@Nullable String token) {
        return ofHeader(header(token));
    }

    /** Sends {@code header} as it is, with its scheme; none if it is null. */
    public static BearerToken ofHeader(@Nullable String header) {
        BearerToken token = new BearerToken(new Fixed(header), null);
        token.last = header;
        return token;
    }

    /** The token that {@code source} returns. If it fails, the former token stays. */
    public static BearerToken from(Supplier<@Nullable String> source) {
        return new BearerToken(() -> header(source.get()), null);
    }

    /**
     * The token in a file.
     *
     * @throws IllegalArgumentException with a message that names the file and the problem
     */
    public static BearerToken in(Path path) {
        RenewedFiles<String> file = new RenewedFiles<>(List.of(path), contents -> header(path, contents.get(0)));
        return new BearerToken(file::value, file);
    }

    /** The header for a new call; null if there is no token. */
    public @Nullable String next() {
        if (isRenewable()) {
            UserCode.run("the source of the bearer token", () -> last = source.get());
        }
        return last;
    }

    /** What {@link #next} returned last, or the header of a token that never changes. */
    public @Nullable String last() {
        return last;
    }

    /** Whether {@link #next} may return another token later. */
    public boolean isRenewable() {
        return !(source instanceof Fixed);
    }

    /** The file to read again, if there is one. */
    public List<RenewedFiles<?>> files() {
        return file == null ? List.of() : List.of(file);
    }

    private static String header(Path file, byte[] content) {
        String text = RenewedFiles.parse(file, () -> SavedText.decode(content));
        String header;
        try {
            header = header(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(file + ": " + e.getMessage(), e);
        }
        if (header == null) {
            throw new IllegalArgumentException(file + " is empty; it must have a bearer token");
        }
        return header;
    }

    private static @Nullable String header(@Nullable String value) {
        // A program that has read the token from a file may have kept its byte-order mark.
        String token = value == null ? "" : value.replace("\ufeff", "").strip();
        if (token.isEmpty()) {
            return null;
        }
        if (!Characters.areAll(token, '!', '~')) {
            throw new IllegalArgumentException("a bearer token must have only visible ASCII characters and no spaces");
        }
        return "Bearer " + token;
    }

    /** Tokens that never change are equal if their headers are. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof BearerToken token && source.equals(token.source);
    }

    @Override
    public int hashCode() {
        return source.hashCode();
    }

    /** Without the token, which must not reach a log. */
    @Override
    public String toString() {
        return "a bearer token";
    }
}
