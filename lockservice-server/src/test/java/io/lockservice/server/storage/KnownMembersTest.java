package io.lockservice.server.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.lockservice.cell.StateMachine;
import io.lockservice.checkpoint.Checkpoint;
import io.lockservice.log.Configuration;
import io.lockservice.log.Member;
import io.lockservice.server.recovery.DirectoryOpener;
import io.lockservice.server.recovery.Quarantine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KnownMembersTest {
    private static final Configuration ONE = new Configuration(List.of(new Member(1, 77, true, "here", 7401, 7301)));
    private static final Configuration TWO = ONE.with(new Member(2, 88, false, "there", 7402, 7302));

    @TempDir
    Path path;

    private DataDirectory open() {
        return DirectoryOpener.open(path, "demo", 1);
    }

    @Test
    void areKnownIfOtherFilesAreDamagedOrSetAside() throws IOException {
        try (DataDirectory directory = open()) {
            assertNull(KnownMembers.read(path));
            directory.remember(TWO.unfounded());
            assertNull(KnownMembers.read(path), "the cell is not founded yet");
            directory.remember(ONE);
            directory.remember(TWO);
        }
        Files.writeString(path.resolve("identity"), "damaged");
        assertEquals(TWO, KnownMembers.read(path));
        Quarantine.distrust(path, "no identity");
        try (DataDirectory directory = open()) {
            assertEquals(TWO, directory.members());
        }
    }

    /** The directory of an earlier version has no such file either. */
    @Test
    void areReadFromTheNewestValidCheckpointIfTheFileIsDamaged() throws IOException {
        try (DataDirectory directory = open()) {
            directory.remember(TWO);
            StateMachine state = new StateMachine("demo", 1_000);
            directory.openCheckpoints(1_000).take(new Checkpoint(4, ONE, state.snapshot()));
            Files.writeString(path.resolve("checkpoints/checkpoint-0000000000000000009"), "damaged");
        }
        Files.writeString(path.resolve("members"), "damaged");
        assertEquals(ONE, KnownMembers.read(path));
        Quarantine.distrust(path, "it lied");
        open().close();
        assertEquals(ONE, KnownMembers.read(path));
    }
}
