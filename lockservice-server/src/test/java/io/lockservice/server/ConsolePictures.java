package io.lockservice.server;

import io.lockservice.check.Check;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Takes the manual's pictures of the console, from a cell of three replicas under load. The name does not end in "Test", so this
 * class runs only with {@code -Dtest=ConsolePictures}.
 */
class ConsolePictures {
    private static final Path IMAGES = Path.of("../docs/images");
    private static final String SESSION = "Lockservice-Session";

    /** Long enough to fill the shortest span of the charts. */
    private static final Duration LOAD = Duration.ofSeconds(340);

    private static final int WORKERS = 6;

    @Test
    @Timeout(600)
    void take(@TempDir Path directory) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(WORKERS);
        try (Browser browser = new Browser(Files.createDirectory(directory.resolve("browser")));
                LocalReplicas cell = new LocalReplicas(directory, 3, "")) {
            cell.start(1, 2, 3);
            cell.awaitReady(1, 2, 3);
            long endNanos = System.nanoTime() + LOAD.toNanos();
            List<Callable<Long>> workers = new ArrayList<>();
            for (int i = 1; i <= WORKERS; i++) {
                String session = campaign(cell, i);
                String job = "/ls/local/jobs/shard-" + i;
                workers.add(() -> work(cell, session, job, endNanos));
            }
            for (Future<Long> rounds : threads.invokeAll(workers)) {
                Check.that(rounds.get() > 0, "each worker has worked");
            }
            browser.open(cell.replica(1).url());
            browser.show(1440, 800, "light");
            save(browser, "", "Requests a second", "overview-light.png");
            browser.show(1440, 640, "dark");
            save(browser, "locks/ls/test/billing/leader", "Release by force", "lock-dark.png");
            browser.show(360, 640, "light");
            save(browser, "locks", "shard-1", "locks-phone.png");
        } finally {
            threads.shutdownNow();
        }
    }

    /** Opens the session of a worker, which registers as an instance and queues for the leader's lock. */
    private static String campaign(LocalReplicas cell, int worker) throws Exception {
        String opened =
                send(cell, "POST", "/v1/sessions", "{\"client\":\"billing-%d\",\"leaseMs\":600000}".formatted(worker));
        String session = new JsonObject(opened).getString("session");
        String instance = "{\"address\":\"127.0.0.1\",\"port\":%d}".formatted(8080 + worker);
        send(cell, "PUT", "/v1/services/billing/" + worker, instance, SESSION, session);
        send(cell, "PUT", "/v1/locks/ls/local/billing/leader", "{\"waitMs\":1,\"keepPlace\":true}", SESSION, session);
        return session;
    }

    /** Locks, writes, reads and releases until the time is over, and keeps the lock at the end. Returns the number of rounds. */
    private static long work(LocalReplicas cell, String session, String job, long endNanos) throws Exception {
        for (long round = 0; ; round++) {
            send(cell, "PUT", "/v1/locks" + job, "{\"note\":\"batch " + round + "\"}", SESSION, session);
            if (System.nanoTime() - endNanos >= 0) {
                return round;
            }
            send(cell, "PUT", "/v1/files" + job + "-progress", Long.toString(round));
            send(cell, "GET", "/v1/services/billing", "");
            send(cell, "DELETE", "/v1/locks" + job, "", SESSION, session);
        }
    }

    private static String send(LocalReplicas cell, String method, String path, String body, String... headers)
            throws Exception {
        var reply = cell.send(1, method, path, body, headers);
        Check.that(reply.statusCode() < 300, reply.body());
        return reply.body();
    }

    private static void save(Browser browser, String page, String text, String image) throws Exception {
        browser.run("location.hash = '#/" + page + "'");
        browser.await(text);
        browser.save(IMAGES.resolve(image));
    }
}
