package io.lockservice.server.security;

import static io.lockservice.process.Capability.FILE_KEYS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.process.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AuditFilesTest {
    @Test
    @Needs(FILE_KEYS)
    void linesGoToTheNamedFileWhateverHappensToTheOpenOne(@TempDir Path data) throws IOException {
        Path directory = data.resolve("audit");
        Path newest = directory.resolve("audit.0.log");
        try (AuditFiles files = new AuditFiles(directory, "audit", 1_000, 2)) {
            files.append("first\n".getBytes(UTF_8));
            Files.delete(newest);
            files.append("after the deletion\n".getBytes(UTF_8));
            assertEquals("after the deletion\n", Files.readString(newest));

            Files.move(newest, data.resolve("rotated"));
            Files.createFile(newest);
            files.append("after the rotation\n".getBytes(UTF_8));
            assertEquals("after the rotation\n", Files.readString(newest));

            Files.move(directory, data.resolve("archive"));
            files.append("without the directory\n".getBytes(UTF_8));
            assertEquals("without the directory\n", Files.readString(newest));
        }
    }
}
