package io.lockservice.client.certs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.client.internal.FileReplacement;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A ZIP archive stands in for a disk of Windows: neither has POSIX modes. */
class WithoutPosixModesTest {
    @Test
    void aKeyIsWrittenWithoutAMode(@TempDir Path directory) throws Exception {
        try (FileSystem disk = FileSystems.newFileSystem(directory.resolve("disk.zip"), Map.of("create", true))) {
            assertFalse(disk.supportedFileAttributeViews().contains("posix"));
            Path key = disk.getPath("/client.key");
            // An archive tolerates a mode, but Windows refuses it.
            assertEquals(0, FileReplacement.initialMode(key, Set.of()).length);
            new PemFile(key)
                    .write(KeyPairGenerator.getInstance("EC").generateKeyPair().getPrivate());
            assertTrue(Files.readString(key).contains("PRIVATE KEY"));
        }
    }
}
