package io.lockservice.example.tests;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A running example, and the lines that it has printed. */
final class Program {
    private final Process process;
    private final Thread reader;
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final BlockingQueue<String> unread = new LinkedBlockingQueue<>();

    /** Starts {@code command}, with {@code environment} added to that of this process. */
    Program(List<String> command, Map<String, String> environment) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().putAll(environment);
        process = builder.start();
        reader = new Thread(this::read, "output of " + process.pid());
        reader.setDaemon(true);
        reader.start();
    }

    private void read() {
        try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                lines.add(line);
                unread.add(line);
            }
        } catch (IOException closed) {
            lines.add(closed.toString());
        }
    }

    /** Waits for the next line that contains the pattern. Returns the pattern's last group, or all that it has matched. */
    String await(String pattern) throws InterruptedException {
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(90);
        while (true) {
            String line = unread.poll(endNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
            if (line == null) {
                throw new AssertionError("no line with '" + pattern + "' came after:\n" + String.join("\n", lines));
            }
            Matcher found = Pattern.compile(pattern).matcher(line);
            if (found.find()) {
                return found.group(found.groupCount());
            }
        }
    }

    long awaitNumber(String pattern) throws InterruptedException {
        return Long.parseLong(await(pattern));
    }

    /** Lets {@link #await} ignore what was printed so far. */
    Program fromNow() {
        unread.clear();
        return this;
    }

    /** The first group of the pattern in all lines so far. */
    List<String> all(String pattern) {
        return lines.stream()
                .flatMap(line -> Pattern.compile(pattern).matcher(line).results())
                .map(found -> found.group(1))
                .toList();
    }

    /** Waits until the program has closed its output, so that {@link #all} sees every line. */
    void awaitEndOfOutput() throws InterruptedException {
        reader.join();
    }

    void type(String line) throws IOException {
        process.outputWriter(StandardCharsets.UTF_8).append(line).append('\n').flush();
    }

    void signal(String name) throws IOException, InterruptedException {
        assertEquals(
                0,
                new ProcessBuilder("kill", "-" + name, Long.toString(process.pid()))
                        .start()
                        .waitFor());
    }

    int exitStatus() throws InterruptedException {
        return process.waitFor();
    }

    /** Kills the process and those that it has started. */
    void kill() {
        List<ProcessHandle> started = process.descendants().toList();
        process.destroyForcibly().onExit().join();
        started.forEach(ProcessHandle::destroyForcibly);
    }
}
