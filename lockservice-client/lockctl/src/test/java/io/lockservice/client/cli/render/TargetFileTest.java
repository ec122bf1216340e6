package io.lockservice.client.cli.render;

import static io.lockservice.process.Capability.POSIX_MODES;
import static io.lockservice.process.Capability.SYMBOLIC_LINKS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.client.cli.shell.CommandFailure;
import io.lockservice.process.Needs;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TargetFileTest {
    private static final byte[] NEW = "new".getBytes(UTF_8);

    @Test
    @Needs(POSIX_MODES)
    void aReaderKeepsTheOldFileAndTheNewOneKeepsModeAndOwner(@TempDir Path directory) throws IOException {
        Path path = Files.writeString(directory.resolve("file"), "old");
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("r--r-----"));
        if (Files.getAttribute(path, "unix:uid").equals(0)) {
            Files.setAttribute(path, "unix:uid", 4_711);
            Files.setAttribute(path, "unix:gid", 4_712);
        }
        Object before = Files.readAttributes(path, "unix:uid,gid,mode");
        TargetFile file = new TargetFile(path);
        assertFalse(file.has(NEW));
        try (InputStream reader = Files.newInputStream(path)) {
            file.replace(NEW);
            assertEquals("old", new String(reader.readAllBytes(), UTF_8));
        }
        assertTrue(file.has(NEW));
        assertEquals(before, Files.readAttributes(path, "unix:uid,gid,mode"));
        try (Stream<Path> left = Files.list(directory)) {
            assertEquals(List.of(path), left.toList());
        }
    }

    @Test
    @Needs({SYMBOLIC_LINKS, POSIX_MODES})
    void aLinkStaysAlsoIfItsFileIsNew(@TempDir Path directory) throws IOException {
        Path real = Files.createDirectory(directory.resolve("available")).resolve("file");
        Path link = Files.createSymbolicLink(directory.resolve("enabled"), directory.relativize(real));
        new TargetFile(link).replace(new byte[0]);
        new TargetFile(link).replace(NEW);
        assertTrue(Files.isSymbolicLink(link));
        assertEquals("new", Files.readString(real));
        assertEquals(
                Files.getPosixFilePermissions(Files.createFile(directory.resolve("usual"))),
                Files.getPosixFilePermissions(real));
    }

    @Test
    @Needs(SYMBOLIC_LINKS)
    void whatIsNoFileIsRefused(@TempDir Path directory) throws IOException {
        assertThrows(CommandFailure.class, () -> new TargetFile(directory));
        assertThrows(CommandFailure.class, () -> new TargetFile(directory.resolve("missing/file")));
        Path loop = Files.createSymbolicLink(directory.resolve("loop"), Path.of("loop"));
        assertThrows(IOException.class, () -> new TargetFile(loop).replace(NEW));
    }
}
