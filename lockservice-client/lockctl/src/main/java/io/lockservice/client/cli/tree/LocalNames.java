package io.lockservice.client.cli.tree;

import io.lockservice.api.PercentText;
import io.lockservice.text.Characters;
import java.net.URI;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;

/**
 * Converts between the names of local files and the components of paths, as UTF-8 under every locale. Java would convert them by the
 * locale and lose accents, as in a cron job. Only the URI of a file has its bytes.
 */
final class LocalNames {
    private LocalNames() {}

    static boolean isAscii(String text) {
        return text.isEmpty() || Characters.areAll(text, '\0', '\u007f');
    }

    /** The last component of {@code file}. If that is not UTF-8, {@link #child} does not lead back to the file. */
    static String leaf(Path file) {
        String name = String.valueOf(file.getFileName());
        return isAscii(name) ? name : Tree.leaf(file.toUri().getPath().replaceFirst("/$", ""));
    }

    /**
     * The file {@code leaf} in an absolute directory.
     *
     * @throws InvalidPathException if the system would take the name for something else, as Windows does with a backslash
     */
    static Path child(Path directory, String leaf) {
        Path child = isAscii(leaf)
                ? directory.resolve(leaf)
                : Path.of(URI.create(directory.toUri().toString().replaceFirst("/?$", "/") + PercentText.encode(leaf)));
        if (!directory.equals(child.getParent()) || !child.equals(child.normalize())) {
            throw new InvalidPathException(leaf, "this system does not take it for the name of a file");
        }
        return child;
    }
}
