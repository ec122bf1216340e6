package io.lockservice.suites;

import static io.lockservice.client.testkit.LockServiceCell.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.Vertx;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the tests of Curator and kazoo. README.md describes the properties. */
@Tag("manual")
class SuitesTest {
    private static final Path OUTPUT = Path.of(System.getProperty("suites.output", "target/suites"));
    private static final Path RESULTS = OUTPUT.resolve("results.tsv");
    private static final String CHOICE = System.getProperty("suites", "quick");

    /** The tests sleep most of the time. */
    private static final int WORKERS = Integer.getInteger("suites.workers", 8);

    @Test
    @Timeout(value = 3, unit = TimeUnit.HOURS)
    void everyTestPassesOrIsListed(@TempDir Path temporary) throws Exception {
        Suites suites = new Suites(
                temporary, System.getProperty("suites.discovery", ""), Boolean.getBoolean("suites.curatorOnZooKeeper"));
        List<Group> groups = new ArrayList<>(suites.curator());
        groups.addAll(suites.kazoo());
        Names listed = Names.read(Path.of("listed.txt"));
        Names chosen = switch (CHOICE) {
            case "quick" -> Names.read(Path.of("quick.txt"));
            case "all" -> new Names(groups.stream().map(Group::name).toList());
            case "failed" -> Results.badIn(RESULTS);
            case "listed" -> listed;
            default -> new Names(List.of(CHOICE.split(",", -1)));
        };
        for (String name : chosen.all()) {
            assertTrue(
                    groups.stream().anyMatch(new Names(List.of(name))::hasTestOf),
                    "there is no class or file for " + name);
        }
        Files.createDirectories(OUTPUT);
        Results results = new Results(chosen, CHOICE.equals("listed") ? new Names(List.of()) : listed, RESULTS);

        PrintStream console = System.err;
        try (PrintStream log = new PrintStream(OUTPUT.resolve("cells.log").toFile(), UTF_8)) {
            System.setErr(log);
            runSideBySide(groups.stream().filter(chosen::hasTestOf).toList(), results);
        } finally {
            System.setErr(console);
        }

        System.out.println(results.counts());
        assertEquals("", String.join("\n", results.faults()), "the logs are in " + OUTPUT);
    }

    private static void runSideBySide(List<Group> groups, Results results) throws Exception {
        // A worker whose test hangs would not notice that this JVM has been stopped.
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(() -> ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly)));
        Vertx vertx = Vertx.vertx();
        ExecutorService pool = Executors.newFixedThreadPool(WORKERS);
        try {
            // The first cell loads the server's classes. That is slow while the workers start.
            new Ensemble(vertx, 1, 1_000, "", "").close();
            List<Future<?>> runs = new ArrayList<>();
            for (Group group : groups) {
                runs.add(pool.submit(() -> {
                    run(vertx, group, results);
                    return null;
                }));
            }
            for (Future<?> run : runs) {
                run.get();
            }
        } finally {
            pool.shutdownNow();
            await(vertx.close());
        }
    }

    /** A new worker goes on after a test that hung. */
    private static void run(Vertx vertx, Group group, Results results) throws IOException, InterruptedException {
        Path log = Files.writeString(OUTPUT.resolve(group.name() + ".log"), "");
        boolean gotFurther;
        do {
            gotFurther = new Worker(vertx, group, results, log).run();
        } while (gotFurther && results.isOpen(group));
    }
}
