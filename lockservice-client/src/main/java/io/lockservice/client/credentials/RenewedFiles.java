package io.lockservice.client.credentials;

import io.lockservice.text.FileFailure;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * A value made of the content of files, which may be replaced while the client runs. If the new files cannot be used, the
 * former value stays: two files that belong together are never replaced at the same time. Thread-safe.
 */
public final class RenewedFiles<T> {
    /** Number of failed reads in a row before one is logged. The first may fail because only one file was replaced so far. */
    private static final int FAILURES_TO_LOG = 2;

    private final List<Path> files;
    private final Function<List<Buffer>, T> parser;
    private List<Buffer> contents;
    private volatile T value;
    private int failures;

    /**
     * Reads the files.
     *
     * @param parser makes the value of the contents, in the order of {@code files}; throws an
     *     {@link IllegalArgumentException} with a message that names the wrong file
     * @throws IllegalArgumentException if a file cannot be read, or the parser refuses it
     */
    RenewedFiles(List<Path> files, Function<List<Buffer>, T> parser) {
        this.files = List.copyOf(files);
        this.parser = parser;
        this.contents = read();
        this.value = parser.apply(contents);
    }

    /** The value of the newest files that could be used. Does not block. */
    public T value() {
        return value;
    }

    /** Reads the files again. Blocks. */
    public synchronized void refresh() {
        try {
            List<Buffer> now = read();
            if (!now.equals(contents)) {
                value = parser.apply(now);
                contents = now;
            }
            failures = 0;
        } catch (IllegalArgumentException unusable) {
            failures++;
            if (failures == FAILURES_TO_LOG) {
                System.getLogger(RenewedFiles.class.getName())
                        .log(
                                System.Logger.Level.WARNING,
                                "still using the former content, because of the new one: " + unusable.getMessage());
            }
        }
    }

    private List<Buffer> read() {
        List<Buffer> all = new ArrayList<>();
        for (Path file : files) {
            try {
                all.add(Buffer.buffer(Files.readAllBytes(file)));
            } catch (IOException e) {
                String reason = FileFailure.reason(e);
                throw new IllegalArgumentException(
                        "cannot read " + (reason.contains(file.toString()) ? reason : file + ": " + reason), e);
            }
        }
        return all;
    }
}
