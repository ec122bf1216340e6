package io.lockservice.client.fencing;

import static io.lockservice.process.Capability.SYMBOLIC_LINKS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.process.Needs;
import io.lockservice.process.RunningProgram;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileTokenStoreTest {
    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    private Path file() {
        return directory.resolve("tokens");
    }

    @Test
    void keepsTheLargestOfEachResource() throws IOException {
        try (FileTokenStore store = FileTokenStore.open(file())) {
            assertEquals(Map.of(), store.load());
            store.save("/ls/local/a b\n\u00e9", 7);
            store.save("/ls/local/x", 8);
            store.save("/ls/local/x", 12);
        }
        try (FileTokenStore store = FileTokenStore.open(file())) {
            assertEquals(Map.of("/ls/local/a b\n\u00e9", 7L, "/ls/local/x", 12L), store.load());
        }
        String text = Files.readString(file());
        assertEquals(
                "lockservice tokens 1\n7 /ls/local/a%20b%0A%C3%A9\n12 /ls/local/x\n",
                text.substring(0, text.indexOf("crc32c ")));
    }

    @Test
    void aCrashBeforeTheRenameLeavesTheOldFile() throws IOException {
        try (FileTokenStore store = FileTokenStore.open(file())) {
            store.save("x", 7);
        }
        Files.writeString(directory.resolve("tokens.new"), "lockservice tok");
        try (FileTokenStore store = FileTokenStore.open(file())) {
            assertEquals(Map.of("x", 7L), store.load());
            store.save("x", 8);
            assertEquals(Map.of("x", 8L), store.load());
        }
    }

    @Test
    void aStoreCanHaveOneGuardOnly() throws IOException {
        try (FileTokenStore store = FileTokenStore.open(file())) {
            TokenGuard guard = TokenGuard.keptIn(store);
            assertThrows(IOException.class, () -> TokenGuard.keptIn(store));
            guard.admit("x", 7);
        }
        try (FileTokenStore store = FileTokenStore.open(file())) {
            assertThrows(
                    StaleTokenException.class, () -> TokenGuard.keptIn(store).admit("x", 6));
        }
    }

    /** The task of an interrupted thread may be to write this very result. */
    @Test
    void anInterruptDoesNotKeepATokenFromBeingSaved() throws IOException {
        for (long token = 1; token <= 2; token++) {
            Thread.currentThread().interrupt();
            try (FileTokenStore store = FileTokenStore.open(file())) {
                store.save("x", token);
                assertEquals(Map.of("x", token), store.load());
            }
            assertTrue(Thread.interrupted(), "it is for the caller");
        }
    }

    @Test
    void everyDamagedByteIsNoticed() throws IOException {
        try (FileTokenStore store = FileTokenStore.open(file())) {
            store.save("/ls/local/x", 17);
        }
        byte[] whole = Files.readAllBytes(file());
        for (int i = 0; i < whole.length; i++) {
            byte[] damaged = whole.clone();
            damaged[i] ^= 1;
            Files.write(file(), damaged);
            assertThrows(IOException.class, () -> FileTokenStore.open(file()), "byte " + i);
        }
        Files.write(file(), new byte[0]);
        assertThrows(IOException.class, () -> FileTokenStore.open(file()));
        Files.write(file(), whole);
        FileTokenStore.open(file()).close();
    }

    @Test
    void aStoreCannotBeOpenedTwice() throws IOException {
        FileTokenStore store = FileTokenStore.open(file());
        assertThrows(IOException.class, () -> FileTokenStore.open(file()));
        store.close();
        assertThrows(IOException.class, () -> store.save("x", 1));
        FileTokenStore.open(file()).close();
    }

    /** The operating system frees the lock of a file as soon as the process closes it anywhere. */
    @Test
    @Needs(SYMBOLIC_LINKS)
    void aRefusedSecondStoreKeepsTheFileLocked() throws Exception {
        Path link = Files.createSymbolicLink(directory.resolve("link"), file());
        try (FileTokenStore store = FileTokenStore.open(file())) {
            store.save("x", 7);
            assertThrows(IOException.class, () -> FileTokenStore.open(file()));
            assertThrows(IOException.class, () -> FileTokenStore.open(link));
            assertThrows(InvocationTargetException.class, this::openInAnotherClassLoader);
            assertEquals("refused", openInAnotherProcess());
        }
        assertEquals("opened", openInAnotherProcess());
    }

    private void openInAnotherClassLoader() throws Exception {
        List<URL> urls = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            urls.add(Path.of(entry).toUri().toURL());
        }
        try (URLClassLoader loader =
                new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            loader.loadClass(FileTokenStore.class.getName())
                    .getMethod("open", Path.class)
                    .invoke(null, file());
        }
    }

    private String openInAnotherProcess() throws Exception {
        try (RunningProgram process = RunningProgram.start(Opener.class, List.of(file().toString()))) {
            return process.awaitLine("").text();
        }
    }

    /** Tries to open a store in a process of its own, and prints the outcome. */
    static final class Opener {
        private Opener() {}

        public static void main(String[] arguments) {
            try (FileTokenStore store = FileTokenStore.open(Path.of(arguments[0]))) {
                System.out.print(store.load().isEmpty() ? "empty" : "opened");
            } catch (IOException e) {
                System.out.print("refused");
            }
        }
    }

    @Test
    void saveFailsIfTheTokenCannotBeWritten() throws IOException {
        try (FileTokenStore store = FileTokenStore.open(file())) {
            store.save("x", 7);
            Files.createDirectory(directory.resolve("tokens.new"));
            assertThrows(IOException.class, () -> store.save("x", 8));
            assertEquals(Map.of("x", 7L), store.load());
            Files.delete(directory.resolve("tokens.new"));
            store.save("x", 8);
        }
    }
}
