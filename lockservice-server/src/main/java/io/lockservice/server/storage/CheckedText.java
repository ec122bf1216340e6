package io.lockservice.server.storage;

import io.lockservice.server.storage.files.Crc32c;
import io.lockservice.server.storage.files.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** A small text file that is always replaced as a whole. Its last line is the CRC-32C of all lines before it. */
final class CheckedText {
    /** The result of {@link #read} for a file that is damaged or cannot be read. Differs from every valid content. */
    static final String DAMAGED = "damaged";

    private static final String KEY = "crc32c ";

    private CheckedText() {}

    /** The lines in {@code file}, empty if the file does not exist, or {@link #DAMAGED}. */
    static String read(Path file) {
        String text;
        try {
            text = Files.readString(file, StandardCharsets.ISO_8859_1);
        } catch (NoSuchFileException none) {
            return "";
        } catch (IOException unreadable) {
            return DAMAGED;
        }
        int end = text.lastIndexOf(KEY);
        return end >= 0 && text.equals(sealed(text.substring(0, end))) ? text.substring(0, end) : DAMAGED;
    }

    /** Durably replaces {@code file}. {@code lines} must be ASCII, and each line must end with a line feed. */
    static void write(Path file, String lines) throws IOException {
        DurableFiles.replace(file, sealed(lines).getBytes(StandardCharsets.US_ASCII));
    }

    private static String sealed(String lines) {
        int crc = Crc32c.of(ByteBuffer.wrap(lines.getBytes(StandardCharsets.ISO_8859_1)));
        return lines + KEY + "%08x\n".formatted(crc);
    }
}
