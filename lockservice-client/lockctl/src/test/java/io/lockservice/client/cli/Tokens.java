package io.lockservice.client.cli;

import io.lockservice.local.LocalCell;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The settings of a cell whose callers have tokens, and the environment of such a caller. */
final class Tokens {
    private Tokens() {}

    /** Writes the tokens into a cell's directory, and returns the lines of its configuration. */
    static String settings(Path directory) throws IOException {
        LocalCell.writeTokens(directory, "operator", "a-web", "a-batch", "b-api");
        return "journal: {segmentBytes: 16777216}\nsecurity: {tokens: tokens.txt}\n";
    }

    static Map<String, String> environment(List<String> urls, String principal) {
        return Map.of(
                "LOCKSERVICE_CELL", String.join(",", urls), "LOCKSERVICE_BEARER_TOKEN", LocalCell.tokenOf(principal));
    }
}
