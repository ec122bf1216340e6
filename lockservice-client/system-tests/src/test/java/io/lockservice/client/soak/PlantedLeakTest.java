package io.lockservice.client.soak;

import static io.lockservice.process.Capability.LINUX;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.process.Needs;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Timer;
import java.util.TimerTask;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Shows that a soak run can fail: an agent in the replicas' processes leaks. */
@Tag("slow")
@Needs(LINUX)
class PlantedLeakTest {
    /** Leaks heap, direct memory, a thread and a descriptor, again and again. */
    public static final class Agent {
        /** The leak follows the file of samples and not the clock, so it is the same on a slow machine. */
        private static final int FILE_BYTES_PER_STEP = 60;

        private static final int STEP_BYTES = 160 << 10;
        private static final List<Object> LEAKED = new ArrayList<>();

        private Agent() {}

        public static void premain(String samples) {
            new Timer(true)
                    .scheduleAtFixedRate(
                            new TimerTask() {
                                @Override
                                public void run() {
                                    while (LEAKED.size() < new File(samples).length() / FILE_BYTES_PER_STEP) {
                                        leak(Path.of(samples));
                                    }
                                }
                            },
                            0,
                            100);
        }

        private static void leak(Path file) {
            try {
                LEAKED.add(List.of(
                        ByteBuffer.allocate(STEP_BYTES),
                        ByteBuffer.allocateDirect(STEP_BYTES),
                        new Timer(true),
                        Files.newInputStream(file)));
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }
    }

    @Test
    void aShortRunFailsAndNamesWhatLeaks(@TempDir Path directory) throws Exception {
        // The jar needs only a manifest, because the replicas have the class path of the tests.
        Path jar = directory.resolve("agent.jar");
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
        manifest.getMainAttributes().putValue("Premain-Class", Agent.class.getName());
        new JarOutputStream(Files.newOutputStream(jar), manifest).close();

        try (SoakCell cell =
                new SoakCell(directory, List.of("-javaagent:" + jar + "=" + directory.resolve("samples.csv")))) {
            cell.processes.startAll();
            cell.awaitReady();
            Soak soak = new Soak(Duration.ofSeconds(48), Duration.ofSeconds(5));

            String failure =
                    assertThrows(AssertionError.class, () -> soak.run(cell)).toString();

            for (Resource each : List.of(Resource.HEAP, Resource.DIRECT, Resource.THREADS, Resource.DESCRIPTORS)) {
                assertTrue(failure.contains(each.label + " of replica 1"), failure);
            }
            assertFalse(failure.contains(" of python"), failure);
        }
    }
}
