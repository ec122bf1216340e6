package io.lockservice.server.http.request;

import io.lockservice.api.Name;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/** The position of the next page in a list: the last key of the previous page, in base64url. Opaque to clients. */
public final class Cursor {
    private static final String FIELD = "after";

    private Cursor() {}

    /** The value that a client sends back as {@code after}. */
    public static String encode(String key) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(key.getBytes(StandardCharsets.UTF_8));
    }

    /** The key in {@code cursor}. Throws a bad request if {@code cursor} is not valid. */
    public static String decode(String cursor) {
        try {
            byte[] bytes = Base64.getUrlDecoder().decode(cursor);
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
        } catch (IllegalArgumentException | CharacterCodingException e) {
            throw notACursor();
        }
    }

    /** The name in a decoded cursor, or null if that is empty. Throws a bad request if it is not a name in this cell. */
    public static @Nullable Name name(String key, String cell) {
        try {
            return key.isEmpty() ? null : Name.parse(key, cell);
        } catch (ProblemException e) {
            throw notACursor();
        }
    }

    /** A position that is a revision and one more number. */
    public record Pair(long revision, int number) {
        private static final Pattern FORM = Pattern.compile("([0-9]{1,18})\\.([0-9]{1,10})");

        /** Throws a bad request if {@code cursor} is not valid. */
        public static Pair decode(String cursor) {
            Matcher numbers = FORM.matcher(Cursor.decode(cursor));
            if (!numbers.matches() || Long.parseLong(numbers.group(2)) > Integer.MAX_VALUE) {
                throw notACursor();
            }
            return new Pair(Long.parseLong(numbers.group(1)), Integer.parseInt(numbers.group(2)));
        }

        public String encode() {
            return Cursor.encode(revision + "." + number);
        }
    }

    /** Writes the field {@code next}, unless {@code key} is null because the list ends here. */
    public static void next(JsonGenerator json, @Nullable String key) {
        if (key != null) {
            json.writeStringProperty("next", encode(key));
        }
    }

    /** The error for an invalid {@code after}. */
    public static ProblemException notACursor() {
        return new ProblemException(
                Problem.badField(FIELD, "after must be the 'next' of an earlier response, or be left out"));
    }
}
