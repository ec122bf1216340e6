package io.lockservice.client.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.process.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Installs a copy of the smallest module into a private repository. All modules share the settings that this test depends on. */
@Tag("long")
@Timeout(600)
class InstalledArtifactsIT {
    private static final Path ROOT = Path.of("../..");
    private static final String MODULE = "lockservice-client/api";

    @Test
    void aLaterBuildCannotChangeAnInstalledArtifact(@TempDir Path checkout, @TempDir Path repository) throws Exception {
        for (String part : List.of(".mvn", "pom.xml", MODULE + "/pom.xml", MODULE + "/src/main")) {
            for (Path file : filesIn(ROOT.resolve(part))) {
                Path copy = checkout.resolve(ROOT.relativize(file));
                Files.createDirectories(copy.getParent());
                Files.copy(file, copy);
            }
        }
        install(checkout.resolve(MODULE), repository);

        // The jar plugin and the flatten plugin overwrite their files in place, as this does.
        for (Path built : filesIn(checkout.resolve(MODULE + "/target"))) {
            Files.write(built, new byte[0]);
        }

        assertThat(filesIn(repository.resolve("io/lockservice")))
                .anyMatch(file -> file.toString().endsWith(".pom"))
                .anyMatch(file -> file.toString().endsWith("-sources.jar"))
                .allSatisfy(file -> assertThat(file).isNotEmptyFile());
    }

    private static void install(Path module, Path repository) throws IOException, InterruptedException {
        Path log = module.resolve("maven.log");
        Process maven = new ProcessBuilder(
                        Programs.require("mvn", "maven").toString(),
                        "-B",
                        "-ntp",
                        "-Dmaven.test.skip=true",
                        "-Dmaven.repo.local=" + repository,
                        "-Dmaven.repo.local.tail=" + System.getProperty("localRepository"),
                        "install")
                .directory(module.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertEquals(0, maven.waitFor(), Files.readString(log));
        } finally {
            Programs.kill(maven);
        }
    }

    private static List<Path> filesIn(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(Files::isRegularFile).toList();
        }
    }
}
