package io.lockservice.server.storage.files;

import static io.lockservice.process.Capability.SYMBOLIC_LINKS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.process.Needs;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DurableFilesTest {
    @TempDir
    private Path path;

    /** Also those that exist: an earlier process may have crashed before it synced them. */
    @Test
    void syncsAllParentDirectories() throws IOException {
        Path deep = path.resolve("a/b/c").toAbsolutePath();
        List<Path> above = new ArrayList<>();
        for (Path each = deep.getParent(); each != null; each = each.getParent()) {
            above.add(each);
        }
        for (String state : List.of("missing", "there")) {
            List<Path> forced = new ArrayList<>();
            DurableFiles.makeDirectory(deep, forced::add);
            assertEquals(above, forced, state);
            assertTrue(Files.isDirectory(deep));
        }
    }

    @Test
    void skipsParentDirectoriesThatItMayNotRead() throws IOException {
        List<Path> forced = new ArrayList<>();
        DurableFiles.makeDirectory(path.resolve("a/b"), directory -> {
            if (directory.equals(path.toAbsolutePath())) {
                throw new AccessDeniedException(directory.toString());
            }
            forced.add(directory);
        });
        assertEquals(List.of(path.resolve("a").toAbsolutePath()), forced);
        IOException failure = new IOException("planted");
        DurableFiles.Forcing failing = directory -> {
            throw failure;
        };
        assertSame(failure, assertThrows(IOException.class, () -> DurableFiles.makeDirectory(path, failing)));
    }

    @Test
    @Needs(SYMBOLIC_LINKS)
    void deletesALinkButNotWhatItLeadsTo() throws IOException {
        Path kept = Files.createFile(
                Files.createDirectory(path.resolve("elsewhere")).resolve("kept"));
        Files.createSymbolicLink(Files.createDirectory(path.resolve("top")).resolve("link"), path.resolve("elsewhere"));
        DurableFiles.deleteAll(path.resolve("top"));
        assertTrue(Files.notExists(path.resolve("top")) && Files.exists(kept));
    }
}
