package io.lockservice.server.storage.files;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DirectoryFilesTest {
    @Test
    void doesNotOpenADirectoryOnWindows(@TempDir Path directory) {
        Path missing = directory.resolve("missing");
        assertDoesNotThrow(() -> DirectoryFiles.force(missing, "Windows 11"));
        assertThrows(NoSuchFileException.class, () -> DirectoryFiles.force(missing, "Linux"));
    }
}
