package io.lockservice.client.cli.cell;

import io.lockservice.client.cli.program.StopSignal;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Objects;

/**
 * A file that replaces its target once it is complete. Only its owner can read it, from the start. It is next to the target
 * and has a name of its own, because a run from cron may begin before the last one has ended.
 */
final class UnfinishedFile implements AutoCloseable {
    private final Path target;
    private final Path directory;
    private final Path part;
    private final FileChannel channel;
    private final StopSignal signal;

    /** {@code target} is absolute. */
    UnfinishedFile(Path target) throws IOException {
        this.target = target;
        directory = Objects.requireNonNull(target.getParent());
        // This method gives the mode 600 where the file system has modes.
        part = Files.createTempFile(directory, "lockctl-", ".part");
        // Ctrl-C ends the process before deleteOnExit would act.
        signal = new StopSignal(part.toFile()::delete);
        channel = FileChannel.open(part, StandardOpenOption.WRITE);
    }

    FileChannel channel() {
        return channel;
    }

    /** Makes the content durable, and replaces the target with it. */
    void finish() throws IOException {
        channel.force(true);
        channel.close();
        Files.move(part, target, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
        // Java cannot open a directory on Windows.
        if (!System.getProperty("os.name").startsWith("Windows")) {
            syncDirectory();
        }
    }

    private void syncDirectory() {
        try (FileChannel names = FileChannel.open(directory, StandardOpenOption.READ)) {
            names.force(true);
        } catch (IOException unsupported) {
            // Network disks may refuse this, and so does a directory that may only be written. The backup is complete
            // anyway.
        }
    }

    /** Deletes the file unless it was finished. */
    @Override
    public void close() throws IOException {
        try (channel) {
            Files.deleteIfExists(part);
            signal.ignore();
        }
    }
}
