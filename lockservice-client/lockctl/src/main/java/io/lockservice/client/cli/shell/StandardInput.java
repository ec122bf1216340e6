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
    public static InputStream open() {
        if (!isClosed()) {
            return hasTerminal() ? new Typed(System.in) : System.in;
        }
        InputStream closed = InputStream.nullInputStream();
        try {
            closed.close();
        } catch (IOException never) {
            throw new UncheckedIOException(never);
        }
        return closed;
    }

    /** Whether input and output are a terminal. Java 22 to 24 have a console also if they are not. */
    @SuppressWarnings("SystemConsoleNull")
    private static boolean hasTerminal() {
        Object console = System.console();
        try {
            return console != null
                    && (boolean) java.io.Console.class.getMethod("isTerminal").invoke(console);
        } catch (ReflectiveOperationException beforeJava22) {
            return true;
        }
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
