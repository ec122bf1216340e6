package io.lockservice.server;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.local.LocalCell;
import io.lockservice.server.storage.Verification;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An older version must refuse the files of a newer one, not treat them as damaged. */
@Tag("long")
final class NewerFormatTest {
    private static final String SEGMENT = "journal/segment-0000000000000001.journal";
    private static final int BATCH = 4096;

    @TempDir
    private Path directory;

    @Test
    void aNewerFileOfAnyKindStopsTheStartAndNothingIsChanged() throws Exception {
        try (LocalCell cell = new LocalCell(directory, 3, "checkpoint: {slots: 100}\n")) {
            cell.start(1, 2, 3);
            cell.awaitReady(1);
            for (int i = 0; i < 300 && checkpoint(cell.data(1)).isEmpty(); i++) {
                cell.send(1, "PUT", "/v1/files/ls/test/f", "x");
            }
            cell.stop(1, 2, 3);
            String checkpoint = "checkpoints/" + checkpoint(cell.data(1));
            Files.write(cell.data(1).resolve("journal/first"), first(binding(cell.data(1)), 1));

            expectRefused(cell, SEGMENT, bytes -> crc(bytes.putInt(8, 2), 0, 48, 48));
            expectRefused(cell, "journal/first", bytes -> crc(bytes.putInt(8, 2), 0, 36, 36));
            expectRefused(cell, SEGMENT, bytes -> batch(bytes.put(BATCH + 20, (byte) 9)));
            expectRefused(cell, SEGMENT, bytes -> batch(bytes.put(BATCH + 24 + 8, (byte) 99)));
            expectRefused(cell, checkpoint, NewerFormatTest::newerTrailer);
            cell.start(1, 2);
            cell.awaitReady(1);
            assertEquals("x", cell.send(1, "GET", "/v1/files/ls/test/f", "").body());
        }
    }

    private static void expectRefused(LocalCell cell, String name, UnaryOperator<ByteBuffer> newer) throws Exception {
        Path file = cell.data(1).resolve(name);
        byte[] sound = Files.readAllBytes(file);
        Files.write(file, newer.apply(ByteBuffer.wrap(sound.clone())).array());
        Map<Path, byte[]> before = contents(cell.data(1));
        String refusal = String.valueOf(
                assertThrows(ExecutionException.class, () -> cell.start(1)).getMessage());
        assertTrue(refusal.contains("run the version of lockservice that wrote it"), name + ": " + refusal);
        assertTrue(refusal.contains(String.valueOf(file.getFileName())), name + ": " + refusal);
        assertTrue(Verification.of(cell.data(1)).lines().stream().anyMatch(line -> line.startsWith("UNKNOWN")), name);
        Map<Path, byte[]> after = contents(cell.data(1));
        assertEquals(before.keySet(), after.keySet());
        before.forEach((each, bytes) -> assertArrayEquals(bytes, after.get(each), each.toString()));
        Files.write(file, sound);
    }

    /** All files except those that change with every attempt to start. */
    private static Map<Path, byte[]> contents(Path data) throws IOException {
        Map<Path, byte[]> contents = new TreeMap<>();
        try (Stream<Path> all = Files.walk(data)) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                if (!file.endsWith("identity") && !file.endsWith("first-limit")) {
                    contents.put(file, Files.readAllBytes(file));
                }
            }
        }
        return contents;
    }

    private static String checkpoint(Path data) throws IOException {
        try (Stream<Path> all = Files.list(data.resolve("checkpoints"))) {
            return all.map(each -> String.valueOf(each.getFileName()))
                    .filter(name -> name.matches("checkpoint-\\d+"))
                    .max(String::compareTo)
                    .orElse("");
        }
    }

    private static long binding(Path data) throws IOException {
        return ByteBuffer.wrap(Files.readAllBytes(data.resolve(SEGMENT))).getLong(16);
    }

    private static byte[] first(long binding, long index) {
        ByteBuffer note = ByteBuffer.allocate(40).put("LSJFIRST".getBytes(java.nio.charset.StandardCharsets.US_ASCII));
        return crc(note.putInt(1).putLong(binding).putLong(index).putLong(0), 0, 36, 36)
                .array();
    }

    private static ByteBuffer crc(ByteBuffer bytes, int from, int to, int at) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.slice(from, to - from));
        return bytes.putInt(at, (int) crc.getValue());
    }

    /** The checksum of the first batch, which is salted with the binding and the index of the segment. */
    private static ByteBuffer batch(ByteBuffer segment) {
        int payload = segment.getInt(BATCH + 16);
        int end = BATCH + 24 + (payload + 7) / 8 * 8;
        CRC32C crc = new CRC32C();
        crc.update(segment.slice(16, 16));
        crc.update(segment.slice(BATCH + 8, end - BATCH - 8));
        return segment.putInt(BATCH + 4, (int) crc.getValue());
    }

    private static ByteBuffer newerTrailer(ByteBuffer file) {
        int size = file.capacity();
        long body = file.getLong(size - 12);
        return crc(file.putInt(size - 24, 2), (int) body, size - 4, size - 4);
    }
}
