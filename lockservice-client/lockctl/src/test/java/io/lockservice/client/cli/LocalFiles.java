package io.lockservice.client.cli;

import io.lockservice.api.PercentText;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Writes and reads local trees, with names in UTF-8 under every locale. */
final class LocalFiles {
    private LocalFiles() {}

    static void write(Path top, String path, byte[] content) throws IOException {
        Path file = Path.of(URI.create(Files.createDirectories(top).toUri() + PercentText.encode(path)));
        Files.createDirectories(Objects.requireNonNull(file.getParent()));
        Files.write(file, content);
    }

    /** The contents by path, with a character for each byte. The path of a directory ends with a slash. */
    static Map<String, String> of(Path top) throws IOException {
        Map<String, String> found = new TreeMap<>();
        int start = top.toUri().getPath().length();
        try (Stream<Path> files = Files.walk(top)) {
            for (Path file : files.skip(1).toList()) {
                found.put(
                        file.toUri().getPath().substring(start),
                        Files.isDirectory(file) ? "" : Files.readString(file, StandardCharsets.ISO_8859_1));
            }
        }
        return found;
    }
}
