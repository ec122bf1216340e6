package io.lockservice.client.cli.tree;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that say which names an export or import neither reads, writes nor deletes, on either side. */
final class Exclusions {
    static final String ON_REQUEST = "is excluded";
    static final String OF_VERSION_CONTROL = "belongs to version control";
    private static final String OF_TOOLS = "belongs to an editor or a tool; --all copies it";

    /**
     * Anyone who could write these through an export could run programs as the user. Windows also knows them with dots or spaces at the end
     * and by a short name, and macOS ignores invisible characters.
     */
    private static final Pattern VERSION_CONTROL = Pattern.compile("(?i)(\\.(git|hg|svn)|git~1)[. ]*");

    private static final Pattern INVISIBLE = Pattern.compile("\\p{Cf}");
    private static final Pattern BESIDE_GIT = Pattern.compile("\\.git(ignore|attributes|modules|keep)");
    private static final Pattern TOOLS = Pattern.compile(
            ".*~|\\..*\\.sw[a-p]|#.*#|\\.#.*|\\.DS_Store|Thumbs\\.db|\\.idea|\\.vscode|\\.lockctl-.*\\.part",
            Pattern.DOTALL);
    private static final String WILDCARDS = "\\*\\*/|\\*\\*|(?s:.)";
    private static final Pattern PLAIN_PIECE = Pattern.compile(WILDCARDS);
    private static final Pattern PIECE = Pattern.compile("\\[[^\\]/]+]|" + WILDCARDS);

    @Option(
            names = "--exclude",
            paramLabel = "PATTERN",
            description =
                    "neither copies nor deletes these names, such as '*.{key,pem}' or 'prod/secrets'; can be repeated")
    private List<String> patterns = new ArrayList<>();

    @Option(names = "--all", description = "also copies the files of editors and tools, such as a~ and .gitignore")
    private boolean all;

    private @Nullable Pattern excluded;

    /** Why this path is left out, or null if it is not. Says nothing about the directories above. */
    @Nullable
    String why(String path) {
        String leaf = Tree.leaf(path);
        if (path.isEmpty()) {
            return null;
        } else if (VERSION_CONTROL
                        .matcher(INVISIBLE.matcher(leaf).replaceAll(""))
                        .matches()
                || (!all && BESIDE_GIT.matcher(leaf).matches())) {
            return OF_VERSION_CONTROL;
        } else if (!patterns.isEmpty()
                && excluded().matcher(LookalikeNames.composed(path)).matches()) {
            return ON_REQUEST;
        }
        return !all && TOOLS.matcher(leaf).matches() ? OF_TOOLS : null;
    }

    /** Whether the path or a directory above it is left out. */
    boolean covers(String path) {
        return !path.isEmpty() && (why(path) != null || covers(Tree.parent(path)));
    }

    private Pattern excluded() {
        if (excluded == null) {
            excluded = Pattern.compile(
                    patterns.stream().map(Exclusions::expression).collect(Collectors.joining("|")), Pattern.DOTALL);
        }
        return excluded;
    }

    /** As in {@code .gitignore}, a pattern with a slash before its end starts at the top. */
    private static String expression(String pattern) {
        String glob = LookalikeNames.composed(pattern).replaceFirst("/+$", "");
        String start = glob.contains("/") ? "" : "(.*/)?";
        String rest = glob.replaceFirst("^\\.?/", "");
        // Brackets and braces also stand for themselves, as they did in earlier releases.
        String plain = start + translated(rest, false);
        String full = start + translated(rest, true);
        try {
            return plain + "|" + Pattern.compile(full).pattern();
        } catch (PatternSyntaxException onlyPlain) {
            return plain;
        }
    }

    /** The JDK's matcher of globs needs a local path, which not every name in the cell can be under every locale. */
    private static String translated(String glob, boolean hasSets) {
        StringBuilder regex = new StringBuilder();
        int depth = 0;
        for (Matcher pieces = (hasSets ? PIECE : PLAIN_PIECE).matcher(glob); pieces.find(); ) {
            String piece = pieces.group();
            if (hasSets && piece.equals("{")) {
                depth++;
                regex.append("(?:");
            } else if (depth > 0 && piece.equals(",")) {
                regex.append('|');
            } else if (depth > 0 && piece.equals("}")) {
                depth--;
                regex.append(')');
            } else if (piece.startsWith("[") && piece.endsWith("]")) {
                regex.append("(?!/)[")
                        .append(piece.substring(1)
                                .replaceAll("[\\\\\\[&]", "\\\\$0")
                                .replaceFirst("^!", "^"));
            } else {
                regex.append(
                        switch (piece) {
                            case "**/" -> "(.*/)?";
                            case "**" -> ".*";
                            case "*" -> "[^/]*";
                            case "?" -> "[^/]";
                            default -> Pattern.quote(piece);
                        });
            }
        }
        return regex.toString();
    }
}
