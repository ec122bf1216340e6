package io.lockservice.client.soak;

import static io.lockservice.process.Waiting.result;
import static io.lockservice.process.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.LockService;
import io.lockservice.client.certs.Subject;
import io.lockservice.process.CellProcesses;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.net.OpenSSLEngineOptions;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Creates the programs of the ordinary day, lets them take a step together, and keeps their times and errors. */
final class Fleet implements AutoCloseable {
    private static final List<String> TEAMS =
            IntStream.range(0, 10).mapToObj(each -> "team-" + each).toList();

    /** A program uses the Java client if its number is a multiple of this prime, which gives each team one. */
    private static final int JAVA_EVERY = 101;

    private final SoakCell cell;
    private final Vertx vertx = Vertx.vertx(new VertxOptions().setWorkerPoolSize(40));
    private final Context loop = vertx.getOrCreateContext();
    private final List<HttpClientAgent> agents;
    private final Handshakes handshakes = new Handshakes();
    private final Map<String, InstanceStream.Event> events = new HashMap<>();
    private final List<LockService> clients = new ArrayList<>();
    private final Map<String, List<Long>> times = new LinkedHashMap<>();
    private final Map<String, Integer> errors = new ConcurrentHashMap<>();

    Fleet(SoakCell cell) {
        this.cell = cell;
        cell.certificates.renew(TEAMS.stream().map(Subject::client).toList());
        agents = TEAMS.stream().map(this::agent).toList();
    }

    private HttpClientAgent agent(String team) {
        return vertx.createHttpClient(new HttpClientOptions()
                .setSsl(true)
                .setSslEngineOptions(new OpenSSLEngineOptions())
                .setMaxChunkSize(1 << 20)
                .setTrustOptions(new PemTrustOptions()
                        .addCertPath(cell.certificates.authority().toString()))
                .setKeyCertOptions(new PemKeyCertOptions()
                        .setCertPath(cell.certificates.certificate(team).toString())
                        .setKeyPath(cell.certificates.key(team).toString())));
    }

    /** The replicas that a program is given. Every third group of three gets the observer, so that the voters have equal shares. */
    List<Integer> replicasOf(int number) {
        return cell.members.contains(SoakCell.OBSERVER) && number / 3 % 3 == 0
                ? List.of(SoakCell.OBSERVER)
                : CellProcesses.ALL;
    }

    /** The number decides the program's team, replica and client. */
    Program create(int number, String id) {
        int team = number % TEAMS.size();
        List<Integer> replicas = replicasOf(number);
        if (number % JAVA_EVERY != 0) {
            List<Integer> ports = replicas.stream()
                    .map(each -> cell.processes.uri(each, "").getPort())
                    .toList();
            return new HttpProgram(
                    id, vertx, () -> new Line(agents.get(team), handshakes, ports, number), events, this::count);
        }
        LockService client = cell.client(TEAMS.get(team), id)
                .urls(cell.urls(replicas))
                .lease(Program.PATIENCE)
                .timeout(Program.PATIENCE)
                .connect();
        clients.add(client);
        return new JavaProgram(id, vertx, client);
    }

    /** Lets all these programs take the step at once. Fails if any program has had an error since the last step. */
    void step(String name, List<Program> programs, Function<Program, Future<?>> action) {
        long startNanos = System.nanoTime();
        List<Long> ms = times.computeIfAbsent(name, first -> new ArrayList<>());
        result(Future.all(List.copyOf(begin(
                        programs,
                        each -> action.apply(each)
                                .andThen(ended -> ms.add((System.nanoTime() - startNanos) / 1_000_000))
                                .onFailure(failure -> count(failure.toString()))
                                .otherwiseEmpty())
                .values())));
        assertNoErrors("the step '" + name + "'");
    }

    /** Begins an action of each program, and does not wait for its end. */
    Map<Program, Future<?>> begin(List<Program> programs, Function<Program, Future<?>> action) {
        Promise<Map<Program, Future<?>>> begun = Promise.promise();
        loop.runOnContext(now -> {
            Map<Program, Future<?>> actions = new LinkedHashMap<>();
            programs.forEach(each -> actions.put(each, action.apply(each)));
            begun.complete(actions);
        });
        return result(begun.future());
    }

    int replicaOf(Program program) {
        Promise<Integer> replica = Promise.promise();
        loop.runOnContext(now -> program.replica().onComplete(replica));
        return result(replica.future());
    }

    private void count(String error) {
        errors.merge(error, 1, Integer::sum);
    }

    void assertNoErrors(String moment) {
        assertEquals(Map.of(), errors, "the errors up to " + moment + ", and their counts");
    }

    /** Prints and forgets the errors of a time in which a replica was down. */
    void excuseErrors() {
        until("the programs have connected again", handshakes::areDone);
        errors.forEach((error, count) -> System.out.println("  " + count + " times: " + error));
        errors.clear();
    }

    @Override
    public void close() {
        // After a failure each client waits for its lock's work, so they close together.
        result(Future.join(clients.stream()
                .map(each -> vertx.executeBlocking(Executors.callable(each::close), false))
                .toList()));
        // Programs that still run fail while their connections close.
        vertx.exceptionHandler(closed -> {});
        result(vertx.close());
        System.out.printf("%-10s %8s %10s %10s%n", "step", "count", "median ms", "99th ms");
        times.values().removeIf(List::isEmpty);
        times.forEach((name, ms) -> {
            ms.sort(null);
            System.out.printf(
                    "%-10s %8d %10d %10d%n", name, ms.size(), ms.get(ms.size() / 2), ms.get(ms.size() * 99 / 100));
        });
    }
}
