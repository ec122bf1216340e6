package io.lockservice.client.languages;

import static io.lockservice.process.Capability.LINUX;
import static io.lockservice.process.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.process.Needs;
import io.lockservice.process.Programs;
import io.lockservice.process.RunningProgram;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Replaces three candidates one by one. They run the manual's programs as printed, which count while they lead and save the count at TERM. */
@Tag("long")
@Needs(LINUX)
class RollingDeploymentsTest {
    /** These words mark the program on its page, and begin its output. */
    static final String LEADS = "leads from";

    private static final String ELECTION = "/ls/local/app/leader";
    private static final String POSITION = "/ls/local/app/position";
    private static final int CANDIDATES = 3;

    private static OperatedCell cell;

    /** The programs in the order of the queue. */
    private final List<RunningProgram> running = new ArrayList<>();

    private final List<Long> handOversMs = new ArrayList<>();

    @TempDir
    Path directory;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cell = new OperatedCell(directory);
    }

    @AfterAll
    static void stop() {
        cell.close();
    }

    @AfterEach
    void endPrograms() throws IOException {
        running.forEach(RunningProgram::close);
        cell.end(cell.sessions());
        cell.delete(POSITION);
    }

    @ParameterizedTest
    @EnumSource
    void oneDeployment(Language language) throws Exception {
        deploy(language, 1);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("clients")
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void twentyDeployments(Language language) throws Exception {
        deploy(language, 20);
    }

    private void deploy(Language language, int deployments) throws Exception {
        ProcessBuilder program = Language.program(install(language), Map.of("LOCKSERVICE_CELL", cell.url()));
        while (running.size() < CANDIDATES) {
            add(program);
        }
        assertEquals(LEADS + " 0", running.get(0).awaitLine(LEADS).text());
        for (int i = 0; i < deployments; i++) {
            // Every second deployment stops only leaders. The others stop both waiters first.
            List<RunningProgram> old = new ArrayList<>(running);
            if (i % 2 == 0) {
                Collections.reverse(old);
            }
            for (RunningProgram each : old) {
                remove(each);
                add(program);
            }
        }
        Collections.sort(handOversMs);
        System.out.printf(
                "%s: %d hand-overs, from TERM to the next leader: median %d ms, longest %d ms%n",
                language, handOversMs.size(), handOversMs.get(handOversMs.size() / 2), Collections.max(handOversMs));
    }

    private void add(ProcessBuilder program) throws IOException {
        RunningProgram added = new RunningProgram(program);
        running.add(added);
        until("the new candidate queues", () -> {
            assertTrue(added.process().isAlive(), () -> added.rest().toString());
            return cell.queue(ELECTION).size() == running.size();
        });
    }

    private void remove(RunningProgram old) throws Exception {
        long writes = writesOfPosition();
        String session = cell.queue(ELECTION).get(running.indexOf(old));
        long[] endOfLease = {cell.endOfLease(session).orElseThrow()};
        long stopped = System.nanoTime();
        // Process.destroy would also close the program's output.
        old.process().toHandle().destroy();
        until("its session ends", () -> {
            Optional<Long> end = cell.endOfLease(session);
            end.ifPresent(nanos -> endOfLease[0] = nanos);
            return end.isEmpty();
        });
        assertTrue(System.nanoTime() - endOfLease[0] < 0, () -> "the session has expired: " + old.rest());
        if (old.equals(running.get(0))) {
            String saved = old.await("^saved (\\d+)");
            RunningProgram.Line next = running.get(1).awaitLine(LEADS);
            assertEquals(LEADS + " " + saved, next.text());
            // The count alone does not show the write of a leader that had no time to count.
            assertTrue(writesOfPosition() > writes);
            handOversMs.add(Duration.ofNanos(next.atNanos() - stopped).toMillis());
        }
        until("the old program ends", () -> !old.process().isAlive());
        running.remove(old);
    }

    private static long writesOfPosition() throws IOException {
        return cell.get("/v1/nodes" + POSITION).path("contentGeneration").asLong();
    }

    private static String printed(Language language) throws IOException {
        Path page = Path.of("../docs/using/" + language.sources().getFileName() + ".md");
        return Pattern.compile("(?ms)^```\\w*\n(.*?)^```$")
                .matcher(Files.readString(page))
                .results()
                .map(block -> block.group(1))
                .filter(code -> code.contains(LEADS) && code.contains("asyncio") == (language == Language.ASYNCIO))
                .findFirst()
                .orElseThrow(() -> new AssertionError(page + " has no program that prints '" + LEADS + "'"));
    }

    /** Saves and builds the printed program, and returns its command. */
    private List<String> install(Language language) throws Exception {
        String code = printed(language);
        Map<String, String> client = Map.of("CLIENT", language.sources().toString());
        return switch (language) {
            case PYTHON, ASYNCIO ->
                List.of("env", "PYTHONPATH=" + language.sources(), "python3", save("main.py", code));
            case GO -> {
                save("main.go", code);
                Language.shell(directory, client, """
                        go mod init example.invalid/app
                        go mod edit -require lockservice.invalid/lockservice@v0.0.0 -replace "lockservice.invalid/lockservice=$CLIENT"
                        go build -buildvcs=false""");
                yield List.of(directory.resolve("app").toString());
            }
            case NODE -> {
                Language.shell(
                        directory,
                        client,
                        "mkdir -p node_modules/lockservice; cp -r \"$CLIENT\"/{lib,package.json} node_modules/lockservice");
                yield List.of("env", "node", save("main.mjs", code));
            }
            case JAVA -> {
                String classPath = directory + File.pathSeparator + System.getProperty("java.class.path");
                Programs.Result built = Programs.run(
                        List.of(Programs.ofJdk("javac"), "-proc:none", "-cp", classPath, save("Counter.java", code)));
                assertEquals(0, built.status(), built.output());
                yield List.of(
                        Programs.ofJdk("java"),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-cp",
                        classPath,
                        "Counter");
            }
            case LOCKCTL -> {
                String lockctl =
                        save("lockctl", "#!/bin/sh\nexec '" + String.join("' '", Language.lockctl()) + "' \"$@\"\n");
                assertTrue(new File(lockctl).setExecutable(true));
                yield List.of("sh", "-c", "PATH=$0:$PATH; exec " + code, directory.toString());
            }
        };
    }

    private String save(String file, String code) throws IOException {
        return Files.writeString(directory.resolve(file), code).toString();
    }
}
