package io.lockservice.client.languages;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** The code blocks of the manual. */
final class PrintedBlocks {
    private static final Pattern BLOCK = Pattern.compile("```\\w*\n(.*?)```", Pattern.DOTALL);

    private PrintedBlocks() {}

    /** The only block that has these words, on a page below {@code docs}. */
    static String with(String words, String page) throws IOException {
        List<String> blocks = BLOCK.matcher(Files.readString(Path.of("../..", "docs", page)))
                .results()
                .map(block -> block.group(1))
                .filter(block -> block.contains(words))
                .toList();
        assertEquals(1, blocks.size(), "blocks of " + page + " with '" + words + "'");
        return blocks.get(0);
    }

    /** Fails if the block no longer has the text that a test must replace. */
    static String replaced(String block, String printed, String replacement) {
        assertTrue(block.contains(printed), printed + " is not in " + block);
        return block.replace(printed, replacement);
    }
}
