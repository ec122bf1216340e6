package io.lockservice.server.description;

import static io.lockservice.process.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.process.Programs;
import io.lockservice.server.contract.ContractTest;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Generates clients from the description that the cell serves, and holds locks with them. */
@Tag("programs")
@Timeout(300)
final class GeneratedClientTest extends ContractTest {
    private static final Path GENERATOR = Path.of("target", "openapi-generator-cli.jar");
    private static final String LOCK = "python/leader";

    @Test
    void pythonLeadsUntilTheLockIsReleasedByForce(@TempDir Path folder) throws Exception {
        Programs.require("python3", "python3");
        generate(pythonGenerator(), "generateSourceCodeOnly=true", folder);
        Path program = copy("elect.py", folder);
        Path log = folder.resolve("log");

        Process python = Programs.start(
                List.of("python3", program.toString(), cell.urls().get(0)), log);
        until("the program leads", () -> !python.isAlive() || get(lock(LOCK)).status() == 200);
        String token = String.valueOf(get(lock(LOCK)).list("holders").get(0).getLong("token"));
        send("DELETE", lock(LOCK) + "?force=true", "");

        assertEquals(true, python.waitFor(30, TimeUnit.SECONDS), () -> "the program ends");
        assertEquals("leads with token " + token + "\nlost " + printed(LOCK) + ": released\n", Files.readString(log));
    }

    /** By default the client refuses fields that it does not know. The manual turns that off, because a later cell may add some. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void goHoldsALock(boolean isStrict, @TempDir Path folder) throws Exception {
        Programs.require("go", "golang-go");
        String properties = "withGoMod=false,disallowAdditionalPropertiesIfNotPresent=" + isStrict;
        generate("go", properties, folder.resolve("lockservice"));
        Files.writeString(folder.resolve("go.mod"), "module example\n\ngo 1.19\n");
        copy("hold.go", folder);
        Path log = folder.resolve("log");
        ProcessBuilder go = new ProcessBuilder(
                        "go", "run", "hold.go", cell.urls().get(0), "/ls/local/go-" + isStrict)
                .directory(folder.toFile());
        // The client must need no library.
        go.environment().put("GOPROXY", "off");
        go.environment()
                .put("GOCACHE", Path.of("target", "go-cache").toAbsolutePath().toString());

        Process program = Programs.start(go, log);
        try {
            int status = program.waitFor();
            assertEquals("""
                    another session: lock-held
                    after a keep-alive, the sequencer is valid: true
                    released: true
                    another session: granted
                    released by force: 1
                    a node: true, its children: true, its descendants: true
                    its ACLs: true, the rights to it: true
                    """, Files.readString(log));
            assertEquals(0, status);
        } finally {
            Programs.kill(program);
        }
    }

    private static Path copy(String resource, Path folder) throws IOException {
        Path copy = folder.resolve(resource);
        try (InputStream file = GeneratedClientTest.class.getResourceAsStream(resource)) {
            Files.copy(file, copy);
        }
        return copy;
    }

    /** Of Python's library pydantic, Debian 12 has version 1 and newer systems have version 2. */
    private static String pythonGenerator() throws Exception {
        String libraries = "import dateutil, pydantic, urllib3; print(pydantic.VERSION)";
        Programs.Result version = Programs.run(List.of("python3", "-c", libraries));
        assertEquals(
                0, version.status(), version.output() + "install python3-dateutil, python3-pydantic, python3-urllib3");
        return version.output().startsWith("1.") ? "python-pydantic-v1" : "python";
    }

    private static void generate(String generator, String properties, Path folder) throws Exception {
        assertTrue(Files.exists(GENERATOR), "add -Pprograms, so that the build fetches the generator");
        Path description = Files.createDirectories(folder).resolve("openapi.yaml");
        Files.writeString(description, get("/openapi.yaml").text());
        List<String> command = List.of(
                Programs.ofJdk("java"),
                "-XX:TieredStopAtLevel=1",
                "-jar",
                GENERATOR.toString(),
                "generate",
                "--generator-name=" + generator,
                "--input-spec=" + description,
                "--output=" + folder,
                "--package-name=lockservice",
                "--additional-properties=" + properties);
        Programs.Result generated = Programs.run(command);
        assertEquals(0, generated.status(), generated.output());
    }
}
