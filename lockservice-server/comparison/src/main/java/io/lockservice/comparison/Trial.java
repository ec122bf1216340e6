package io.lockservice.comparison;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.lockservice.comparison.etcd.Etcd;
import io.lockservice.comparison.http.HttpLock;
import io.lockservice.comparison.http.HttpProgramme;
import io.lockservice.comparison.language.LanguageProgramme;
import io.lockservice.comparison.load.Disk;
import io.lockservice.comparison.load.Participants;
import io.lockservice.comparison.lockservice.Cell;
import io.lockservice.comparison.registry.Consul;
import io.lockservice.comparison.registry.RegistryProgramme;
import io.lockservice.comparison.result.Figure;
import io.lockservice.comparison.result.Product;
import io.lockservice.comparison.result.Run;
import io.lockservice.comparison.result.Subject;
import io.lockservice.comparison.system.Certificates;
import io.lockservice.comparison.system.Cluster;
import io.lockservice.comparison.system.CompilerTime;
import io.lockservice.comparison.system.Deployment;
import io.lockservice.comparison.system.Endpoints;
import io.lockservice.comparison.system.Java;
import io.lockservice.comparison.system.Servers;
import io.lockservice.comparison.system.SlowSyncs;
import io.lockservice.comparison.turn.Rotation;
import io.lockservice.comparison.turn.Turns;
import io.lockservice.comparison.workload.Journal;
import io.lockservice.comparison.workload.Programme;
import io.lockservice.comparison.workload.Site;
import io.lockservice.comparison.workload.SlowDisk;
import io.lockservice.comparison.workload.Stage;
import io.lockservice.comparison.zookeeper.CellPort;
import io.lockservice.comparison.zookeeper.Ensemble;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.logging.Level;
import java.util.logging.Logger;
import javax.net.ssl.SSLContext;

/** Measures one system in one part. A trial runs in its own process, so that the clients of different systems share no heap or compiler. */
record Trial(Plan plan, Part part, Product product) {
    private static final int OBSERVERS = 2;

    /**
     * Left to itself, the collector shrinks the young generation until its pauses take about 1 % of the time. A p99 would then be
     * that of the load generator. The memory is touched at the start, so that the first load does not pay for its size.
     */
    private static final List<String> OPTIONS = List.of(
            "-XX:+UseParallelGC",
            "-Xmn1g",
            "-Xms1500m",
            "-Xmx3500m",
            "-XX:+AlwaysPreTouch",
            "--enable-native-access=ALL-UNNAMED",
            CompilerTime.KEEP_THREADS,
            // The clients of a fleet stand for separate programs, so none may resume the TLS session of another.
            "-Dio.netty.handler.ssl.openssl.sessionCacheClient=false",
            "-Dorg.slf4j.simpleLogger.defaultLogLevel=off");

    /** Starts the process, and returns after its first turn. */
    void startIn(Rotation rotation) throws IOException, InterruptedException {
        rotation.start(
                plan.profiler().sampling(Java.run(OPTIONS, Trial.class.getName())),
                new ObjectMapper().writeValueAsString(this));
    }

    /** Reads a trial as a line of JSON, and measures until that is done or the other process has ended. */
    public static void main(String[] arguments) throws IOException {
        // The rivals' clients log nothing either.
        Logger.getLogger("").setLevel(Level.WARNING);
        Turns turns = Turns.ofThisProcess();
        System.exit(new ObjectMapper().readValue(turns.task(), Trial.class).status(turns));
    }

    /** The program must exit with this in any case: the clients' libraries have threads that do not end. */
    private int status(Turns turns) {
        try {
            Journal journal = new Journal(
                    plan.settings(),
                    new Run(plan.beganMs(), Versions.describe(plan, part, product)),
                    product,
                    plan.results());
            journal.measure(Subject.DISK, _ -> Map.of(Figure.SYNC_MS, Disk.syncMs(plan.scratch())));
            Servers servers = servers();
            try (Cluster cluster = Cluster.start(
                    servers, plan.profiler(), part == Part.DISK ? plan.slowSyncs() : SlowSyncs.NONE, plan.scratch())) {
                measure(new Stage(cluster, plan.settings(), journal, turns), servers);
            }
            return journal.isComplete() ? 0 : 1;
        } catch (Exception | Error failure) {
            System.out.println(product + ": the rest of the part " + part + " was not measured: " + failure);
            return 1;
        }
    }

    private Servers servers() throws IOException, InterruptedException {
        Certificates tls = part.usesTls(product) ? new Certificates(plan.scratch()) : null;
        if (tls != null) {
            // For asking the servers about themselves.
            SSLContext.setDefault(tls.ofClient().context());
        }
        int servers = Servers.VOTERS + (part == Part.SCALING ? OBSERVERS : 0);
        return switch (product) {
            case LOCKSERVICE, SECURED_LOCKSERVICE ->
                new Cell(plan.home(), servers, part == Part.REGISTRY ? Cell.Use.REGISTRY : Cell.Use.PLAIN, tls);
            case BORINGSSL -> new Cell(plan.home(), servers, Cell.Use.BORINGSSL, tls);
            case ZOOKEEPER_PORT -> {
                Cell cell = new Cell(plan.home(), servers, Cell.Use.ZOOKEEPER, tls);
                yield new CellPort(cell, cell.extraPorts());
            }
            case ETCD, SECURED_ETCD -> new Etcd(Path.of(plan.etcd()), tls);
            case ZOOKEEPER -> new Ensemble(servers, tls);
            case CONSUL -> new Consul(plan.consul());
        };
    }

    private void measure(Stage stage, Servers servers) throws Exception {
        if (!(servers instanceof Deployment deployment)) {
            Consul consul = (Consul) servers;
            if (part == Part.HTTP) {
                new HttpProgramme(stage, HttpLock.CONSUL, consul.httpPorts()).run();
            } else {
                RegistryProgramme.ofConsul(stage, consul);
            }
            return;
        }
        try (Participants participants = new Participants(deployment)) {
            Site site = new Site(
                    deployment, stage.cluster(), participants, plan.settings().seconds());
            Programme programme = new Programme(stage, site, product);
            switch (part) {
                case PLAIN -> programme.plain();
                case TLS -> programme.tls();
                case DISK -> new SlowDisk(stage, site, Disk.syncMs(plan.scratch(), plan.slowSyncs())).run();
                case HTTP ->
                    (servers instanceof Etcd etcd
                                    ? new HttpProgramme(stage, HttpLock.ETCD, etcd.httpPorts())
                                    : new HttpProgramme(stage, HttpLock.CELL, ((Cell) servers).httpPorts()))
                            .run();
                case STORM -> programme.storm();
                case RESTART -> programme.restart();
                case ROLLING -> programme.rolling();
                case FOOTPRINT -> programme.footprint();
                case REGISTRY -> RegistryProgramme.ofCell(stage, (Cell) servers);
                case SCALING -> programme.scaling();
                case LANGUAGES ->
                    new LanguageProgramme(stage, product, (Endpoints) servers, deployment.tls(), plan.sources())
                            .run(plan.languages());
                case FILES -> programme.files();
                case SESSIONS -> programme.sessions();
            }
        }
    }
}
