package io.lockservice.client.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.process.Programs;
import io.lockservice.server.FreePorts;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the trial in {@code docs/running/certificates.md} as its reader does: each command as printed, in one shell, in a directory
 * that has only the two jars. Only the port numbers are replaced by free ones, because another cell may run on this machine.
 */
@Tag("examples")
class QuickStartIT {
    private static final Pattern SECTION = Pattern.compile("\n## Try mTLS on one machine\n(.*?)\n## ", Pattern.DOTALL);
    private static final Pattern BLOCK = Pattern.compile("```(java)?\n(.*?)```", Pattern.DOTALL);
    private static final Pattern PORT = Pattern.compile("\\b7[34]0[1-3]\\b");
    private static final int REPLICAS = 3;
    private static final long PATIENCE_SECONDS = 120;
    private static final String END = "--- end of the commands";

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    @SuppressWarnings("NullAway.Init")
    private Process shell;

    @SuppressWarnings("NullAway.Init")
    private BufferedReader output;

    private final List<String> said = new ArrayList<>();

    @BeforeEach
    void openShell() throws IOException {
        for (Path jar : List.of(
                Path.of("../target/lockctl.jar"),
                Path.of("../..", "lockservice-server", "target", "lockservice-server.jar"))) {
            Files.copy(jar, directory.resolve(jar.getFileName()));
        }
        ProcessBuilder bash =
                new ProcessBuilder("bash", "-e").directory(directory.toFile()).redirectErrorStream(true);
        Map<String, String> environment = bash.environment();
        environment.keySet().removeIf(name -> name.startsWith("LOCKSERVICE_"));
        environment.merge("PATH", Path.of(System.getProperty("java.home"), "bin") + ":", (old, java) -> java + old);
        // Ten JVMs start, and none runs for long.
        environment.put("JDK_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dio.lockservice.socketLoops=2");
        shell = Programs.withoutUsersJvmOptions(bash).start();
        output = shell.inputReader(StandardCharsets.UTF_8);
        // This ends the output, so the test fails with everything that was said. A timeout of JUnit cannot end the
        // reading.
        CompletableFuture.delayedExecutor(PATIENCE_SECONDS, TimeUnit.SECONDS).execute(this::killAll);
    }

    @AfterEach
    void killAll() {
        List<ProcessHandle> replicas = shell.descendants().toList();
        shell.destroyForcibly().onExit().join();
        replicas.forEach(ProcessHandle::destroyForcibly);
        replicas.forEach(each -> each.onExit().join());
    }

    @Test
    void everyCommandWorksAsPrinted() throws IOException {
        Matcher section = SECTION.matcher(Files.readString(Path.of("../..", "docs", "running", "certificates.md")));
        assertTrue(section.find());
        List<MatchResult> blocks =
                BLOCK.matcher(withFreePorts(section.group(1))).results().toList();
        for (MatchResult block : blocks) {
            if (block.group(1) != null) {
                Files.writeString(directory.resolve("Whoami.java"), block.group(2));
                continue;
            }
            run(block.group(2));
            if (block.group(2).contains("--replica")) {
                readUntil(" answers at https://", REPLICAS);
            }
        }
        assertEquals(1, count("operator, operator (certificate"), "lockctl");
        assertEquals(1, count("I hold the lock"));
        assertEquals(
                2, count("{\"principal\":\"operator\",\"operator\":true,\"proof\":\"certificate\""), "curl and Java");
        assertEquals(1, count("{\"principal\":\"nightly\",\"operator\":false,\"proof\":\"token\""), "curl");
    }

    private static String withFreePorts(String commands) {
        Iterator<Integer> free = FreePorts.take(2 * REPLICAS).iterator();
        Map<String, String> chosen = new HashMap<>();
        return PORT.matcher(commands)
                .replaceAll(port ->
                        chosen.computeIfAbsent(port.group(), _ -> free.next().toString()));
    }

    /** The commands cannot read the rest of the script, which is the standard input of the shell. */
    private void run(String commands) throws IOException {
        shell.outputWriter(StandardCharsets.UTF_8)
                .append("{\n" + commands + "} < /dev/null\necho; echo '" + END + "'\n")
                .flush();
        readUntil(END, count(END) + 1);
    }

    private void readUntil(String words, int times) throws IOException {
        while (count(words) < times) {
            String line = output.readLine();
            if (line == null) {
                throw new AssertionError("a command failed or took too long:\n" + String.join("\n", said));
            }
            said.add(line);
        }
    }

    /** How often somebody said this. Answers to {@code curl} have no line break. */
    private int count(String words) {
        return String.join("\n", said).split(Pattern.quote(words), -1).length - 1;
    }
}
