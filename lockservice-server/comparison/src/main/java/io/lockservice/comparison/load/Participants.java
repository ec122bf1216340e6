package io.lockservice.comparison.load;

import io.lockservice.comparison.system.Deployment;
import io.lockservice.comparison.system.Limits;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** The clients of a cluster. They stay connected from one measurement to the next. */
public final class Participants implements AutoCloseable {
    private static final int AT_ONCE = 16;
    private static final int ANY_SERVER = 0;
    private static final long PATIENCE_SECONDS = 60;

    private final Deployment deployment;

    /** The clients by the server at which they stay. */
    private final Map<Integer, List<Participant>> byServer = new HashMap<>();

    private int last;

    /** Connects nobody yet. */
    public Participants(Deployment deployment) {
        this.deployment = deployment;
    }

    /** Returns {@code count} clients, and connects those that are missing. */
    public List<Participant> take(int count) throws ExecutionException, InterruptedException {
        return at(ANY_SERVER, count);
    }

    /** The same for clients that stay at these servers, equally many at each. */
    public List<Participant> spread(List<Integer> servers, int count) throws ExecutionException, InterruptedException {
        List<Participant> all = new ArrayList<>();
        for (int server : servers) {
            all.addAll(at(server, Math.max(1, count / servers.size())));
        }
        return all;
    }

    private List<Participant> at(int server, int count) throws ExecutionException, InterruptedException {
        List<Participant> connected = byServer.computeIfAbsent(server, _ -> new ArrayList<>());
        Limits.checkConnections(count);
        int first = last + 1;
        last += Math.max(0, count - connected.size());
        connected.addAll(inParallel(IntStream.rangeClosed(first, last)
                .<Callable<Participant>>mapToObj(number -> () -> connect(server, number))
                .toList()));
        return List.copyOf(connected.subList(0, count));
    }

    private Participant connect(int server, int number) throws Exception {
        Participant participant = new Participant(
                number, server == ANY_SERVER ? deployment.connect(number) : deployment.connectTo(server, number));
        participant.create().toCompletableFuture().get(PATIENCE_SECONDS, TimeUnit.SECONDS);
        return participant;
    }

    /** Disconnects all clients. */
    @Override
    public void close() {
        List<Participant> connected =
                byServer.values().stream().flatMap(List::stream).toList();
        byServer.clear();
        try {
            inParallel(connected.stream()
                    .<Callable<Boolean>>map(each -> () -> {
                        each.client().close();
                        return true;
                    })
                    .toList());
        } catch (ExecutionException e) {
            throw new IllegalStateException("a client cannot be closed", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static <T> List<T> inParallel(List<Callable<T>> tasks) throws ExecutionException, InterruptedException {
        ExecutorService threads = Executors.newFixedThreadPool(AT_ONCE);
        try {
            List<T> results = new ArrayList<>();
            for (Future<T> each : threads.invokeAll(tasks)) {
                results.add(each.get());
            }
            return results;
        } finally {
            threads.shutdownNow();
        }
    }
}
