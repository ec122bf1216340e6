package io.lockservice.comparison.workload;

import io.lockservice.comparison.load.Crew;
import io.lockservice.comparison.load.Operation;
import io.lockservice.comparison.load.Pace;
import io.lockservice.comparison.load.Participant;
import io.lockservice.comparison.load.Tally;
import io.lockservice.comparison.load.Usage;
import io.lockservice.comparison.result.Figure;
import io.lockservice.comparison.system.Client;
import io.lockservice.comparison.system.Cluster;
import io.lockservice.comparison.system.Waiting;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** What it costs to have many files, above all when all servers are ended and started again. */
final class Restart {
    private static final int WRITERS = 4;
    private static final int IN_FLIGHT = 250;

    /** lockservice remembers the outcome of each write until its session ends. That is not meant to count as data here. */
    private static final int FILES_OF_A_SESSION = 200_000;

    private static final Duration PATIENCE = Duration.ofHours(1);
    private static final int CLIENTS = 64;
    private static final double BYTES_PER_KIB = 1024;
    private static final byte[] CONTENT = new byte[100];

    private Restart() {}

    /** Fills the servers, and measures their writes and their heap. */
    static Map<Figure, Double> measureFull(Site site, int files) throws Exception {
        Cluster cluster = site.cluster();
        fill(site, files);
        Map<Figure, Double> full = new Rates(site, Participant::write, 1)
                .measure(site.participants().take(CLIENTS), Rates.SETTLE_SECONDS, site.seconds());
        site.participants().close();
        long bytes = site.deployment().memoryBytes(cluster.process(cluster.leader()));
        full.put(Figure.MEMORY_KIB, bytes / BYTES_PER_KIB / files);
        return full;
    }

    /** A way to end a server. */
    interface Ending {
        void end(Cluster cluster, int server) throws InterruptedException;

        default void endAll(Cluster cluster) throws InterruptedException {
            for (int server : cluster.servers()) {
                end(cluster, server);
            }
        }
    }

    /** Starts servers that were filled and ended, and ends them again. */
    static Map<Figure, Double> measure(Site site, int files, Ending ending) throws Exception {
        try {
            return startAndRead(site, files);
        } finally {
            ending.endAll(site.cluster());
        }
    }

    private static Map<Figure, Double> startAndRead(Site site, int files) throws Exception {
        Cluster cluster = site.cluster();
        Usage before = Usage.now(cluster);
        cluster.startAll();
        if (!Waiting.until(() -> cluster.servers().stream().anyMatch(site.deployment()::isReady), PATIENCE)) {
            throw new IllegalStateException("no server answers after " + PATIENCE);
        }
        try (Client client = site.deployment().connect(1)) {
            client.read(file(files - 1)).toCompletableFuture().get(1, TimeUnit.MINUTES);
            Usage used = Usage.now(cluster).since(before);
            Map<Figure, Double> figures = Rates.cores(used);
            figures.put(Figure.SECONDS, used.seconds());
            figures.put(Figure.SERVER_CPU_SECONDS, used.servers());
            return figures;
        }
    }

    static void fill(Site site, int files) throws Exception {
        AtomicInteger next = new AtomicInteger();
        while (next.get() < files) {
            create(site, next, Math.min(FILES_OF_A_SESSION, files - next.get()));
            site.participants().close();
        }
    }

    /** Creates a few more than {@code files}, because many are in flight. */
    private static void create(Site site, AtomicInteger next, int files) throws Exception {
        Operation create = participant -> participant.client().create(file(next.getAndIncrement()), CONTENT);
        Tally tally = new Tally(WRITERS);
        tally.open();
        try (Crew crew = Crew.start(site.participants().take(WRITERS), create, Pace.FULL, IN_FLIGHT, tally)) {
            while (tally.operations() < files) {
                if (tally.lastFailure() != null) {
                    throw new IllegalStateException(
                            "only " + tally.operations() + " of " + files + " files could be created",
                            tally.lastFailure());
                }
                crew.work(0.01);
            }
        }
    }

    private static String file(int number) {
        return "data-" + number;
    }
}
