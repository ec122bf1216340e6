package io.lockservice.server.bus;

import io.lockservice.paxos.PaxosMessage;
import io.lockservice.process.Waiting;
import io.lockservice.replica.CellIdentity.Verdict;
import io.lockservice.replica.Message;
import io.lockservice.server.FreePorts;
import io.lockservice.server.config.CellConfig;
import io.lockservice.server.config.CellConfig.Member;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** The buses of one cell in this process, on free ports. */
final class Buses implements AutoCloseable {
    static final String CELL = "paris";
    private static final long STEP_MS = 5;

    private final CellConfig config;
    private final Map<Integer, ReplicaBus> open = new ConcurrentHashMap<>();
    private final Map<Integer, List<String>> received = new ConcurrentHashMap<>();

    Buses(int replicas) {
        this(CellConfig.of(CELL, members(replicas)));
    }

    Buses(CellConfig config) {
        this.config = config;
    }

    static List<Member> members(int replicas) {
        List<Integer> ports = FreePorts.take(replicas);
        return IntStream.rangeClosed(1, replicas)
                .mapToObj(id -> new Member(id, "127.0.0.1", ports.get(id - 1), 1))
                .toList();
    }

    CellConfig config() {
        return config;
    }

    ReplicaBus open(int replicaId, long incarnation) {
        return open(config, replicaId, incarnation);
    }

    /** Opens a replica with its own configuration. */
    ReplicaBus open(CellConfig seen, int replicaId, long incarnation) {
        ReplicaBus bus = Waiting.result(ReplicaBus.open(seen, replicaId, new Incarnation(incarnation, 7)));
        bus.receiver(
                (sender, messages) -> Verdict.ADMIT,
                (from, data, version, messages) ->
                        messages.forEach(message -> received(replicaId).add(from + ": " + message)));
        open.put(replicaId, bus);
        return bus;
    }

    void close(int replicaId) {
        ReplicaBus bus = open.remove(replicaId);
        if (bus != null) {
            Waiting.result(bus.close());
        }
    }

    /** The messages that a replica received, as {@code <from>: <message>}. */
    List<String> received(int replicaId) {
        return received.computeIfAbsent(replicaId, id -> new CopyOnWriteArrayList<>());
    }

    static Message message(long number) {
        return new Message.Consensus(new PaxosMessage.CatchUp(number));
    }

    static String line(int from, long number) {
        return from + ": " + message(number);
    }

    static PeerStatus peer(ReplicaBus bus, int peer) {
        return bus.status().peers().stream()
                .filter(status -> status.replicaId() == peer)
                .findFirst()
                .orElseThrow();
    }

    /** Repeats {@code step} on the event loop of the bus until {@code done}. */
    static void untilOn(ReplicaBus bus, Consumer<ReplicaBus> step, BooleanSupplier done) {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        Waiting.await("the buses are as wanted")
                .pollInterval(Duration.ofMillis(STEP_MS))
                .until(() -> {
                    runOn(bus, () -> {
                        if (done.getAsBoolean()) {
                            result.complete(true);
                        } else {
                            step.accept(bus);
                        }
                    });
                    return result.isDone();
                });
    }

    /** Sends a message to a peer in its own envelope. */
    static void send(ReplicaBus bus, int to, long number) {
        runOn(bus, () -> {
            bus.send(to, message(number));
            bus.flush();
        });
    }

    static void runOn(ReplicaBus bus, Runnable action) {
        Waiting.result(CompletableFuture.runAsync(action, task -> bus.context().runOnContext(onLoop -> task.run())));
    }

    @Override
    public void close() {
        List.copyOf(open.keySet()).forEach(this::close);
    }
}
