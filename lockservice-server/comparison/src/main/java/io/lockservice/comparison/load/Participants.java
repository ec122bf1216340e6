package io.lockservice.comparison.load;

import io.lockservice.comparison.system.Deployment;
import io.lockservice.comparison.system.Limits;
import java.util.ArrayList;
import java.util.List;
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
    private static final long PATIENCE_SECONDS = 60;

    private final Deployment deployment;
    private final List<Participant> connected = new ArrayList<>();
    private int last;

    /** Connects nobody yet. */
    public Participants(Deployment deployment) {
        this.deployment = deployment;
    }

    /** Returns {@code count} clients, and connects those that are missing. */
    public List<Participant> take(int count) throws ExecutionException, InterruptedException {
        Limits.checkConnections(count);
        int first = last + 1;
        last += Math.max(0, count - connected.size());
        connected.addAll(inParallel(IntStream.rangeClosed(first, last)
                .<Callable<Participant>>mapToObj(number -> () -> connect(number))
                .toList()));
        return List.copyOf(connected.subList(0, count));
    }

    private Participant connect(int number) throws Exception {
        Participant participant = new Participant(number, deployment.connect(number));
        participant.create().toCompletableFuture().get(PATIENCE_SECONDS, TimeUnit.SECONDS);
        return participant;
    }

    /** Disconnects all clients. */
    @Override
    public void close() {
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
        connected.clear();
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
