package io.lockservice.server.storage.journal;

import io.lockservice.server.storage.files.SegmentFiles;
import io.lockservice.server.storage.files.SegmentFiles.SegmentFile;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Deletes segments without holding up appends. It removes a file's name at once, and {@code background} then frees the file's
 * space in small chunks. Otherwise a file system with the option {@code discard} would free the whole file in one step, and
 * every sync on that disk would wait. After a crash the file system frees what is left.
 */
public final class SegmentRemover {
    static final int CHUNK_BYTES = 1 << 20;

    private static final Logger LOG = System.getLogger(SegmentRemover.class.getName());

    private final SegmentFiles files;
    private final long neededBytes;
    private final Executor background;
    private Consumer<String> keeper = _ -> {};

    /** With less than {@code neededBytes} of free space, the journal may not be able to wait, so space is freed at once. */
    SegmentRemover(SegmentFiles files, long neededBytes, Executor background) {
        this.files = files;
        this.neededBytes = neededBytes;
        this.background = background;
    }

    void offerTo(Consumer<String> next) {
        keeper = next;
    }

    /** Deletes the segments before the one with the index {@code first}. On return, their names are durably gone. */
    void removeBefore(long first) throws IOException {
        List<SegmentFile> nameless = new ArrayList<>();
        try {
            for (String name : files.names()) {
                long segment = SegmentHeader.indexOf(name);
                if (segment <= 0 || segment >= first) {
                    continue;
                }
                keeper.accept(files.pathOf(name));
                SegmentFile file = files.unlink(name);
                if (file != null) {
                    nameless.add(file);
                }
            }
            files.force();
            if (!nameless.isEmpty() && files.freeBytes() >= neededBytes) {
                List<SegmentFile> later = List.copyOf(nameless);
                background.execute(() -> later.forEach(SegmentRemover::free));
                nameless.clear();
            }
        } finally {
            for (SegmentFile file : nameless) {
                file.close();
            }
        }
    }

    /** Frees the space of a file without a name in steps, and closes it. */
    public static void free(SegmentFile file) {
        try (file) {
            for (long bytes = file.size() - CHUNK_BYTES; bytes > 0; bytes -= CHUNK_BYTES) {
                file.truncate(bytes);
                // Otherwise the file system would collect the chunks, and free them together after all.
                file.force();
            }
        } catch (IOException failed) {
            LOG.log(Level.DEBUG, "the space of a deleted segment is freed immediately", failed);
        }
    }
}
