package io.lockservice.example.settings;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.LockServiceException;
import io.lockservice.client.Operation;
import io.lockservice.client.Session;
import io.lockservice.client.SessionOptions;
import io.lockservice.client.node.EventType;
import io.lockservice.client.node.Nodes;
import io.lockservice.client.node.OpenOptions;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.EnumSet;
import java.util.concurrent.TimeUnit;

/** Instances read a file for every request, from a copy in memory. Once a write has returned, none of them reads the old value. */
public final class Settings {
    private static final String LOCAL_CELL = "http://127.0.0.1:7301,http://127.0.0.1:7302,http://127.0.0.1:7303";
    private static final String DIRECTORY = "/ls/local/examples";
    private static final String FILE = DIRECTORY + "/settings";

    /** If an instance dies, the next write waits this long for it. */
    private static final long LEASE_MS = 5_000;

    /** Closing the client makes calls fail. That is no reason to complain, or to start again. */
    private static volatile boolean stopping;

    private Settings() {}

    public static void main(String[] arguments) throws InterruptedException {
        LockServiceClient client = LockServiceClient.connect(
                System.getenv().getOrDefault("LOCKSERVICE_CELL", LOCAL_CELL).split(","));
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(client)));
        if (arguments.length == 2 && arguments[0].equals("set")) {
            set(client, arguments[1]);
        } else if (arguments.length == 1 && arguments[0].equals("serve")) {
            serve(client);
        } else {
            System.err.println("usage: settings.jar serve | set VALUE");
            System.exit(2);
        }
    }

    private static void stop(LockServiceClient client) {
        stopping = true;
        client.close();
    }

    /** The cell answers when every instance has dropped its copy. So the deadline must be longer than their leases. */
    private static void set(LockServiceClient client, String value) {
        Operation write = Operation.put("/v1/files" + FILE + "?parents=true").withBody(Buffer.buffer(value));
        client.execute(write.withinMs(4 * LEASE_MS)).await();
        System.out.println("every instance now reads " + value);
    }

    /** Copies and events belong to a session. After a failure this instance starts again with a new one. */
    private static void serve(LockServiceClient client) throws InterruptedException {
        SessionOptions options =
                SessionOptions.named("settings").withLeaseMs(LEASE_MS).withCache();
        while (!stopping) {
            try {
                Session session = client.openSession(options).await();
                try {
                    watch(Nodes.of(session));
                    answerRequests(Nodes.of(session));
                } finally {
                    session.close();
                }
            } catch (LockServiceException failure) {
                if (!stopping) {
                    System.out.println("the settings are unknown: " + failure.getMessage());
                    Thread.sleep(1_000);
                }
            }
        }
    }

    /** Reads need no events. Use them to react to the newest value, for example to resize a pool. */
    private static void watch(Nodes nodes) throws InterruptedException {
        nodes.makeDirectories(DIRECTORY).await();
        OpenOptions options = OpenOptions.reading()
                .creating(OpenOptions.Creation.file("color=blue".getBytes(StandardCharsets.UTF_8)))
                .withEvents(EnumSet.of(EventType.CONTENT_CHANGED), event -> announce(nodes));
        nodes.open(FILE, options).await();
        announce(nodes);
    }

    /** Events arrive on the client's thread, which must not wait. */
    private static void announce(Nodes nodes) {
        nodes.getContentsAndStat(FILE)
                .future()
                .onSuccess(file -> System.out.println("the settings are " + file.text()));
    }

    /** Stands for a busy server: a burst of requests each second, and each request reads the file. */
    private static void answerRequests(Nodes nodes) throws InterruptedException {
        int requests = 200_000;
        while (true) {
            long startNanos = System.nanoTime();
            String value = "";
            for (int i = 0; i < requests; i++) {
                value = nodes.getContentsAndStat(FILE).await().text();
            }
            long perSecond = requests * TimeUnit.SECONDS.toNanos(1) / (System.nanoTime() - startNanos);
            System.out.printf(
                    "read %s, %,d times a second; reads from the cell so far: %d%n",
                    value, perSecond, nodes.cacheStats().misses());
            Thread.sleep(1_000);
        }
    }
}
