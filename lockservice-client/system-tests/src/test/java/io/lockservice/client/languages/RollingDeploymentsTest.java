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
import java.net.URI;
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
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Replaces programs with TERM while they work: three of the manual's candidates as printed, and servers with a lock for each request.
 *
 * <p>A server prints "listens on port PORT", and "pays PATH" at the start of each block. The manual's server ends its requests before it
 * closes its client. The others close first, so that requests are inside their blocks then. They register as "payments", and each of their
 * blocks takes a second lock. If its path begins with "/slow", it first waits for the file that the server's argument names.
 */
@Tag("long")
@Needs(LINUX)
class RollingDeploymentsTest {
    /** These words mark the program on its page, and begin its output. */
    static final String LEADS = "leads from";

    /** The same for the service with a check. */
    static final String SERVES = "serves on port";

    private static final String ELECTION = "/ls/local/app/leader";
    private static final String POSITION = "/ls/local/app/position";
    private static final int CANDIDATES = 3;
    private static final String STEP = "^sends record (\\d+)";
    private static final String LISTENS = "listens on port";
    private static final int SLOW_REQUESTS = 2;

    private static OperatedCell cell;

    /** The programs in the order of the queue. */
    private final List<RunningProgram> running = new ArrayList<>();

    private final List<Long> handOversMs = new ArrayList<>();

    /** How many steps the former leaders have done. */
    private long steps;

    @TempDir
    Path directory;

    enum Server {
        MANUAL,
        JAVA,
        PYTHON,
        GO,
        NODE
    }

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

    @ParameterizedTest
    @EnumSource
    void oneDeploymentOfAServer(Server server) throws Exception {
        deploy(server, 1);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("clients")
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void twentyDeploymentsOfAServer(Server server) throws Exception {
        deploy(server, 20);
    }

    @ParameterizedTest
    @EnumSource(names = {"PYTHON", "GO", "NODE"})
    void thePrintedServicePassesItsCheckAndDrainsBeforeItStops(Language language) throws Exception {
        List<String> command = install(language, printed(language, SERVES));
        RunningProgram service = new RunningProgram(Language.program(command, Map.of("LOCKSERVICE_CELL", cell.url())));
        running.add(service);
        String port = service.await(SERVES + " (\\d+)");
        String instance = "/v1/services/shop/shop-" + port;
        until(
                "it is up",
                () -> cell.get(instance).at("/instance/status").asText().equals("up"));
        assertEquals("/health", cell.get(instance).at("/instance/check/http").asText());

        service.process().toHandle().destroy();
        until(
                "it drains",
                () -> cell.get(instance).at("/instance/status").asText().equals("draining"));
        URI.create("http://127.0.0.1:" + port + "/health").toURL().openStream().close();
        assertEquals(0, service.exitStatus(), () -> service.rest().toString());
        assertEquals(List.of(), cell.sessions());
    }

    private void deploy(Server server, int deployments) throws Exception {
        Path gate = directory.resolve("gate");
        List<String> command = new ArrayList<>(install(server));
        if (server != Server.MANUAL) {
            command.add(gate.toString());
        }
        ProcessBuilder program = Language.program(command, Map.of("LOCKSERVICE_CELL", cell.url()));
        running.add(new RunningProgram(program));
        int sent = 0;
        int served = 0;
        for (int i = 0; i < deployments; i++) {
            RunningProgram old = running.get(0);
            String port = old.await(LISTENS + " (\\d+)");
            running.add(new RunningProgram(program));
            try (Customers customers = new Customers(port)) {
                customers.keepSending("quick");
                customers.keepSending("quick");
                old.awaitLine("pays /quick");
                for (int slow = 0; slow < SLOW_REQUESTS; slow++) {
                    customers.sendOne("slow");
                    old.awaitLine("pays /slow");
                }
                old.process().toHandle().destroy();
                until(
                        "the close begins",
                        () -> !cell.get("/v1/services/payments")
                                .findValuesAsText("id")
                                .contains(port));
                Files.createFile(gate);
                until("the old server ends", () -> !old.process().isAlive());
                Files.delete(gate);
                old.awaitEndOfOutput();
                List<String> begun = old.all("^pays (\\S+)").stream().sorted().toList();
                assertEquals(begun, customers.served(), () -> old.rest().toString());
                sent += customers.sent();
                served += begun.size();
            }
            running.remove(old);
            // The new server has at most its registration, so no lock waits for the end of a lease.
            assertTrue(cell.sessions().size() <= 1, () -> old.rest().toString());
        }
        System.out.printf(
                "server %s: %d deployments, %d requests served, %d refused before their block%n",
                server, deployments, served, sent - served);
    }

    private void deploy(Language language, int deployments) throws Exception {
        List<String> command = install(language, printed(language, LEADS));
        ProcessBuilder program = Language.program(command, Map.of("LOCKSERVICE_CELL", cell.url()));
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
                "%s: %d steps, %d hand-overs, from TERM to the next leader: median %d ms, longest %d ms%n",
                language,
                steps,
                handOversMs.size(),
                handOversMs.get(handOversMs.size() / 2),
                Collections.max(handOversMs));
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
        boolean leads = old.equals(running.get(0));
        String session = cell.queue(ELECTION).get(running.indexOf(old));
        long[] endOfLease = {cell.endOfLease(session).orElseThrow()};
        if (leads) {
            old.fromNow().await(STEP);
        }
        long stopped = System.nanoTime();
        // Process.destroy would also close the program's output.
        old.process().toHandle().destroy();
        until("its session ends", () -> {
            Optional<Long> end = cell.endOfLease(session);
            end.ifPresent(nanos -> endOfLease[0] = nanos);
            return end.isEmpty();
        });
        assertTrue(System.nanoTime() - endOfLease[0] < 0, () -> "the session has expired: " + old.rest());
        if (leads) {
            String saved = old.await("^saved (\\d+)");
            RunningProgram.Line next = running.get(1).awaitLine(LEADS);
            assertEquals(LEADS + " " + saved, next.text());
            // A step that was cut short has begun, but is not in the saved position.
            List<Long> begun = old.all(STEP).stream().map(Long::valueOf).toList();
            assertEquals(LongStream.range(steps, Long.parseLong(saved)).boxed().toList(), begun);
            steps += begun.size();
            handOversMs.add(Duration.ofNanos(next.atNanos() - stopped).toMillis());
        }
        until("the old program ends", () -> !old.process().isAlive());
        running.remove(old);
    }

    private static String printed(Language language, String words) throws IOException {
        Path page = Path.of("../../docs/using/" + language.sources().getFileName() + ".md");
        return Pattern.compile("(?ms)^```\\w*\n(.*?)^```$")
                .matcher(Files.readString(page))
                .results()
                .map(block -> block.group(1))
                .filter(code -> code.contains(words) && code.contains("asyncio") == (language == Language.ASYNCIO))
                .findFirst()
                .orElseThrow(() -> new AssertionError(page + " has no program that prints '" + words + "'"));
    }

    private List<String> install(Server server) throws Exception {
        Path sources = Path.of("src/test/servers");
        return switch (server) {
            case MANUAL -> install(Language.JAVA, printed(Language.JAVA, LISTENS));
            case JAVA -> Programs.java(JavaServer.class, System.getProperty("java.class.path"), Language.QUICK_JVM);
            case PYTHON -> install(Language.PYTHON, Files.readString(sources.resolve("server.py")));
            case GO -> install(Language.GO, Files.readString(sources.resolve("server.go")));
            case NODE -> install(Language.NODE, Files.readString(sources.resolve("server.mjs")));
        };
    }

    /** Saves and builds a program, and returns its command. */
    private List<String> install(Language language, String code) throws Exception {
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
                String name = code.replaceFirst("(?s).*?\nclass (\\w+).*", "$1");
                String classPath = directory + File.pathSeparator + System.getProperty("java.class.path");
                Programs.Result built = Programs.run(
                        List.of(Programs.ofJdk("javac"), "-proc:none", "-cp", classPath, save(name + ".java", code)));
                assertEquals(0, built.status(), built.output());
                yield List.of(
                        Programs.ofJdk("java"), "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", classPath, name);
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
