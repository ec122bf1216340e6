package io.lockservice.server.storage.files;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** {@link SegmentFiles} in an existing directory of the file system. */
public final class DirectoryFiles implements SegmentFiles {
    private final Path directory;

    public DirectoryFiles(Path directory) {
        this.directory = directory;
    }

    /** Syncs {@code directory}, so that the names in it are durable. Does nothing on Windows. */
    public static void force(Path directory) throws IOException {
        force(directory, System.getProperty("os.name"));
    }

    static void force(Path directory, String system) throws IOException {
        if (system.startsWith("Windows")) {
            // Java cannot open a directory there.
            return;
        }
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    @Override
    public List<String> names() throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.map(entry -> String.valueOf(entry.getFileName()))
                    .sorted()
                    .toList();
        } catch (UncheckedIOException failed) {
            throw UnreadableFile.orOther(directory.toString(), new IOException(failed.getMessage(), failed));
        }
    }

    @Override
    public SegmentFile create(String name) throws IOException {
        return channel(
                name,
                StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE);
    }

    @Override
    public SegmentFile open(String name) throws IOException {
        return channel(name, StandardOpenOption.READ, StandardOpenOption.WRITE);
    }

    @Override
    public SegmentFile openToRead(String name) throws IOException {
        return channel(name, StandardOpenOption.READ);
    }

    @Override
    public void rename(String from, String to) throws IOException {
        Files.move(directory.resolve(from), directory.resolve(to), StandardCopyOption.ATOMIC_MOVE);
    }

    @Override
    public void delete(String name) throws IOException {
        Files.deleteIfExists(directory.resolve(name));
    }

    @Override
    public @Nullable SegmentFile unlink(String name) throws IOException {
        SegmentFile file = openIfOnlyName(name);
        try {
            delete(name);
            return file;
        } catch (IOException failed) {
            if (file != null) {
                file.close();
            }
            throw failed;
        }
    }

    /** An operator may have linked the file to keep it, or have moved it to another disk and left a symbolic link. */
    private @Nullable SegmentFile openIfOnlyName(String name) {
        try {
            Object names = Files.getAttribute(directory.resolve(name), "unix:nlink");
            return names.equals(1) ? channel(name, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS) : null;
        } catch (IOException | UnsupportedOperationException unknown) {
            return null;
        }
    }

    @Override
    public void force() throws IOException {
        force(directory);
    }

    @Override
    public long freeBytes() throws IOException {
        return Volume.freeBytes(directory);
    }

    @Override
    public String pathOf(String name) {
        return directory.resolve(name).toString();
    }

    private SegmentFile channel(String name, OpenOption... options) throws IOException {
        Path file = directory.resolve(name);
        try {
            return new ChannelFile(file, PrivateFiles.open(file, options));
        } catch (IOException failed) {
            throw UnreadableFile.orOther(file.toString(), failed);
        }
    }

    /** A file that is accessed through a channel. */
    private static final class ChannelFile implements SegmentFile {
        /**
         * Maximum size of one read. For each thread, the JDK keeps a direct buffer as large as the largest heap buffer
         * used for a read.
         */
        private static final int READ_BYTES = 1 << 18;

        private final Path path;
        private final FileChannel channel;

        ChannelFile(Path path, FileChannel channel) {
            this.path = path;
            this.channel = channel;
        }

        @Override
        public void write(ByteBuffer bytes, long position) throws IOException {
            long at = position;
            while (bytes.hasRemaining()) {
                at += channel.write(bytes, at);
            }
        }

        @Override
        public void read(ByteBuffer bytes, long position) throws IOException {
            long at = position;
            while (bytes.hasRemaining()) {
                ByteBuffer chunk = bytes.slice(bytes.position(), Math.min(bytes.remaining(), READ_BYTES));
                int count = readChunk(chunk, at);
                if (count < 0) {
                    return;
                }
                at += count;
                bytes.position(bytes.position() + count);
            }
        }

        private int readChunk(ByteBuffer chunk, long at) throws IOException {
            try {
                return channel.read(chunk, at);
            } catch (IOException failed) {
                throw UnreadableFile.orOther(path.toString(), failed);
            }
        }

        @Override
        public void force() throws IOException {
            // This also makes a changed length durable, but not the timestamps.
            channel.force(false);
        }

        @Override
        public void truncate(long bytes) throws IOException {
            channel.truncate(bytes);
        }

        @Override
        public long size() throws IOException {
            return channel.size();
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }
}
