package io.lockservice.api;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Finds lines in an ACL file that do not mean what their author intended. */
public final class AclLine {
    /** What people write to mean several principals, all of them, or a comment; and what is left of text in another encoding. */
    private static final Pattern MISTAKE = Pattern.compile("[,;*\\x{FEFF}\\x{FFFD}]|(^|\\s)(#|//)");

    private AclLine() {}

    /** What is wrong with {@code line}, or null if nothing is. The text continues a sentence that begins with the line. */
    public static @Nullable String problem(String line) {
        if (line.equals(ClientCall.ANONYMOUS)) {
            return null;
        }
        String wrong = Principal.problemOfCertificate(line);
        if (wrong != null) {
            return "matches nobody: it " + wrong;
        }
        return MISTAKE.matcher(line).find()
                ? "is taken as one name, exactly as it stands: the file has no lists, patterns or comments"
                : null;
    }
}
