package io.lockservice.client.fake;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Runs a main class of the tests in its own process. The class reports its progress on standard output, line by line. */
public final class JavaProcess implements AutoCloseable {
    private static final long PATIENCE_SECONDS = 60;

    private final Process process;
    private final BlockingQueue<Line> lines = new LinkedBlockingQueue<>();

    /**
     * A line of output.
     *
     * @param text without the line break
     * @param atNanos when it was read, by {@link System#nanoTime}
     */
    public record Line(String text, long atNanos) {}

    private JavaProcess(Process process) {
        this.process = process;
    }

    /** Starts {@code main}. Its errors appear in the output of this process. */
    public static JavaProcess start(Class<?> main, List<String> arguments) throws IOException {
        return start(main, arguments, ProcessBuilder.Redirect.INHERIT);
    }

    /** Starts {@code main} and redirects its standard error to {@code errors}. */
    public static JavaProcess start(Class<?> main, List<String> arguments, ProcessBuilder.Redirect errors)
            throws IOException {
        JavaProcess started = new JavaProcess(
                builder(main, List.of(), arguments).redirectError(errors).start());
        Thread reader = new Thread(started::read, "output of " + main.getSimpleName());
        reader.setDaemon(true);
        reader.start();
        return started;
    }

    /** Starts {@code main} and appends its output and errors to {@code log}. There are no lines to wait for. */
    public static JavaProcess startWithLog(Class<?> main, List<String> jvmOptions, List<String> arguments, Path log)
            throws IOException {
        return new JavaProcess(builder(main, jvmOptions, arguments)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start());
    }

    /** Runs {@code main} with this process's class path, in a JVM that starts fast unless {@code jvmOptions} say otherwise. */
    private static ProcessBuilder builder(Class<?> main, List<String> jvmOptions, List<String> arguments) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                // The process that runs the tests checks the bytecode of the same classes.
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-BytecodeVerificationRemote",
                "-Xmx256m"));
        command.addAll(jvmOptions);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
        command.addAll(arguments);
        return new ProcessBuilder(command);
    }

    private void read() {
        try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                lines.add(new Line(line, System.nanoTime()));
            }
        } catch (IOException e) {
            lines.add(new Line("broken: " + e.getMessage(), System.nanoTime()));
        }
    }

    /** The process itself. */
    public Process process() {
        return process;
    }

    /** Waits for the next line that starts with {@code words}, and skips those before it. */
    public Line await(String words) throws InterruptedException {
        while (true) {
            Line next = lines.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
            if (next == null) {
                throw new AssertionError("the process did not print '" + words + "'");
            } else if (next.text().startsWith(words)) {
                return next;
            }
        }
    }

    /** Removes and returns the lines that no test has waited for. */
    public List<String> rest() {
        List<Line> all = new ArrayList<>();
        lines.drainTo(all);
        return all.stream().map(Line::text).toList();
    }

    /** Writes a line to the process's standard input. */
    public void write(String line) throws IOException {
        process.outputWriter(StandardCharsets.UTF_8).append(line).append('\n').flush();
    }

    /** Sends a signal such as {@code STOP} or {@code CONT}. */
    public void signal(String name) throws IOException, InterruptedException {
        int status = new ProcessBuilder("kill", "-" + name, Long.toString(process.pid()))
                .start()
                .waitFor();
        if (status != 0) {
            throw new IOException("kill -" + name + " failed");
        }
    }

    /** Kills the process with SIGKILL, whatever its state, and waits for its end. */
    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
