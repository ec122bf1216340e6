package io.lockservice.client.evidence;

import io.lockservice.client.ClientOptions;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.LockServiceException;
import io.lockservice.client.Operation;
import io.lockservice.client.Session;
import io.lockservice.client.SessionOptions;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Offers a cell of three processes more sessions than it can keep, through the Java client. Then it kills the leader, so that all
 * clients reconnect at once. At last it closes half of the clients and opens sessions again. Prints a line every five seconds. Fails if a
 * session is lost, if the leader changes by itself, or if the cell does not recover.
 *
 * <p>Arguments: sessions (300000), seconds for which they are offered (60), clients (100), and lines for {@code cell.yaml}.
 */
public final class TooManySessions {
    private static final int OPENING_AT_EACH_CLIENT = 20;
    private static final long STEP_SECONDS = 5;
    private static final long RECOVERY_SECONDS = 40;
    private static final List<String> JVM_OPTIONS =
            List.of("-XX:TieredStopAtLevel=4", "-XX:-UseSerialGC", "-XX:+UseG1GC", "-XX:MaxGCPauseMillis=50", "-Xmx3g");

    private final ReplicaProcesses cell;
    private final List<LockServiceClient> clients;
    private final LockServiceClient observer;
    private final Queue<Session> opened = new ConcurrentLinkedQueue<>();
    private final Map<String, Integer> refusals = new ConcurrentHashMap<>();
    private final AtomicInteger wanted = new AtomicInteger();
    private final long startNanos = System.nanoTime();
    private volatile boolean isOffering;

    private TooManySessions(ReplicaProcesses cell, Vertx vertx, int clientCount) {
        this.cell = cell;
        this.observer = LockServiceClient.connect(cell.urls());
        this.clients = IntStream.range(0, clientCount)
                .mapToObj(each ->
                        LockServiceClient.connect(ClientOptions.of(cell.urls()).vertx(vertx)))
                .toList();
    }

    /** Runs the load, and exits with status 1 if a check fails. */
    public static void main(String... arguments) throws Exception {
        int sessions = arguments.length > 0 ? Integer.parseInt(arguments[0]) : 300_000;
        int seconds = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 60;
        int clients = arguments.length > 2 ? Integer.parseInt(arguments[2]) : 100;
        String yaml = String.join("\n", Stream.of(arguments).skip(3).toList());
        Path directory = Files.createTempDirectory("too-many-sessions");
        boolean isSound;
        try (ReplicaProcesses cell = new ReplicaProcesses(directory, yaml, JVM_OPTIONS)) {
            ReplicaProcesses.ALL.forEach(cell::start);
            new CellStatus(cell).awaitAllReady();
            Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(2).setPreferNativeTransport(true));
            isSound = new TooManySessions(cell, vertx, clients).run(sessions, seconds);
        }
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path each : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(each);
            }
        }
        System.out.println(isSound ? "ok" : "FAILED");
        // To close the sessions one by one would take long, and their cell is gone.
        Runtime.getRuntime().halt(isSound ? 0 : 1);
    }

    private boolean run(int sessions, int seconds) throws Exception {
        long epoch = look("start").epoch();
        offer(sessions, clients);
        Seen seen = watch("offered", seconds);
        isOffering = false;
        boolean isSound = seen.lost() == 0 && seen.epoch() == epoch;

        cell.kill(List.of(new CellStatus(cell).leader()));
        seen = watch("leader killed", RECOVERY_SECONDS);
        isSound &= seen.lost() == 0 && seen.unsafe() == 0 && seen.epoch() == epoch + 1;

        List<LockServiceClient> staying = clients.subList(0, clients.size() / 2);
        opened.removeIf(session -> {
            boolean leaves = !staying.contains(session.client());
            if (leaves) {
                session.stopRenewal();
            }
            return leaves;
        });
        int kept = opened.size();
        offer(kept / 10, staying);
        seen = watch("half gone", RECOVERY_SECONDS / 2);
        return isSound && seen.lost() == 0 && opened.size() >= kept + kept / 10 && seen.epoch() == epoch + 1;
    }

    private void offer(int sessions, List<LockServiceClient> by) {
        wanted.set(sessions);
        isOffering = true;
        by.forEach(client -> IntStream.range(0, OPENING_AT_EACH_CLIENT).forEach(each -> openNext(client)));
    }

    private void openNext(LockServiceClient client) {
        if (wanted.decrementAndGet() >= 0) {
            open(client);
        }
    }

    private void open(LockServiceClient client) {
        if (!isOffering) {
            return;
        }
        client.openSession(SessionOptions.named("many")).onComplete((session, failure) -> {
            if (session != null) {
                opened.add(session);
                openNext(client);
            } else {
                String why = failure instanceof LockServiceException refusal ? refusal.code() : String.valueOf(failure);
                refusals.merge(why, 1, Integer::sum);
                open(client);
            }
        });
    }

    private record Seen(long epoch, long unsafe, long lost) {}

    private Seen watch(String phase, long seconds) throws Exception {
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        Seen seen;
        do {
            TimeUnit.SECONDS.sleep(STEP_SECONDS);
            seen = look(phase);
        } while (System.nanoTime() - endNanos < 0);
        return seen;
    }

    private Seen look(String phase) throws Exception {
        long askedNanos = System.nanoTime();
        var state = observer.execute(Operation.get("/v1/cell"))
                .toCompletionStage()
                .toCompletableFuture()
                .get()
                .json();
        long answerMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - askedNanos);
        Seen seen = new Seen(state.path("epoch").asLong(), count(Session.State.JEOPARDY), count(Session.State.EXPIRED));
        System.out.printf(
                "%3d s, %s: %d opened, %d in the cell, %d in jeopardy, %d lost, epoch %d, a read took %d ms, given up %s%n",
                TimeUnit.NANOSECONDS.toSeconds(askedNanos - startNanos),
                phase,
                opened.size(),
                state.path("sessions").asLong(),
                seen.unsafe(),
                seen.lost(),
                seen.epoch(),
                answerMs,
                new TreeMap<>(refusals));
        return seen;
    }

    private long count(Session.State state) {
        return opened.stream().filter(session -> session.state() == state).count();
    }
}
