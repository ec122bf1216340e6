package io.lockservice.client.credentials;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RenewedFilesTest {
    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    @Test
    void theFormerValueStaysWhileTheFileCannotBeUsed() throws IOException {
        Path file = Files.writeString(directory.resolve("token"), "one");
        BearerToken token = BearerToken.in(file);
        RenewedFiles<?> read = token.files().get(0);
        Files.delete(file);
        read.refresh();
        assertEquals("Bearer one", token.next());
        Files.writeString(file, "");
        read.refresh();
        assertEquals("Bearer one", token.next());
        Files.writeString(file, "two");
        read.refresh();
        assertEquals("Bearer two", token.next());
    }

    @Test
    void aTokenMayHaveAByteOrderMark() throws IOException {
        Path file = Files.writeString(directory.resolve("token"), "\ufeffone\r\n");
        assertEquals("Bearer one", BearerToken.in(file).next());
    }
}
