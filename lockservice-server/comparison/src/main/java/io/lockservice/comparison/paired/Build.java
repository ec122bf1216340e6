package io.lockservice.comparison.paired;

import io.lockservice.comparison.lockservice.Cell;
import io.lockservice.comparison.lockservice.Distribution;
import io.lockservice.comparison.system.Cluster;
import io.lockservice.comparison.system.CompilerTime;
import io.lockservice.comparison.system.Java;
import io.lockservice.comparison.system.Profiler;
import io.lockservice.comparison.system.SlowSyncs;
import java.io.BufferedWriter;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** A running cell of one build, and a {@link ClientProgram} with that build's client. */
record Build(Cell cell, Cluster cluster, Process clients) implements AutoCloseable {
    /** Starts what {@link Distribution} has copied to {@code home}. */
    static Build start(Path home, int clients) throws IOException, InterruptedException {
        Cell cell = new Cell(home, 3, Cell.Use.PLAIN, null);
        List<String> command = new ArrayList<>(List.of(
                Java.program("java"),
                "-XX:+UseParallelGC",
                "-Xmn256m",
                "-Dhttp.maxConnections=" + clients,
                CompilerTime.KEEP_THREADS,
                "-cp",
                home.resolve("lib/lockctl.jar") + File.pathSeparator + copyProgram(home.resolve("program")),
                ClientProgram.class.getName(),
                Integer.toString(clients)));
        cell.httpPorts().forEach(port -> command.add("http://127.0.0.1:" + port));
        Cluster cluster = Cluster.start(cell, new Profiler(null), SlowSyncs.NONE, home);
        return new Build(
                cell,
                cluster,
                new ProcessBuilder(command)
                        .redirectError(ProcessBuilder.Redirect.INHERIT)
                        .start());
    }

    /** This program's own jar must stay off the class path, because it has a client too. */
    private static Path copyProgram(Path classes) throws IOException {
        String name = ClientProgram.class.getName().replace('.', '/') + ".class";
        Path file = classes.resolve(name);
        Files.createDirectories(file.resolveSibling(""));
        try (InputStream bytes = ClientProgram.class.getResourceAsStream("/" + name)) {
            Files.copy(Objects.requireNonNull(bytes), file);
        }
        return classes;
    }

    /** Gives the clients an order, and returns the number of their operations so far. */
    long order(String line) throws IOException {
        BufferedWriter orders = clients.outputWriter(StandardCharsets.UTF_8);
        orders.write(line + "\n");
        orders.flush();
        String answer = clients.inputReader(StandardCharsets.UTF_8).readLine();
        if (answer == null) {
            throw new IOException("the clients of a build have ended. The lines above say why");
        }
        return Long.parseLong(answer);
    }

    /** What this build has spent so far. The slow look at the compilers comes first, so that count and times belong together. */
    Spent spent(int leader) throws IOException {
        long serverCompilers = micros(cluster.compilerCpu());
        long clientCompilers = micros(CompilerTime.of(clients.toHandle()));
        long operations = order("count");
        long servers = micros(cluster.cpu());
        long client = micros(clients.info().totalCpuDuration().orElse(Duration.ZERO));
        return new Spent(
                operations,
                servers - serverCompilers,
                micros(cell.loopCpu(cluster.process(leader))),
                client - clientCompilers,
                serverCompilers,
                clientCompilers);
    }

    private static long micros(Duration time) {
        return TimeUnit.MICROSECONDS.convert(time);
    }

    @Override
    public void close() {
        clients.destroyForcibly();
        cluster.close();
    }
}
