package io.lockservice.server.storage.journal;

import io.lockservice.server.storage.files.SegmentFiles;
import io.lockservice.server.storage.files.SegmentFiles.SegmentFile;
import io.lockservice.server.storage.files.WriteThrottle;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * A file full of zeroes that becomes a segment when the disk has no space for a new one. It is renamed, not deleted to
 * free space, because whatever filled the disk could use that space first.
 *
 * <p>Threading: a separate thread may call {@link #make}. The other methods belong to the owner of the journal.
 */
final class Reserve {
    /** The name of the complete file. */
    static final String FILE = "reserve";

    /** The name until the file is complete. A file with this name that a crash left has no meaning. */
    static final String NEW = "reserve.new";

    private final SegmentFiles files;
    private final int bytes;
    private volatile boolean there;

    /** {@code bytes} is the length of the reserve, 0 for none. */
    Reserve(SegmentFiles files, int bytes) {
        this.files = files;
        this.bytes = bytes;
    }

    /**
     * Looks for the reserve of an earlier process. Deletes it if its length does not match the current settings, or if
     * it cannot be opened.
     */
    void find() throws IOException {
        files.delete(NEW);
        if (!files.names().contains(FILE)) {
            return;
        }
        try (SegmentFile file = files.openToRead(FILE)) {
            there = bytes > 0 && file.size() == bytes;
        } catch (IOException unreadable) {
            // The file contains no data, so it can be created again.
            there = false;
        }
        if (!there) {
            files.delete(FILE);
        }
    }

    /** Whether the reserve exists, or none is configured. Any thread may call this. */
    boolean isThere() {
        return there || bytes == 0;
    }

    /** Creates the reserve if it is missing. Blocks until it is written. */
    void make() throws IOException {
        if (isThere()) {
            return;
        }
        try (SegmentFile file = files.create(NEW)) {
            SegmentPreparer.fill(file, bytes, WriteThrottle.hurried(), () -> false);
        } catch (IOException failed) {
            files.delete(NEW);
            throw failed;
        }
        files.rename(NEW, FILE);
        files.force();
        there = true;
    }

    /**
     * Renames the reserve to {@link SegmentPreparer#SPARE} and returns it. Null if there is none, or if it is shorter
     * than {@code leastBytes}. Overwrites its zeroes again, because they are old and may have been damaged. That needs
     * no disk space.
     */
    @Nullable
    SegmentFile take(int leastBytes) throws IOException {
        if (!there || bytes < leastBytes) {
            return null;
        }
        there = false;
        files.rename(FILE, SegmentPreparer.SPARE);
        SegmentFile file = files.open(SegmentPreparer.SPARE);
        SegmentPreparer.fill(file, bytes, WriteThrottle.hurried(), () -> false);
        return file;
    }
}
