package io.lockservice.server.storage.checkpoint;

import io.lockservice.log.CheckpointName;
import io.lockservice.log.Chunk;
import io.lockservice.server.storage.files.PrivateFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The part of a peer's checkpoint that was fetched so far. The file name identifies the checkpoint, so that a restarted
 * replica can resume the transfer. A crash may have damaged the end of the file, which is detected when the complete
 * file is verified. There is at most one such file.
 *
 * <p>The file is deleted if a write to it fails, or once a newer checkpoint makes it useless.
 *
 * <p>Threading: one thread at a time. All methods block.
 */
final class IncomingCheckpoint {
    static final String PREFIX = "incoming-";

    private static final Pattern FILE = Pattern.compile(PREFIX + "(\\d{1,18})-.*");

    /** A transfer that stored nothing for this long is treated as stopped. */
    private static final long GIVEN_UP_MS = 60_000;

    private final Path directory;

    IncomingCheckpoint(Path directory) {
        this.directory = directory;
    }

    Path fileOf(CheckpointName name) {
        return directory.resolve(
                String.format(Locale.ROOT, "%s%d-%d-%016x", PREFIX, name.slot(), name.lengthBytes(), name.fileHash()));
    }

    /** Deletes the files of other checkpoints and returns how many bytes of {@code name} are stored. */
    long resume(CheckpointName name) throws IOException {
        Path file = fileOf(name);
        for (Path other : all()) {
            if (!other.equals(file)) {
                Files.delete(other);
            }
        }
        if (!Files.exists(file)) {
            create(file);
        }
        long length = Files.size(file);
        if (length > name.lengthBytes()) {
            Files.delete(file);
            create(file);
            return 0;
        }
        return length;
    }

    private static void create(Path file) throws IOException {
        PrivateFiles.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)
                .close();
    }

    /** Appends a chunk, which must start where the file ends. Returns the new length of the file. */
    long store(Chunk chunk) throws IOException {
        try (FileChannel channel = FileChannel.open(fileOf(chunk.name()), StandardOpenOption.WRITE)) {
            if (channel.size() != chunk.offset()) {
                throw new IOException("the chunk at " + chunk.offset() + " does not continue the " + channel.size()
                        + " bytes of " + chunk.name());
            }
            ByteBuffer bytes = ByteBuffer.wrap(chunk.bytes());
            try {
                while (bytes.hasRemaining()) {
                    channel.write(bytes, chunk.offset() + bytes.position());
                }
                // Sync each chunk, because an fsync of the journal would otherwise wait for the whole file.
                channel.force(false);
            } catch (IOException perhapsFull) {
                // The journal needs the room more.
                discard();
                throw perhapsFull;
            }
            return chunk.endOffset();
        }
    }

    /** Deletes a file of a checkpoint up to {@code slot}, which is no longer needed. */
    void forgetUpTo(long slot) throws IOException {
        for (Path each : all()) {
            Matcher name = FILE.matcher(String.valueOf(each.getFileName()));
            if (name.matches() && Long.parseLong(name.group(1)) <= slot) {
                Files.delete(each);
            }
        }
    }

    /**
     * Deletes the file if its transfer has stopped. If the transfer continues later, it starts again from the
     * beginning.
     */
    void forgetGivenUp() throws IOException {
        for (Path each : all()) {
            if (!isGrowing(each)) {
                Files.deleteIfExists(each);
            }
        }
    }

    /** Whether {@code file} is being fetched. Any thread may call this. */
    static boolean isGrowing(Path file) throws IOException {
        try {
            long quietMs =
                    System.currentTimeMillis() - Files.getLastModifiedTime(file).toMillis();
            return quietMs < GIVEN_UP_MS;
        } catch (NoSuchFileException gone) {
            return false;
        }
    }

    /** Deletes everything that was fetched. */
    void discard() throws IOException {
        for (Path each : all()) {
            Files.delete(each);
        }
    }

    private List<Path> all() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(each -> String.valueOf(each.getFileName()).startsWith(PREFIX))
                    .toList();
        }
    }
}
