package io.lockservice.server.storage.files;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The files of one directory, with only the operations that the journal needs. Tests replace this interface to simulate
 * what a file system may do to writes, syncs and renames when the power fails.
 *
 * <p>Threading: any thread may call {@link #openToRead}. The other methods must be called by one thread at a time.
 */
public interface SegmentFiles {
    /** The names of all files, in ascending order. */
    List<String> names() throws IOException;

    /** Creates a file for reading and writing. If the file exists, its content is deleted. */
    SegmentFile create(String name) throws IOException;

    /** Opens an existing file for reading and writing. */
    SegmentFile open(String name) throws IOException;

    /** Opens an existing file for reading. */
    SegmentFile openToRead(String name) throws IOException;

    /** Renames a file atomically. Durable after {@link #force}. */
    void rename(String from, String to) throws IOException;

    /** Deletes a file if it exists. Durable after {@link #force}. */
    void delete(String name) throws IOException;

    /**
     * Like {@link #delete}, but the file stays open and keeps its space until it is truncated or closed.
     *
     * @return null if only the name was deleted: the file cannot be opened, or it may have another name
     */
    @Nullable
    SegmentFile unlink(String name) throws IOException;

    /** Syncs the directory, so that the names of all files are durable. */
    void force() throws IOException;

    /**
     * The free space of the file system for this process, in bytes. A quota may allow less. Any thread may call this.
     */
    long freeBytes() throws IOException;

    /** The path of a file, for messages to operators. */
    String pathOf(String name);

    /** An open file. */
    interface SegmentFile extends Closeable {
        /** Writes all remaining {@code bytes} at {@code position}. */
        void write(ByteBuffer bytes, long position) throws IOException;

        /**
         * Reads from {@code position} until {@code bytes} is full or the file ends.
         *
         * @throws UnreadableFile if the disk cannot return the data
         */
        void read(ByteBuffer bytes, long position) throws IOException;

        /** Syncs the file. On return, its content and its length are durable. */
        void force() throws IOException;

        /** Shortens the file to {@code bytes}. */
        void truncate(long bytes) throws IOException;

        /** The length in bytes. */
        long size() throws IOException;
    }
}
