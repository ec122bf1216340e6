package io.lockservice.server;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Starts other programs for tests. */
public final class Programs {
    private static final long PATIENCE_SECONDS = 60;

    private Programs() {}

    /** The exit status of a program, and what it wrote to its standard output and error. */
    public record Result(int status, String output) {}

    /** The path of a program of this JDK, such as {@code keytool}. */
    public static String ofJdk(String name) {
        return Path.of(System.getProperty("java.home"), "bin", name).toString();
    }

    /** The command line of a main class with the class path of this process. Add its arguments at the end. */
    public static List<String> java(Class<?> main) {
        return java(main, System.getProperty("java.class.path"), List.of());
    }

    /** The command line of a main class in a JVM that starts fast, unless {@code jvmOptions} say otherwise. */
    public static List<String> java(Class<?> main, String classPath, List<String> jvmOptions) {
        List<String> command = new ArrayList<>(List.of(ofJdk("java"), "-XX:TieredStopAtLevel=1"));
        if (Runtime.version().feature() >= 24) {
            // The manifest of the server's jar says the same. Java otherwise warns when Netty loads its native library.
            command.add("--enable-native-access=ALL-UNNAMED");
        }
        command.addAll(jvmOptions);
        command.addAll(List.of("-cp", classPath, main.getName()));
        return command;
    }

    /**
     * Fails the test if {@code program} is not installed. Tag such a test {@code long}: the default build needs only Java.
     *
     * @param debianPackage where Debian has it
     * @return its path
     */
    public static Path require(String program, String debianPackage) {
        return Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .map(directory -> Path.of(directory, program))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow(() -> new AssertionError(
                        program + " is not installed; on Debian it is in the package " + debianPackage));
    }

    /** Starts a program that appends its output and errors to {@code log}. */
    public static Process start(List<String> command, Path log) throws IOException {
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
    }

    /** Runs a program to its end. */
    public static Result run(List<String> command) throws IOException, InterruptedException {
        Path log = Files.createTempFile("output", ".log");
        try {
            Process process = start(command, log);
            if (!process.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly().waitFor();
                throw new AssertionError(command + " does not end: " + Files.readString(log));
            }
            return new Result(process.exitValue(), Files.readString(log));
        } finally {
            Files.delete(log);
        }
    }
}
