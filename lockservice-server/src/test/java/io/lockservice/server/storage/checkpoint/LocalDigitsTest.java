package io.lockservice.server.storage.checkpoint;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.lockservice.cell.StateMachine;
import io.lockservice.checkpoint.Checkpoint;
import io.lockservice.log.CheckpointName;
import io.lockservice.process.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checkpoints in a JVM whose locale has Arabic digits. The test needs {@code env} and the system's locale C.UTF-8. */
@Tag("slow")
class LocalDigitsTest {
    @Test
    void namesHaveAsciiDigitsAndThoseOfEarlierReleasesAreFound(@TempDir Path directory) throws Exception {
        List<String> command = new ArrayList<>(List.of("env", "LC_ALL=C.UTF-8"));
        command.addAll(Programs.java(
                LocalDigitsTest.class,
                System.getProperty("java.class.path"),
                List.of("-Duser.language=ar", "-Duser.country=EG")));
        command.add(directory.toString());
        Programs.Result result = Programs.run(command);
        assertEquals(0, result.status(), result.output());
    }

    public static void main(String[] arguments) throws IOException {
        Path directory = Path.of(arguments[0]);
        StateMachine state = new StateMachine(CheckpointFixture.CELL, 1 << 20);
        CheckpointName name = open(directory).take(new Checkpoint(19, CheckpointFixture.ALONE, state.snapshot()));
        Path file = directory.resolve("checkpoint-0000000000000000019");
        assertEquals(List.of(file), CheckpointStore.filesIn(directory));

        Path ofEarlierRelease = directory.resolve("checkpoint-%019d".formatted(name.slot()));
        assertNotEquals(file, ofEarlierRelease);
        Files.move(file, ofEarlierRelease);
        assertEquals(List.of(name), open(directory).recover().kept());
        assertEquals(List.of(file), CheckpointStore.filesIn(directory));
    }

    private static CheckpointStore open(Path directory) throws IOException {
        return CheckpointStore.open(directory, CheckpointFixture.CELL, 1 << 20);
    }
}
