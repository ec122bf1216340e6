package io.lockservice.api;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One line of a cell's static token file: a principal, a space, and the hash of the principal's token. The file does not contain the token
 * itself.
 *
 * <p>A plain SHA-256 is enough, because a token is random and has at least 128 bits. Salts and slow hashes protect passwords,
 * which people choose and others can guess.
 *
 * @param principal whose token it is
 * @param hash the SHA-256 of the token in 64 hexadecimal digits
 */
public record StaticToken(String principal, String hash) {
    private static final Pattern HASH_PATTERN = Pattern.compile("[0-9a-f]{64}");
    private static final String COMMENT_PREFIX = "#";

    /** Creates a token file entry that authenticates the bearer of {@code token} as {@code principal}. */
    public static StaticToken of(String principal, String token) {
        return new StaticToken(principal, hash(token));
    }

    /** The hash of a token. */
    public static String hash(String token) {
        return HexFormat.of().formatHex(Sha256.of(token));
    }

    /** Why {@code principal} cannot have a static token, or null if it can. */
    public static @Nullable String problem(String principal) {
        return principal.startsWith(COMMENT_PREFIX)
                ? "begins with #, as comments do in the file of the tokens"
                : Principal.problem(principal);
    }

    /**
     * Parses the text of a token file. Skips empty lines and comments, which begin with {@code #}.
     *
     * @throws IllegalArgumentException if a line is invalid. The message gives the line number but not the text, which might contain a
     *     secret token
     */
    public static List<StaticToken> parse(String text) {
        List<StaticToken> all = new ArrayList<>();
        int number = 0;
        for (String written : text.split("\r?\n", -1)) {
            number++;
            String line = written.strip();
            if (!line.isEmpty() && !line.startsWith(COMMENT_PREFIX)) {
                all.add(parse(line, number));
            }
        }
        return all;
    }

    private static StaticToken parse(String line, int number) {
        int blank = line.lastIndexOf(' ');
        String hash = line.substring(blank + 1);
        if (blank < 0 || !HASH_PATTERN.matcher(hash).matches()) {
            throw new IllegalArgumentException(
                    "line " + number
                            + " is not a principal, a blank and the hash of a token; `lockctl token PRINCIPAL` prints such a line");
        }
        String principal = line.substring(0, blank).strip();
        String problem = problem(principal);
        if (problem != null) {
            throw new IllegalArgumentException("line " + number + ": the principal " + problem);
        }
        return new StaticToken(principal, hash);
    }

    /** Formats this entry as a line of the token file, without a line feed. */
    public String line() {
        return principal + " " + hash;
    }
}
