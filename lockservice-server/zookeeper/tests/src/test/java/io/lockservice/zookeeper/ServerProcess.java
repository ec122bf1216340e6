package io.lockservice.zookeeper;

import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.lockservice.server.Main;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;

/** A cell of one replica in a process of its own, so that it has its own heap. */
final class ServerProcess implements AutoCloseable {
    private final Path directory;
    private final Process process;
    private final int httpPort;
    private final int zooKeeperPort;

    /** Returns when the replica has its ports. {@code settings} are further lines of the configuration. */
    ServerProcess(Path directory, int heapMib, String settings) throws IOException {
        this.directory = directory;
        int busPort;
        try (ServerSocket bus = new ServerSocket(0);
                ServerSocket http = new ServerSocket(0);
                ServerSocket zooKeeper = new ServerSocket(0)) {
            busPort = bus.getLocalPort();
            httpPort = http.getLocalPort();
            zooKeeperPort = zooKeeper.getLocalPort();
        }
        Files.writeString(
                directory.resolve("cell.yaml"),
                "cell: test\nreplicas: [{id: 1, host: 127.0.0.1, bus: " + busPort + ", http: " + httpPort
                        + ", zookeeper: " + zooKeeperPort + "}]\njournal: {segmentBytes: 16777216}\n" + settings);
        process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx" + heapMib + "m",
                        "-XX:+UseG1GC",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Main.class.getName(),
                        "--config",
                        "cell.yaml",
                        "--replica",
                        "1",
                        "--data",
                        "data")
                .directory(directory.toFile())
                .redirectError(directory.resolve("log").toFile())
                .start();
        assertNotNull(process.inputReader().readLine(), this::log);
    }

    String zooKeeper() {
        return "127.0.0.1:" + zooKeeperPort;
    }

    int httpPort() {
        return httpPort;
    }

    /** The heap that is in use after a full collection. */
    long liveBytes() throws IOException {
        Process histogram = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
                        Long.toString(process.pid()),
                        "GC.class_histogram")
                .start();
        try (BufferedReader lines = histogram.inputReader()) {
            String total = lines.lines()
                    .filter(line -> line.startsWith("Total"))
                    .findAny()
                    .orElseThrow();
            return Long.parseLong(total.substring(total.lastIndexOf(' ') + 1));
        }
    }

    String log() {
        try {
            return Files.readString(directory.resolve("log"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
