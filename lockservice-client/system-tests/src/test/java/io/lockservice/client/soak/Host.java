package io.lockservice.client.soak;

import static io.lockservice.process.Waiting.result;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.client.languages.Language;
import io.lockservice.process.Programs;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;

/**
 * A process that runs programs of one {@link Kind}, each with a client of its own. Thread-safe.
 *
 * <p>A line of its input has a program's id, a command and the arguments, with tabs between them. A program gets one command at a time,
 * and answers {@code ID done RESULT} or {@code ID failed ERROR}.
 *
 * <pre>
 * open URLS AUTHORITY CERTIFICATE KEY DISCOVERY   the files are empty without TLS. DISCOVERY is true or false
 * hold LOCK         returns the sequencer. Says "ID lost LOCK" when the hold ends
 * register SERVICE
 * campaign LOCK     says "ID leads LOCK" and "ID lost LOCK"
 * watch FILE        says "ID sees FILE DIGEST"
 * follow SERVICE    says "ID sees SERVICE INSTANCE..."
 * read FILE         returns the text
 * list DIRECTORY    returns the number of children
 * lock LOCK         waits for it, releases it, and returns the token
 * get PATH          returns the body
 * close
 * count             returns the calls and the attempts of the whole process
 * </pre>
 *
 * <p>{@code ID error TEXT} is a failure in the background, and {@code ID logs TEXT} a line of the client's log.
 */
final class Host implements AutoCloseable {
    private final Kind kind;
    private final Tally tally;
    private final Process process;
    private final PrintWriter input;
    private final Map<String, CompletableFuture<Optional<String>>> answers = new ConcurrentHashMap<>();
    private final Map<String, BiConsumer<String, String>> listeners = new ConcurrentHashMap<>();

    record Count(long calls, long attempts) {}

    Host(Kind kind, Path directory, Tally tally) throws IOException, InterruptedException {
        this.kind = kind;
        this.tally = tally;
        // Linux divides CPU time among sessions first, so the many threads of one host cannot starve Node's only one.
        List<String> command = new ArrayList<>(List.of("setsid"));
        command.addAll(kind.command(directory));
        process = Programs.withoutUsersJvmOptions(Language.program(command, Map.of()))
                .redirectErrorStream(false)
                .redirectError(ProcessBuilder.Redirect.appendTo(
                        directory.resolve(kind + ".log").toFile()))
                .start();
        input = new PrintWriter(process.outputWriter(UTF_8), true);
        new Thread(this::read, "output of " + kind).start();
    }

    /** What a program says for the content of a watched file. */
    static String digest(String text) throws NoSuchAlgorithmException {
        return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)));
    }

    /** The listener gets the program's events {@code sees}, {@code leads} and {@code lost}, each with the rest of its line. */
    void listen(String id, BiConsumer<String, String> listener) {
        listeners.put(id, listener);
    }

    void stopListening(String id) {
        listeners.remove(id);
    }

    /** Returns the result of a command. After a failure it is empty, and the tally has the error. */
    Optional<String> ask(String id, String... words) {
        assertTrue(process.isAlive(), () -> "the programs' process has ended; see " + kind + ".log");
        CompletableFuture<Optional<String>> answer = new CompletableFuture<>();
        answers.put(id, answer);
        input.println(id + "\t" + String.join("\t", words));
        return result(answer);
    }

    static Count count(List<Host> hosts) {
        long calls = 0;
        long attempts = 0;
        for (Host each : hosts) {
            String[] numbers = each.ask("host", "count").orElseThrow().split(" ", -1);
            calls += Long.parseLong(numbers[0]);
            attempts += Long.parseLong(numbers[1]);
        }
        return new Count(calls, attempts);
    }

    long pid() {
        return process.pid();
    }

    private void read() {
        try (BufferedReader output = process.inputReader(UTF_8)) {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                String[] words = (line + "  ").split(" ", 3);
                hear(words[0], words[1], words[2].strip());
            }
        } catch (IOException closed) {
            tally.error(kind, closed.toString());
        }
        answers.values().forEach(each -> each.completeExceptionally(new EOFException("see " + kind + ".log")));
    }

    private void hear(String id, String event, String text) {
        switch (event) {
            case "done" -> Objects.requireNonNull(answers.remove(id)).complete(Optional.of(text));
            case "failed" -> {
                tally.error(kind, id + " " + text);
                Objects.requireNonNull(answers.remove(id)).complete(Optional.empty());
            }
            case "error" -> tally.error(kind, id + " " + text);
            case "logs" -> {
                // Besides failures, a client logs only the beginning and the end of a leadership.
                if (!text.contains("leads /ls/")) {
                    tally.error(kind, id + " " + text);
                }
            }
            case "sees", "leads", "lost" ->
                Optional.ofNullable(listeners.get(id)).ifPresent(each -> each.accept(event, text));
            default -> tally.error(kind, "unexpected output: " + id + " " + event + " " + text);
        }
    }

    @Override
    public void close() {
        Programs.kill(process);
    }
}
