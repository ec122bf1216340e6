package io.lockservice.comparison.registry;

import io.lockservice.comparison.load.Usage;
import io.lockservice.comparison.lockservice.Cell;
import io.lockservice.comparison.result.Figure;
import io.lockservice.comparison.result.Subject;
import io.lockservice.comparison.system.Calls;
import io.lockservice.comparison.system.Client;
import io.lockservice.comparison.workload.Rates;
import io.lockservice.comparison.workload.Stage;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.http.HttpServerRequest;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.HdrHistogram.Histogram;

/** The order of the measurements and turns for a registry. */
public final class RegistryProgramme {
    private static final String HEALTHY = "/health";
    private static final int CHANGES_IN_A_PASS = 15;

    private final Stage stage;
    private final Measured measured;

    /** The port of all checked instances. */
    private final int instances;

    private RegistryProgramme(Stage stage, Registry registry) {
        Vertx vertx = Vertx.vertx(new VertxOptions().setPreferNativeTransport(true));
        this.stage = stage;
        this.measured = new Measured(registry, stage.cluster(), new Calls(vertx, true), new AtomicInteger());
        this.instances = vertx.createHttpServer()
                .requestHandler(RegistryProgramme::answerCheck)
                .listen(0, "127.0.0.1")
                .await()
                .actualPort();
    }

    /** Measures a cell. The locks without checks come last, so that the compilers' warm-up cannot hide a delay. */
    public static void ofCell(Stage stage, Cell cell) throws Exception {
        RegistryProgramme programme = new RegistryProgramme(stage, new CellRegistry(cell));
        programme.lookups();
        try (Client client = cell.connect(0)) {
            stage.measure(Subject.LOCKS_BESIDE_CHECKS, checked -> programme.locksBeside(client, checked));
            programme.measured.deleteAll();
            stage.measure(Subject.LOCKS_WITHOUT_CHECKS, _ -> programme.locks(client));
        }
        stage.cluster().awaitPostponedWork();
        programme.checks();
    }

    /** Measures Consul. */
    public static void ofConsul(Stage stage, Consul consul) throws Exception {
        RegistryProgramme programme = new RegistryProgramme(stage, consul);
        programme.lookups();
        programme.checks();
    }

    /** A request for another path never gets a reply. */
    private static void answerCheck(HttpServerRequest request) {
        request.connection().exceptionHandler(_ -> {});
        if (request.path().equals(HEALTHY)) {
            request.response().end();
        }
    }

    private void lookups() throws Exception {
        measured.fill();
        stage.warmUp(() -> {
            measured.http(Subject.HTTP_LOOKUPS.size(), 1);
            measured.dns(Subject.DNS_LOOKUPS.size(), 1);
            measured.watch(CHANGES_IN_A_PASS);
        });
        stage.endTurn();
        double seconds = stage.settings().seconds();
        stage.repeat(() -> {
            stage.measure(Subject.HTTP_LOOKUPS, open -> measured.http(open, seconds));
            stage.measure(Subject.DNS_LOOKUPS, open -> measured.dns(open, seconds));
            stage.measure(Subject.SERVICE_CHANGES, measured::watch);
            stage.endTurn();
        });
    }

    /** The checks of both systems go on all the time. That does not disturb a figure of CPU time. */
    private void checks() throws Exception {
        int checked = stage.settings().sizeOf(Subject.CHECKS);
        measured.addChecked(0, checked, instances, HEALTHY);
        measured.awaitChecked(checked, checked);
        stage.repeat(() -> {
            stage.turns().next();
            stage.measure(Subject.CHECKS, _ -> {
                Usage before = Usage.now(stage.cluster());
                TimeUnit.SECONDS.sleep(Registry.CHECK_SECONDS);
                Usage used = Usage.now(stage.cluster()).since(before);
                return Map.of(
                        Figure.SERVER_CORES,
                        used.servers() / used.seconds(),
                        Figure.COMPILER_CORES,
                        used.compilers() / used.seconds());
            });
        });
    }

    private Map<Figure, Double> locksBeside(Client client, int checked) throws Exception {
        int healthy = checked - checked / 10;
        measured.addChecked(0, healthy, instances, HEALTHY);
        measured.addChecked(healthy, checked, instances, "/silent");
        measured.awaitChecked(checked, healthy);
        stage.warmUp(() -> lockFor(client, stage.settings().seconds()));
        Map<Figure, Double> figures = locks(client);
        measured.awaitChecked(checked, healthy);
        return figures;
    }

    /** Measures for so long that each instance is checked once. */
    private Map<Figure, Double> locks(Client client) throws Exception {
        lockFor(client, stage.settings().seconds());
        return Rates.times(lockFor(client, Registry.CHECK_SECONDS));
    }

    private static Histogram lockFor(Client client, double seconds) throws Exception {
        Histogram times = new Histogram(3);
        long endNanos = System.nanoTime() + (long) (seconds * TimeUnit.SECONDS.toNanos(1));
        for (long startNanos = System.nanoTime(); startNanos - endNanos < 0; startNanos = System.nanoTime()) {
            client.lock("beside-checks");
            client.unlock("beside-checks");
            times.recordValue(System.nanoTime() - startNanos);
        }
        return times;
    }
}
