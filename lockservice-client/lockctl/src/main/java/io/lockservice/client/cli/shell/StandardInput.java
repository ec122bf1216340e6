package io.lockservice.client.cli.shell;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;

/** The standard input of this process. */
public final class StandardInput {
    private StandardInput() {}

    /** Input that a person types who also sees the output. */
    public static final class Typed extends FilterInputStream {
        public Typed(InputStream keyboard) {
            super(keyboard);
        }
    }

    /**
     * Returns standard input. If a shell has closed it with {@code <&-}, the JVM reuses its file descriptor for a file of its
     * own. Reading that file would store the wrong bytes or crash the JVM, so this method then returns a closed stream.
     */
    @SuppressWarnings("SystemConsoleNull") // Java 25 has a console only if input and output are a terminal.
    public static InputStream open() {
        if (!isClosed()) {
            return System.console() != null ? new Typed(System.in) : System.in;
        }
        InputStream closed = InputStream.nullInputStream();
        try {
            closed.close();
        } catch (IOException never) {
            throw new UncheckedIOException(never);
        }
        return closed;
    }

    /** Whether standard input was closed when this process started. */
    public static boolean isClosed() {
        try {
            Path java = Path.of(System.getProperty("java.home")).toRealPath();
            return Path.of("/dev/stdin").toRealPath().startsWith(java);
        } catch (IOException | IllegalArgumentException pipeOrOtherSystem) {
            return false;
        }
    }
}
