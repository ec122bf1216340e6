package io.lockservice.comparison.registry;

import io.lockservice.comparison.lockservice.Cell;
import io.lockservice.comparison.lockservice.Distribution;
import io.lockservice.comparison.result.Figure;
import io.lockservice.comparison.system.Client;
import io.lockservice.comparison.system.Cluster;
import io.lockservice.comparison.system.Profiler;
import io.lockservice.comparison.system.Removal;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.http.HttpServerRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures the registry beside Consul, and prints a table. */
@Command(
        name = "registry",
        description = "Starts a cell and three servers of Consul on this machine, and measures them in turns.")
public final class RegistryCommand implements Callable<Integer> {
    private static final int ROUNDS = 3;
    private static final int SECONDS = 3;
    private static final int CHECKED = 1_000;
    private static final int MANY = 5_000;
    private static final String HEALTHY = "/health";

    @Option(names = "--consul", paramLabel = "FILE", description = "the program of Consul; default: consul on the PATH")
    private String consul = "consul";

    @Option(
            names = "--warm",
            paramLabel = "SECONDS",
            description = "how long to run each load before it counts; default 15")
    private int warmSeconds = 15;

    private interface Figure {
        double of(Measured system, int round) throws Exception;
    }

    /** Creates the command. */
    public RegistryCommand() {}

    @Override
    public Integer call() throws Exception {
        Path home = Files.createTempDirectory(
                Files.createDirectories(Path.of("target")).toAbsolutePath(), "registry-");
        Removal removal = Removal.atExit(home);
        Distribution.install(Path.of(""), home);
        Vertx vertx = Vertx.vertx(new VertxOptions().setPreferNativeTransport(true));
        int instances = vertx.createHttpServer()
                .requestHandler(RegistryCommand::answerCheck)
                .listen(0, "127.0.0.1")
                .await()
                .actualPort();
        Cell cell = new Cell(home, 3, Cell.Use.REGISTRY, null);
        Consul rival = new Consul(consul);
        try (Cluster own = Cluster.start(cell, new Profiler(null), home)) {
            Measured measured = new Measured(new CellRegistry(cell), own, new Calls(vertx));
            try (Cluster other = Cluster.start(rival, new Profiler(null), home)) {
                compare(List.of(measured, new Measured(rival, other, new Calls(vertx))), instances);
            }
            locksBesideChecks(cell, measured, instances);
        } finally {
            removal.close();
        }
        return 0;
    }

    /** A request for another path never gets a reply. */
    private static void answerCheck(HttpServerRequest request) {
        request.connection().exceptionHandler(hungUp -> {});
        if (request.path().equals(HEALTHY)) {
            request.response().end();
        }
    }

    private void compare(List<Measured> both, int instances) throws Exception {
        for (Measured each : both) {
            each.fill();
            each.httpPerSecond(warmSeconds);
            each.dnsPerSecond(warmSeconds);
            each.watchMs(ROUNDS);
        }
        System.out.println("| | lockservice | Consul | ratio |\n| --- | --- | --- | --- |");
        row("lookups/s by HTTP", true, both, (system, round) -> system.httpPerSecond(SECONDS));
        row("lookups/s by DNS", true, both, (system, round) -> system.dnsPerSecond(SECONDS));
        row("a change until a watcher knows it, ms", false, both, Measured::watchMs);
        for (Measured each : both) {
            each.addChecked(0, CHECKED, instances, HEALTHY);
            each.awaitChecked(CHECKED, CHECKED);
        }
        TimeUnit.SECONDS.sleep(4L * warmSeconds);
        row("server CPU for 1,000 checked instances, cores", false, both, (system, round) -> cores(system.cluster()));
    }

    private static double cores(Cluster cluster) throws InterruptedException {
        Duration before = cluster.cpu();
        TimeUnit.SECONDS.sleep(Registry.CHECK_SECONDS);
        return cluster.cpu().minus(before).toMillis() / 1e3 / Registry.CHECK_SECONDS;
    }

    private static void row(String title, boolean isMoreBetter, List<Measured> both, Figure figure) throws Exception {
        double[][] values = new double[both.size()][ROUNDS];
        for (int round = 0; round < ROUNDS; round++) {
            for (int system = 0; system < both.size(); system++) {
                values[system][round] = figure.of(both.get(system), round);
            }
        }
        double own = Measured.median(Arrays.stream(values[0]));
        double other = Measured.median(Arrays.stream(values[1]));
        System.out.printf(
                "| %s | %s | %s | %.1f |%n", title, text(own), text(other), isMoreBetter ? own / other : other / own);
    }

    private static String text(double value) {
        return value >= 100 ? "%,.0f".formatted(value) : "%.2g".formatted(value);
    }

    /** The turn without checks comes last, so that the compiler's warm-up cannot hide a delay. */
    private void locksBesideChecks(Cell cell, Measured measured, int instances) throws Exception {
        try (Client client = cell.connect(0)) {
            measured.addChecked(CHECKED, MANY - MANY / 10, instances, HEALTHY);
            measured.addChecked(MANY - MANY / 10, MANY, instances, "/silent");
            measured.awaitChecked(MANY, MANY - MANY / 10);
            lockPairs(client);
            lockPairs(client);
            System.out.println(
                    "\nA lock pair beside 5,000 checked instances, 500 of them silent: " + lockPairs(client));
            measured.awaitChecked(MANY, MANY - MANY / 10);
            measured.deleteAll();
            lockPairs(client);
            System.out.println("Without checks: " + lockPairs(client));
        }
    }

    private String lockPairs(Client client) throws Exception {
        List<Double> times = new ArrayList<>();
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(warmSeconds);
        for (long startNanos = System.nanoTime(); startNanos - endNanos < 0; startNanos = System.nanoTime()) {
            client.lock("beside-checks");
            client.unlock("beside-checks");
            times.add((System.nanoTime() - startNanos) / 1e6);
        }
        times.sort(null);
        return "median %.1f ms, p99 %.1f ms, longest %.0f ms"
                .formatted(
                        times.get(times.size() / 2), times.get(times.size() * 99 / 100), times.get(times.size() - 1));
    }
}
