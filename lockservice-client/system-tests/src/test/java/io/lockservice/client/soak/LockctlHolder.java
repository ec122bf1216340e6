package io.lockservice.client.soak;

import static io.lockservice.process.Waiting.until;

import io.lockservice.process.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A command that runs under {@code lockctl lock} with the defaults. The tally counts it among the Java programs. */
final class LockctlHolder implements AutoCloseable {
    private final Process process;
    private volatile boolean isClosed;

    LockctlHolder(String name, String urls, Path directory, Tally tally) throws IOException {
        Path log = directory.resolve(name + ".log");
        String lock = "/ls/local/app/own/" + name;
        List<String> command = List.of(
                Programs.ofJdk("java"),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-jar",
                "../target/lockctl.jar",
                "--cell",
                urls,
                "lock",
                lock,
                "--",
                "sh",
                "-c",
                "echo holds; exec sleep infinity");
        process = Programs.start(command, log);
        var _ = process.onExit().thenRun(() -> {
            if (!isClosed) {
                tally.lost(Kind.JAVA, lock);
            }
        });
        until(name + " holds its lock", () -> Files.readAllLines(log).contains("holds"));
    }

    @Override
    public void close() {
        isClosed = true;
        Programs.kill(process);
    }
}
