package io.lockservice.client.languages;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.client.cli.Main;
import io.lockservice.process.Programs;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The languages that have a client, and how to run their programs. */
public enum Language {
    PYTHON,
    /** Python, whose driver runs the work of each {@link Part} on an event loop. */
    ASYNCIO,
    GO,
    NODE,
    JAVA,
    LOCKCTL;

    /** The clients whose drivers know all commands. */
    public static final List<Language> LIBRARIES = List.of(PYTHON, GO, NODE, JAVA);

    /** The libraries, with both of Python's kinds of callback. */
    static final List<Language> LIBRARY_STYLES = List.of(PYTHON, ASYNCIO, GO, NODE, JAVA);

    /** The languages whose client is in the directory of their name. */
    static final List<Language> SMALL = List.of(PYTHON, GO, NODE);

    /** The build of the self-contained client sets this property, and runs the scenarios again. */
    private static final String JAVA_CLASS_PATH =
            System.getProperty("driver.class.path", System.getProperty("java.class.path"));

    /** The process that runs the tests checks the bytecode of the same classes. */
    static final List<String> QUICK_JVM = List.of(
            "-XX:+UseSerialGC",
            "-XX:CompileThresholdScaling=5",
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:-BytecodeVerificationRemote");

    private static final Map<Path, String> GO_DRIVERS = new ConcurrentHashMap<>();

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }

    public Path sources() {
        return this == ASYNCIO
                ? PYTHON.sources()
                : Path.of("..", toString()).toAbsolutePath().normalize();
    }

    /** The command of the driver, with the client in {@code sources}. */
    public List<String> driver(Path sources) throws IOException, InterruptedException {
        return switch (this) {
            case PYTHON -> List.of("env", "PYTHONPATH=" + sources, "python3", sources + "/tests/driver.py");
            case ASYNCIO ->
                Stream.concat(Stream.of("env", "DRIVER_ASYNCIO=1"), PYTHON.driver(sources).stream())
                        .toList();
            case GO -> List.of(goDriver(sources));
            case NODE -> List.of("env", "node", sources + "/test/driver.js");
            case JAVA -> Programs.java(JavaDriver.class, JAVA_CLASS_PATH, List.of("-XX:+UseSerialGC"));
            case LOCKCTL ->
                Stream.concat(Stream.of("bash", "src/test/scripts/lockctl-driver"), lockctl().stream())
                        .toList();
        };
    }

    static List<String> lockctl() {
        // The jar of lockctl has no SLF4J, which would print a warning at each start.
        String classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(each -> !each.contains("slf4j"))
                .collect(Collectors.joining(File.pathSeparator));
        return Programs.java(Main.class, classPath, QUICK_JVM);
    }

    private static String goDriver(Path sources) throws IOException, InterruptedException {
        String program = GO_DRIVERS.get(sources);
        if (program == null) {
            Programs.require("go", "golang-go");
            program = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "go") + "/driver";
            shell(sources, Map.of(), "go build -buildvcs=false -o '" + program + "' ./internal/driver");
            GO_DRIVERS.put(sources, program);
        }
        return program;
    }

    /** Python comes from the directory in the variable OLDEST_RUNTIMES, if that is set. No tool may download anything. */
    public static ProcessBuilder program(List<String> command, Map<String, String> variables) {
        ProcessBuilder program = new ProcessBuilder(command).redirectErrorStream(true);
        Map<String, String> environment = program.environment();
        environment.keySet().removeIf(name -> name.startsWith("LOCKSERVICE_"));
        String oldest = environment.get("OLDEST_RUNTIMES");
        if (oldest != null) {
            environment.put("PATH", oldest + File.pathSeparator + environment.get("PATH"));
        }
        environment.putAll(Map.of(
                "PYTHONUTF8", "1",
                "PYTHONDONTWRITEBYTECODE", "1",
                "PIP_NO_INDEX", "1",
                // pip reads this the wrong way round: 0 lets it build with the setuptools that it has.
                "PIP_NO_BUILD_ISOLATION", "0",
                "GOPROXY", "off",
                "GOCACHE", Path.of("target", "go-cache").toAbsolutePath().toString(),
                "npm_config_offline", "true"));
        environment.putAll(variables);
        return program;
    }

    /** Runs a script that must succeed, and returns its output. */
    static String shell(Path directory, Map<String, String> variables, String script)
            throws IOException, InterruptedException {
        Path log = Files.createTempFile(Path.of("target"), "shell", ".log");
        Process process = Programs.start(
                program(List.of("bash", "-ec", script), variables).directory(directory.toFile()), log);
        try {
            process.getOutputStream().close();
            int status = process.waitFor();
            String output = Files.readString(log);
            assertEquals(0, status, script + "\n" + output);
            return output;
        } finally {
            Programs.kill(process);
            Files.delete(log);
        }
    }
}
