package io.lockservice.server.storage.checkpoint;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.mapdb.DB;
import org.mapdb.DBException;
import org.mapdb.DBMaker;
import org.mapdb.Serializer;

final class PagedVolumeTest {
    @TempDir
    private Path directory;

    private static void fill(DBMaker.Maker maker) {
        SplittableRandom random = new SplittableRandom(1);
        try (DB db = maker.make()) {
            DB.TreeMapSink<Integer, byte[]> sink = db.treeMap("records", Serializer.INTEGER, Serializer.BYTE_ARRAY)
                    .createFromSink();
            for (int key = 0; key < 5_000; key++) {
                byte[] value = new byte[random.nextInt(key % 500 == 0 ? 1 << 20 : 500)];
                random.nextBytes(value);
                sink.put(key, value);
            }
            sink.create();
        }
    }

    /** Earlier versions read and write their checkpoints with MapDB's own volume. */
    @Test
    void aStoreHasTheSameBytesAsInMapDbsOwnFile() throws IOException {
        Path own = directory.resolve("own");
        Path paged = directory.resolve("paged");
        fill(DBMaker.fileDB(own.toFile()).fileChannelEnable());
        try (FileChannel channel = FileChannel.open(paged, CREATE_NEW, READ, WRITE)) {
            PagedVolume volume = new PagedVolume(paged, channel, false);
            fill(DBMaker.volumeDB(volume, false));
            volume.sync();
        }

        assertEquals(-1, Files.mismatch(own, paged));
    }

    @Test
    void aReadBeyondTheEndFails() throws IOException {
        Path file = Files.write(directory.resolve("short"), new byte[] {0, 0, 0, 0, 0, 7});
        try (FileChannel channel = FileChannel.open(file)) {
            PagedVolume volume = new PagedVolume(file, channel, true);

            assertEquals(7, volume.getInt(2));
            assertThrows(DBException.VolumeIOError.class, () -> volume.getInt(3));
        }
    }
}
