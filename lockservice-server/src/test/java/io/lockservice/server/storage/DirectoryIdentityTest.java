package io.lockservice.server.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The identity file of format version 1. The expected checksum was computed by another program. */
final class DirectoryIdentityTest {
    @Test
    void isWrittenAndReadAsDocumented() {
        DirectoryIdentity identity = new DirectoryIdentity("demo", 2, 0x5f1d08c2a97be344L, 1_795_420_817, true, 0, 0);
        String text = """
                lockservice-data 1
                cell demo
                replica 2
                data-incarnation 5f1d08c2a97be344
                incarnation 1795420817
                journal yes
                crc32c bdac7ebe
                """;
        assertEquals(text, new String(identity.encode(), StandardCharsets.UTF_8));
        assertEquals(identity, DirectoryIdentity.decode(text.getBytes(StandardCharsets.UTF_8), "identity"));
    }

    @Test
    void aRestoreToNoSlotIsDamage() {
        String text = new String(new DirectoryIdentity("demo", 2, 5, 7, false, 0, 0).encode(), StandardCharsets.UTF_8);
        byte[] withoutSlot = IdentityFuzzTest.sealed(text.substring(0, text.indexOf("crc32c"))
                .replace("journal no", "journal restored-0-7000")
                .getBytes(StandardCharsets.UTF_8));
        assertThrows(DamagedIdentity.class, () -> DirectoryIdentity.decode(withoutSlot, "identity"));
    }

    /** A machine without a battery for its clock may have the same time at each boot. */
    @Test
    void newDirectoriesOfTheSameSecondGetDifferentIncarnations() {
        Set<Long> numbers = IntStream.range(0, 10)
                .mapToObj(each -> DirectoryIdentity.create("demo", 2).incarnation())
                .collect(Collectors.toSet());
        assertTrue(numbers.size() > 5, numbers::toString);
    }
}
