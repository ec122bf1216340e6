package io.lockservice.server.description;

import static io.lockservice.process.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.process.Programs;
import io.lockservice.server.contract.ContractTest;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Generates a Python client from the description that the cell serves, and leads with it. */
@Tag("programs")
@Timeout(300)
final class GeneratedClientTest extends ContractTest {
    private static final Path GENERATOR = Path.of("target", "openapi-generator-cli.jar");
    private static final String LOCK = "python/leader";

    @Test
    void leadsUntilTheLockIsReleasedByForce(@TempDir Path folder) throws Exception {
        assertTrue(Files.exists(GENERATOR), "add -Pprograms, so that the build fetches the generator");
        Programs.require("python3", "python3");
        generate(folder);
        Path program = folder.resolve("elect.py");
        try (InputStream file = GeneratedClientTest.class.getResourceAsStream("elect.py")) {
            Files.copy(file, program);
        }
        Path log = folder.resolve("log");

        Process python = Programs.start(
                List.of("python3", program.toString(), cell.urls().get(0)), log);
        until("the program leads", () -> !python.isAlive() || get(lock(LOCK)).status() == 200);
        String token = String.valueOf(get(lock(LOCK)).list("holders").get(0).getLong("token"));
        send("DELETE", lock(LOCK) + "?force=true", "");

        assertEquals(true, python.waitFor(30, TimeUnit.SECONDS), () -> "the program ends");
        assertEquals("leads with token " + token + "\nlost " + printed(LOCK) + ": released\n", Files.readString(log));
    }

    /** Of Python's library pydantic, Debian 12 has version 1 and newer systems have version 2. */
    private static void generate(Path folder) throws Exception {
        String libraries = "import dateutil, pydantic, urllib3; print(pydantic.VERSION)";
        Programs.Result version = Programs.run(List.of("python3", "-c", libraries));
        assertEquals(
                0, version.status(), version.output() + "install python3-dateutil, python3-pydantic, python3-urllib3");
        Path description = folder.resolve("openapi.yaml");
        Files.writeString(description, get("/openapi.yaml").text());
        List<String> command = List.of(
                Programs.ofJdk("java"),
                "-XX:TieredStopAtLevel=1",
                "-jar",
                GENERATOR.toString(),
                "generate",
                "--generator-name=" + (version.output().startsWith("1.") ? "python-pydantic-v1" : "python"),
                "--input-spec=" + description,
                "--output=" + folder,
                "--package-name=lockservice",
                "--additional-properties=generateSourceCodeOnly=true");
        Programs.Result generated = Programs.run(command);
        assertEquals(0, generated.status(), generated.output());
    }
}
