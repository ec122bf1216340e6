package io.lockservice.client.soak;

import static io.lockservice.process.Waiting.await;
import static io.lockservice.process.Waiting.result;
import static io.lockservice.process.Waiting.until;

import io.lockservice.client.languages.PrintedProxy;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The life of one program, which is the same in all languages. A thread of its own gives the commands to its {@link Host}. */
final class Program {
    static final String SETTING = "/ls/local/app/setting";
    static final String DIRECTORY = "/ls/local/app/jobs";
    static final int JOBS = 200;
    static final String JOB = "waiting";

    private static final long READ_EVERY_MS = 10_000;
    private static final long LOCK_EVERY_MS = 20_000;

    final String id;
    final Role role;
    private final Host host;
    private final Tally tally;
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final Map<String, Set<String>> seen = new ConcurrentHashMap<>();
    private final Set<String> held = ConcurrentHashMap.newKeySet();
    private String sequencer = "";

    /** What a deployment keeps. The program offers {@code service}, and follows that and {@code used}. */
    record Role(Kind kind, String team, Way way, String service, String used) {}

    /** The addresses that a program is given. Behind a proxy it learns no others, so that it cannot bypass the proxy. */
    record Way(String urls, @Nullable PrintedProxy proxy) {}

    Program(String id, Role role, Host host, Tally tally) {
        this.id = id;
        this.role = role;
        this.host = host;
        this.tally = tally;
    }

    /** Completes when the program holds its own lock, is registered, and has heard from its three watches. Then its steady work begins. */
    CompletableFuture<?> start(SoakCell cell, Random random) {
        long startNanos = System.nanoTime();
        long phaseMs = random.nextLong(LOCK_EVERY_MS);
        host.listen(id, this::hear);
        return run(() -> {
            List<String> open = new ArrayList<>(List.of("open", role.way().urls()));
            open.addAll(cell.credentials(role.team()));
            open.add(Boolean.toString(role.way().proxy() == null));
            insist(open.toArray(String[]::new));
            held.add(ownLock());
            sequencer = insist("hold", ownLock());
            insist("register", role.service());
            if (campaigns()) {
                insist("campaign", election());
            }
            insist("watch", SETTING);
            insist("follow", role.service());
            insist("follow", role.used());
            until(id + " has heard from its three watches", seen::keySet, names -> names.size() == 3);
            tally.ended("start", startNanos);
            repeat(this::read, phaseMs, READ_EVERY_MS);
            repeat(this::lock, phaseMs, LOCK_EVERY_MS);
        });
    }

    /** Repeats a command until it succeeds. Each failure counts as an error. */
    private String insist(String... words) {
        return await(id + " can " + words[0])
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> host.ask(id, words), Optional::isPresent)
                .orElseThrow();
    }

    private void repeat(Runnable work, long phaseMs, long everyMs) {
        Runnable reporting = () -> {
            try {
                work.run();
            } catch (AssertionError stuck) {
                tally.fault(role.kind(), id + " is stuck: " + stuck);
                throw stuck;
            }
        };
        var _ = thread.scheduleWithFixedDelay(reporting, phaseMs % everyMs, everyMs, TimeUnit.MILLISECONDS);
    }

    CompletableFuture<?> listAndLock() {
        return run(() -> {
            expect(Integer.toString(JOBS), "list", DIRECTORY);
            lock();
        });
    }

    CompletableFuture<?> readAndLock() {
        return run(() -> {
            read();
            lock();
        });
    }

    private void read() {
        expect(JOB, "read", DIRECTORY + "/0");
    }

    private void lock() {
        call("lock", "/ls/local/app/shared/" + role.service()).ifPresent(token -> tally.granted(role.kind(), token));
    }

    private void expect(String wanted, String command, String name) {
        call(command, name)
                .filter(got -> !got.equals(wanted))
                .ifPresent(got -> tally.fault(role.kind(), command + " returns " + got + " instead of " + wanted));
    }

    private Optional<String> call(String... words) {
        long startNanos = System.nanoTime();
        Optional<String> answer = host.ask(id, words);
        tally.ended(words[0], startNanos);
        return answer;
    }

    /** The id of the replica that gets its reads. */
    int replica() {
        String status = result(thread.submit(() -> insist("get", "/v1/cell?consistency=stale")));
        return new JsonObject(status).getInteger("replica");
    }

    /** First asks the cell about the program's own lock, because the client may have missed a loss. */
    CompletableFuture<?> stop(SoakCell cell) {
        return run(() -> {
            thread.shutdown();
            if (!cell.isValid(sequencer)) {
                lose(ownLock());
            }
            host.stopListening(id);
            call("close");
        });
    }

    /** Gives no more commands. */
    void abandon() {
        thread.shutdownNow();
    }

    /** The digest of a file or the instances of a service, as far as this program has heard. */
    Set<String> sees(String name) {
        return seen.getOrDefault(name, Set.of());
    }

    /** Only the clients register again after the loss of a session. */
    boolean offers(String service) {
        return role.service().equals(service) && (role.kind() != Kind.HTTP || held.contains(ownLock()));
    }

    boolean campaigns() {
        return role.kind() != Kind.HTTP;
    }

    boolean leads() {
        return held.contains(election());
    }

    private void hear(String event, String text) {
        switch (event) {
            case "leads" -> held.add(text);
            case "lost" -> lose(text);
            default -> {
                List<String> words = List.of(text.split(" ", -1));
                seen.put(words.get(0), Set.copyOf(words.subList(1, words.size())));
            }
        }
    }

    private void lose(String lock) {
        if (held.remove(lock)) {
            tally.lost(role.kind(), lock);
        }
    }

    private String ownLock() {
        return "/ls/local/app/own/" + id;
    }

    private String election() {
        return "/ls/local/app/leader/" + role.service();
    }

    private CompletableFuture<?> run(Runnable work) {
        return CompletableFuture.runAsync(work, thread);
    }
}
