package io.lockservice.server;

import static io.lockservice.process.Capability.POSIX_MODES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.local.LocalCell;
import io.lockservice.process.Needs;
import io.lockservice.server.recovery.Quarantine;
import io.lockservice.server.storage.DataFile;
import io.lockservice.server.storage.files.Volume;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a replica leaves in its data directory is described and private. */
@Needs(POSIX_MODES)
@Tag("long")
final class WrittenFilesTest {
    @TempDir
    private Path directory;

    @Test
    void everyFileIsKnownAndPrivate() throws Exception {
        try (LocalCell cell = new LocalCell(directory, 1, "paxos: {leaseMs: 200}")) {
            cell.start(1);
            assertEquals(200, cell.send(1, "GET", "/v1/cell/checkpoint", "").statusCode());
            cell.stop(1);
            Quarantine.distrust(cell.data(1), "a test");
            cell.start(1);
            cell.stop(1);
            for (String name : Volume.names(cell.data(1))) {
                assertTrue(Stream.of(DataFile.values()).anyMatch(each -> each.hasName(name)), name);
            }
            try (Stream<Path> all = Files.walk(cell.data(1))) {
                for (Path each : all.toList()) {
                    assertEquals(Files.isDirectory(each) ? "rwx------" : "rw-------", mode(each), each.toString());
                }
            }
        }
    }

    /** An earlier release wrote with the umask, and Kubernetes has added the access of an {@code fsGroup}. */
    @Test
    void existingDataAreClosedToOthersButNotToTheirGroup() throws Exception {
        try (LocalCell cell = new LocalCell(directory, 1, "")) {
            cell.start(1);
            cell.stop(1);
            Path volume = cell.data(1);
            List<Path> own =
                    List.of(DataFile.JOURNAL.in(volume), DataFile.CHECKPOINTS.in(volume), DataFile.AUDIT.in(volume));
            Path foreign = Files.createDirectory(volume.resolve("notes"));
            for (Path each :
                    Stream.concat(own.stream(), Stream.of(volume, foreign)).toList()) {
                Files.setPosixFilePermissions(each, PosixFilePermissions.fromString("rwxrwxr-x"));
            }
            cell.start(1);
            for (Path each : own) {
                assertEquals("rwxrwx---", mode(each), each.toString());
            }
            assertEquals(List.of("rwxrwxr-x", "rwxrwxr-x"), List.of(mode(volume), mode(foreign)));
        }
    }

    private static String mode(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }
}
