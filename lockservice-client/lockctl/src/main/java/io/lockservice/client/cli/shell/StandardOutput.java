package io.lockservice.client.cli.shell;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** The standard output of this process, in UTF-8. */
public final class StandardOutput extends PrintStream {
    private static final int FILE_TYPE = 0170000;
    private static final int PIPE = 0010000;
    private static final int CHARACTER_DEVICE = 0020000;

    /** Creates the stream without automatic flushing. */
    public StandardOutput() {
        super(new FileOutputStream(FileDescriptor.out), false, StandardCharsets.UTF_8);
    }

    /**
     * Whether standard output is a pipe. A failed write to a pipe is no error, because its reader, such as {@code head}, needs
     * no more data. For a file it is one, such as a full disk.
     */
    boolean isPipe() {
        return hasType("/dev/stdout", PIPE);
    }

    /** Whether standard output is a character device other than {@code /dev/null}. */
    boolean isTerminal() {
        try {
            return isDevice("/dev/stdout") && !Files.isSameFile(Path.of("/dev/stdout"), Path.of("/dev/null"));
        } catch (IOException unknown) {
            return false;
        }
    }

    /** Whether {@code file} is a character device, as terminals are. */
    static boolean isDevice(String file) {
        return hasType(file, CHARACTER_DEVICE);
    }

    private static boolean hasType(String file, int type) {
        try {
            return ((int) Files.getAttribute(Path.of(file), "unix:mode") & FILE_TYPE) == type;
        } catch (IOException | UnsupportedOperationException | IllegalArgumentException unknown) {
            return false;
        }
    }
}
