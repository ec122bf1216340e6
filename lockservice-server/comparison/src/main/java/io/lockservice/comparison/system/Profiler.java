package io.lockservice.comparison.system;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Samples where Java processes spend CPU time, with async-profiler. Unlike Java's own recorder it also sees the kernel, the
 * compilers and the garbage collector.
 *
 * @param library the file of its native library, or null if nothing is profiled
 */
public record Profiler(@Nullable String library) {
    private static final String FILE = "libasyncProfiler.so";

    /** Copies the library from the class path to {@code directory}. */
    public static Profiler install(Path directory) throws IOException {
        String platform = System.getProperty("os.arch").equals("aarch64") ? "/linux-arm64/" : "/linux-x64/";
        try (InputStream packed = Profiler.class.getResourceAsStream(platform + FILE)) {
            if (packed == null) {
                throw new IOException(platform + FILE + " is not on the class path. Run comparison.jar, which has it");
            }
            Files.copy(packed, directory.resolve(FILE));
        }
        return new Profiler(directory.resolve(FILE).toString());
    }

    /** Lets the process be sampled from its start. */
    public ProcessBuilder sampling(ProcessBuilder java) {
        if (library != null) {
            java.environment().put("JDK_JAVA_OPTIONS", "-agentpath:" + library + "=start,event=cpu,interval=10ms");
        }
        return java;
    }

    /** The samples of a process since its start. */
    public Profile of(ProcessHandle process) {
        if (library == null) {
            return Profile.EMPTY;
        }
        try {
            Path file = Files.createTempFile(Path.of(library).getParent(), "stacks-", ".txt");
            Java.command(process, "JVMTI.agent_load", library, "\"dump,collapsed,file=" + file + "\"");
            try (Stream<String> lines = Files.lines(file)) {
                return Profile.of(lines, process.equals(ProcessHandle.current()));
            } finally {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("process " + process.pid() + " cannot be profiled", e);
        }
    }
}
