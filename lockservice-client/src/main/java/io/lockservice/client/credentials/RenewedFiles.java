package io.lockservice.client.credentials;

import io.lockservice.credentials.Watched;
import io.lockservice.text.FileFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/** A value made of files that may be replaced while the client runs. {@link Watched} says when new files count. Thread-safe. */
public final class RenewedFiles<T> {
    private final Watched<T> watched;

    /**
     * Reads the files.
     *
     * @param parser makes the value of the contents, in the order of {@code files}; see {@link #parse}
     * @throws IllegalArgumentException if a file cannot be read, or the parser refuses it
     */
    RenewedFiles(List<Path> files, Function<List<byte[]>, T> parser) {
        watched = new Watched<>(
                () -> files.stream().map(RenewedFiles::read).toList(),
                parser,
                _ -> {},
                problem -> System.getLogger(RenewedFiles.class.getName())
                        .log(
                                System.Logger.Level.WARNING,
                                "still using the previous content, because reloading failed: " + problem));
    }

    /** The value of the newest files that could be used. Does not block. */
    public T value() {
        return watched.value();
    }

    /** Reads the files again. Blocks. */
    public void refresh() {
        watched.refresh();
    }

    /** Runs {@code parser}, and puts the name of {@code file} before the message of its {@link IllegalArgumentException}. */
    static <V> V parse(Path file, Supplier<V> parser) {
        try {
            return parser.get();
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(file + " " + e.getMessage(), e);
        }
    }

    private static byte[] read(Path file) {
        try {
            return Files.readAllBytes(file);
        } catch (IOException e) {
            String reason = FileFailure.reason(e);
            throw new IllegalArgumentException(
                    "cannot read " + (reason.contains(file.toString()) ? reason : file + ": " + reason), e);
        }
    }
}
