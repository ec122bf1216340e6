package io.lockservice.client.cli.tree;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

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
    private static final int MAX_ALTERNATIVES = 1_000;

    @Option(
            names = "--exclude",
            paramLabel = "PATTERN",
            converter = Glob.class,
            description =
                    "neither copies nor deletes these names, such as '*.{key,pem}' or 'prod/secrets'; can be repeated")
    private List<Pattern> patterns = new ArrayList<>();

    @Option(names = "--all", description = "also copies the files of editors and tools, such as a~ and .gitignore")
    private boolean all;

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
        } else if (patterns.stream()
                .anyMatch(each -> each.matcher(LookalikeNames.composed(path)).matches())) {
            return ON_REQUEST;
        }
        return !all && TOOLS.matcher(leaf).matches() ? OF_TOOLS : null;
    }

    /** Whether the path or a directory above it is left out. */
    boolean covers(String path) {
        return !path.isEmpty() && (why(path) != null || covers(Tree.parent(path)));
    }

    /** Expands the braces first, as a shell does, because each alternative decides for itself whether it starts at the top. */
    static final class Glob implements ITypeConverter<Pattern> {
        @Override
        public Pattern convert(String pattern) {
            // Brackets and braces also stand for themselves.
            List<String> expressions = new ArrayList<>(List.of(expression(pattern, false)));
            Queue<String> open = new ArrayDeque<>(List.of(pattern));
            for (int count = 1; !open.isEmpty(); ) {
                String glob = open.remove();
                List<String> alternatives = alternatives(glob);
                if (alternatives.isEmpty()) {
                    expressions.add(withSets(glob));
                } else {
                    count += alternatives.size() - 1;
                    open.addAll(alternatives);
                }
                if (count > MAX_ALTERNATIVES) {
                    throw new TypeConversionException(
                            "its braces give more than " + MAX_ALTERNATIVES + " patterns; use * or [a-z] instead");
                }
            }
            return Pattern.compile(String.join("|", expressions), Pattern.DOTALL);
        }
    }

    /** The patterns that the first pair of braces stands for; none if there is no pair. */
    private static List<String> alternatives(String glob) {
        List<String> choices = new ArrayList<>();
        String before = "";
        int from = 0;
        int depth = 0;
        for (Matcher pieces = PIECE.matcher(glob); pieces.find(); ) {
            String piece = pieces.group();
            if (piece.equals("{")) {
                if (depth == 0) {
                    before = glob.substring(0, pieces.start());
                    from = pieces.end();
                }
                depth++;
            } else if (depth == 1 && (piece.equals(",") || piece.equals("}"))) {
                choices.add(before + glob.substring(from, pieces.start()));
                from = pieces.end();
                if (piece.equals("}")) {
                    String behind = glob.substring(from);
                    return choices.stream().map(each -> each + behind).toList();
                }
            } else if (depth > 1 && piece.equals("}")) {
                depth--;
            }
        }
        return List.of();
    }

    /** Brackets that are no valid set stand for themselves. */
    private static String withSets(String glob) {
        try {
            return Pattern.compile(expression(glob, true)).pattern();
        } catch (PatternSyntaxException onlyPlain) {
            return expression(glob, false);
        }
    }

    /** As in {@code .gitignore}, a pattern with a slash before its end starts at the top. */
    private static String expression(String pattern, boolean hasSets) {
        String glob = LookalikeNames.composed(pattern).replaceFirst("/+$", "");
        String start = glob.contains("/") ? "" : "(.*/)?";
        return start + translated(glob.replaceFirst("^\\.?/", ""), hasSets);
    }

    /** The JDK's matcher of globs needs a local path, which not every name in the cell can be under every locale. */
    private static String translated(String glob, boolean hasSets) {
        StringBuilder regex = new StringBuilder();
        for (Matcher pieces = (hasSets ? PIECE : PLAIN_PIECE).matcher(glob); pieces.find(); ) {
            String piece = pieces.group();
            if (piece.startsWith("[") && piece.endsWith("]")) {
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
