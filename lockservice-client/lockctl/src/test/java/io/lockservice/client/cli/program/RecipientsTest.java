package io.lockservice.client.cli.program;

import static io.lockservice.process.Capability.LINUX;
import static io.lockservice.process.Capability.SHELL;
import static io.lockservice.process.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.process.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which of a script's processes get TERM, and when. */
@Needs({SHELL, LINUX})
class RecipientsTest {
    /** Notes each TERM, and runs until the test lets it end. */
    private static final String JOB = "trap 'echo TERM >> log' TERM; : > begun; until [ -e end ]; do sleep 0.05; done";

    private final Processes processes = new Processes();

    @TempDir
    Path directory;

    @AfterEach
    void killAll() {
        processes.search().forEach(ProcessHandle::destroyForcibly);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "sh job; echo next line >> log",
                "sh job | cat",
                "sh job & wait",
                "(sh job &); read never",
                "trap exit TERM; sh job; echo next line >> log",
                "trap 'kill $!' TERM; sh job & wait; wait",
                "trap 'kill $!' TERM; sh job & wait"
            })
    void aJobGetsOneTerm(String script) throws IOException {
        Recipients recipients = start(script);
        tellUntil(recipients, "log");
        assertLogAtEnd(recipients, "TERM");
    }

    @Test
    void aHelperRunsUntilItsParentHasCleanedUp() throws IOException {
        Recipients recipients = start("""
                trap ': > told; until [ -e end ]; do sleep 0.05; done; kill -0 $! && echo helper runs >> log' TERM
                (: > begun; exec sleep 600) & wait
                """);
        tellUntil(recipients, "told");
        assertLogAtEnd(recipients, "helper runs");
    }

    @Test
    void aJobThatATrapHasForgottenIsToldAtLast() throws IOException {
        Recipients recipients = start("trap ': > told' TERM; sh job & wait");
        tellUntil(recipients, "told");
        recipients.tellAll();
        assertLogAtEnd(recipients, "TERM");
    }

    private Recipients start(String script) throws IOException {
        Files.writeString(directory.resolve("job"), JOB);
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", script)
                .directory(directory.toFile())
                .redirectError(ProcessBuilder.Redirect.DISCARD);
        builder.environment().put(Processes.VARIABLE, processes.marks());
        ProcessHandle first = builder.start().toHandle();
        processes.add(first);
        until("the job has begun", () -> Files.exists(directory.resolve("begun")));
        return new Recipients(first, processes.search(), Signals.NONE);
    }

    private void tellUntil(Recipients recipients, String file) {
        until("there is the file " + file, () -> {
            recipients.tellNext(processes.running());
            return Files.exists(directory.resolve(file));
        });
        recipients.tellNext(processes.running());
    }

    private void assertLogAtEnd(Recipients recipients, String line) throws IOException {
        Files.createFile(directory.resolve("end"));
        until("all processes have ended", () -> {
            recipients.tellNext(processes.running());
            return processes.haveEnded();
        });
        assertEquals(List.of(line), Files.readAllLines(directory.resolve("log")));
    }
}
