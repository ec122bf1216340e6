package io.lockservice.client.credentials;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void aTokenMayHaveAByteOrderMark(String encoding) throws IOException {
        Path file = Files.writeString(directory.resolve("token"), "\ufeffone\r\n", Charset.forName(encoding));
        assertEquals("Bearer one", BearerToken.in(file).next());
    }
}
