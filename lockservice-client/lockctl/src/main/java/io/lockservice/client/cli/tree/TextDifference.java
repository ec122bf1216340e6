package io.lockservice.client.cli.tree;

import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import io.lockservice.text.Utf8;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Shows how the content of a file would change, as {@code diff -u} does. */
public final class TextDifference {
    /** A larger file is not worth reading for a comparison. */
    static final int MAX_BYTES = 8 << 20;

    /** The time of a comparison can grow with the square of the lines. */
    private static final int MAX_LINES = 10_000;

    private static final int CONTEXT_LINES = 2;
    private static final int TITLE_LINES = 2;

    private TextDifference() {}

    /** The lines that differ, or only the sizes if a content is no text or too long. */
    public static List<String> between(byte[] before, byte[] after) {
        List<String> sizes = ofSizes(before.length, after.length);
        if (!isText(before) || !isText(after)) {
            return sizes;
        }
        List<String> old = lines(before, after);
        List<String> changed = lines(after, before);
        if (old.size() + changed.size() > MAX_LINES) {
            return sizes;
        }
        List<String> all =
                UnifiedDiffUtils.generateUnifiedDiff("", "", old, DiffUtils.diff(old, changed), CONTEXT_LINES);
        return all.isEmpty() ? sizes : all.subList(TITLE_LINES, all.size());
    }

    static List<String> ofSizes(long before, long after) {
        return List.of(before + " bytes become " + after + " bytes");
    }

    private static boolean isText(byte[] content) {
        return Utf8.isValid(content) && new String(content, StandardCharsets.UTF_8).indexOf('\0') < 0;
    }

    /** Makes visible what editors change silently: tabs, the ends of lines, and a byte order mark. */
    private static List<String> lines(byte[] content, byte[] other) {
        String text = new String(content, StandardCharsets.UTF_8)
                .replace("\r", "\\r")
                .replace("\t", "\\t")
                .replace("\ufeff", "\\ufeff");
        boolean lacksEnd = content.length > 0 && !endsLine(content) && endsLine(other);
        return (lacksEnd ? text + " (no newline)" : text).lines().toList();
    }

    private static boolean endsLine(byte[] content) {
        return content.length > 0 && content[content.length - 1] == '\n';
    }
}
