package io.lockservice.client.cli.program;

import static io.lockservice.process.Capability.SHELL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.client.virtual.VirtualTime;
import io.lockservice.process.Needs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
@Needs(SHELL)
class GuardedProgramTest {
    /** The clock stands still, and the lease runs down only to each margin. So nothing else can cause a signal. */
    @Test
    void aProgramThatIgnoresTermIsKilledWhileSomeOfTheLeaseIsLeft(@TempDir Path directory) throws Exception {
        Path begun = directory.resolve("begun");
        Path told = directory.resolve("told");
        Margins margins = Margins.of(6_000);
        GuardedProgram.Guard lease = new GuardedProgram.Guard() {
            @Override
            public long remainingMs() {
                return Files.exists(told) ? margins.killMs() : Files.exists(begun) ? margins.termMs() : 6_000;
            }

            @Override
            public long exclusiveMs() {
                return remainingMs();
            }

            @Override
            public boolean isHeld() {
                return true;
            }
        };
        String script = "trap ': > \"$1\"' TERM; : > \"$0\"; while :; do sleep 0.1; done 2> /dev/null";
        GuardedProgram program = GuardedProgram.start(
                List.of("sh", "-c", script, begun.toString(), told.toString()),
                Map.of(),
                lease,
                new VirtualTime().machine(),
                margins,
                new CompletableFuture<>());
        assertFalse(program.await());
        assertTrue(Files.exists(told));
        assertEquals(137, program.status());
        assertTrue(margins.killMs() > 0);
    }
}
