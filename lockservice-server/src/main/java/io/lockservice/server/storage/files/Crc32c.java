package io.lockservice.server.storage.files;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** The checksum of stored bytes. */
public final class Crc32c {
    private Crc32c() {}

    /** Reads the remaining {@code bytes}, and so moves their position. */
    public static int of(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }
}
