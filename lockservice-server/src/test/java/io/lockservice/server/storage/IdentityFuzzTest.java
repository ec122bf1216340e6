package io.lockservice.server.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.server.fuzz.Fuzz;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/** Almost valid identity files with a sound checksum. */
class IdentityFuzzTest {
    private static final int INPUTS = 10_000;
    private static final String CHECKSUM = "crc32c ";

    @Test
    void identities() {
        DirectoryIdentity used = new DirectoryIdentity("demo", 2, 0x5f1d08c2a97be344L, 1_795_420_817, true, 0, 0);
        List<byte[]> examples = Stream.of(used, used.restoredAt(500, 7_000))
                .map(identity -> new String(identity.encode(), StandardCharsets.UTF_8))
                .map(text -> text.substring(0, text.indexOf(CHECKSUM)).getBytes(StandardCharsets.UTF_8))
                .toList();
        Fuzz.run(INPUTS, examples, DataDirectoryException.class, input -> {
            DirectoryIdentity identity = DirectoryIdentity.decode(sealed(input), "identity");
            assertEquals(identity, DirectoryIdentity.decode(identity.encode(), "identity"));
        });
    }

    /** The lines of {@code input} with their checksum. */
    static byte[] sealed(byte[] input) {
        String text = new String(input, StandardCharsets.UTF_8);
        CRC32C crc = new CRC32C();
        crc.update(text.getBytes(StandardCharsets.UTF_8));
        return (text + CHECKSUM + HexFormat.of().toHexDigits((int) crc.getValue()) + "\n")
                .getBytes(StandardCharsets.UTF_8);
    }
}
