package io.lockservice.client.soak;

import static io.lockservice.process.Waiting.until;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.client.languages.Language;
import io.lockservice.process.Programs;
import java.io.BufferedReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A client that lives throughout the run: the driver of one language. Unlike {@code Driver}, this keeps only the last line of each kind,
 * so it can run for any time. Threads may use it at once if their verbs differ.
 */
final class Resident implements AutoCloseable {
    final Language language;
    final Process process;

    /** The rest of the last line with each first word. */
    private final Map<String, String> said = new ConcurrentHashMap<>();

    Resident(Language language, SoakCell cell) throws IOException, InterruptedException {
        this.language = language;
        List<String> command = new ArrayList<>(language.driver(language.sources()));
        command.add(Long.toString(SoakCell.LEASE.toMillis()));
        command.add(Long.toString(SoakCell.TIMEOUT.toMillis()));
        Map<String, String> variables = Map.of(
                "LOCKSERVICE_CELL",
                cell.urls(),
                "LOCKSERVICE_AUTHORITY",
                cell.certificates.authority().toString(),
                "LOCKSERVICE_CERTIFICATE",
                cell.certificates.certificate(language.toString()).toString(),
                "JAVA_TOOL_OPTIONS",
                "-Xmx128m " + String.join(" ", Sampler.JVM_OPTIONS),
                // Compiled code would count as heap, and grows for a long time.
                "NODE_OPTIONS",
                "--jitless",
                "PYTHONTRACEMALLOC",
                "1");
        process = Programs.withoutUsersJvmOptions(Language.program(command, variables))
                .redirectErrorStream(false)
                .redirectError(cell.directory.resolve(language + ".log").toFile())
                .start();
        Thread reader = new Thread(this::read, "output of " + language);
        reader.setDaemon(true);
        reader.start();
    }

    private void read() {
        try (BufferedReader output = process.inputReader(UTF_8)) {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                String[] words = line.split(" ", 2);
                said.put(words[0], words[words.length - 1]);
            }
        } catch (IOException closed) {
            said.put("closed", closed.toString());
        }
    }

    synchronized void send(String... words) throws IOException {
        assertTrue(process.isAlive(), language + " has ended");
        process.outputWriter(UTF_8)
                .append(String.join("\t", words))
                .append('\n')
                .flush();
    }

    /** The result of a command. Repeats it while the cell is unavailable. */
    String ask(String... words) throws Exception {
        while (true) {
            String result = askOnce(words);
            if (!isUnavailable(result)) {
                return result;
            }
            System.out.println(language + " repeats " + words[0] + " after " + result);
        }
    }

    String askOnce(String... words) throws Exception {
        send(words);
        return take(words[0] + ":");
    }

    static boolean isUnavailable(String result) {
        return Workloads.UNAVAILABLE.stream().anyMatch(code -> result.startsWith("error " + code));
    }

    boolean hasSaid(String word) {
        return said.containsKey(word);
    }

    /** Waits for a line with this first word, forgets it, and returns its rest. */
    String take(String word) throws Exception {
        until(language + " says " + word, () -> hasSaid(word));
        return Objects.requireNonNull(said.remove(word));
    }

    /** Waits until the last line with this first word has this second one. */
    void await(String word, Object second) throws Exception {
        until(language + " says " + word + " " + second, () -> (said.get(word) + " ").startsWith(second + " "));
    }

    @Override
    public void close() {
        Programs.kill(process);
    }
}
