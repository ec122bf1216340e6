package io.lockservice.client.cli.render;

import io.lockservice.client.cli.shell.CommandFailure;
import io.lockservice.client.internal.FileReplacement;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystemLoopException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;

/**
 * The local file that is kept up to date. The files that this class puts beside it begin with a dot, so that a pattern such as
 * {@code conf.d/*} does not match them.
 */
final class TargetFile {
    private static final int MAX_LINKS = 40;

    private final Path path;

    /** Throws a usage error if {@code path} cannot be replaced by a file. */
    TargetFile(Path path) {
        this.path = path.toAbsolutePath();
        // A rename would also replace a device.
        if (Files.exists(path) && !Files.isRegularFile(path)) {
            throw CommandFailure.usage(path + " is not a regular file; name the file to write");
        }
        if (!Files.isDirectory(directoryOf(this.path))) {
            throw CommandFailure.usage("there is no directory " + directoryOf(this.path) + "; create it first");
        }
    }

    /** Whether the file has this content now. */
    boolean has(byte[] content) throws IOException {
        return Files.exists(path)
                && Files.size(path) == content.length
                && Arrays.equals(Files.readAllBytes(path), content);
    }

    /** Replaces the file in one step, or the file to which it links. */
    void replace(byte[] content) throws IOException {
        try {
            FileReplacement.replace(real(), content, true);
        } catch (FileSystemException refused) {
            if (String.valueOf(refused.getReason()).contains("busy")) {
                throw new IOException("it is a mount point, which cannot be replaced; mount its directory", refused);
            }
            throw refused;
        }
    }

    /** Whether the command has yet to succeed for the present content. That is on the disk, so that the next run knows it too. */
    boolean isCommandDue() throws IOException {
        return Files.exists(mark());
    }

    void setCommandDue(boolean isDue) throws IOException {
        if (!isDue) {
            Files.deleteIfExists(mark());
        } else if (!isCommandDue()) {
            Files.createFile(mark());
        }
    }

    @Override
    public String toString() {
        return path.toString();
    }

    private Path mark() throws IOException {
        Path real = real();
        return real.resolveSibling("." + real.getFileName() + ".lockctl-due");
    }

    /** Unlike {@link Path#toRealPath}, this follows a link to a file that does not exist yet. */
    private Path real() throws IOException {
        Path real = path;
        for (int links = 0; Files.isSymbolicLink(real); links++) {
            if (links == MAX_LINKS) {
                throw new FileSystemLoopException(path.toString());
            }
            real = real.resolveSibling(Files.readSymbolicLink(real));
        }
        return real;
    }

    private static Path directoryOf(Path absolute) {
        return Objects.requireNonNull(absolute.getParent());
    }
}
