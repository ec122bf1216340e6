package io.lockservice.client.languages;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** A driver for each language. They take each step together, so that one fault of the cell serves all of them. */
final class Drivers implements AutoCloseable {
    private final List<Driver> all = new ArrayList<>();

    interface Step {
        void take(Driver driver) throws Exception;
    }

    Drivers(Driver.Settings settings) throws IOException, InterruptedException {
        this(Language.LIBRARIES, settings);
    }

    Drivers(List<Language> languages, Driver.Settings settings) throws IOException, InterruptedException {
        for (Language each : languages) {
            all.add(new Driver(each, each.sources(), settings));
        }
    }

    List<Driver> all() {
        return all;
    }

    void each(Step step) throws InterruptedException {
        each(all, step);
    }

    /** Lets these drivers take a step at once, and reports all that fail. */
    static void each(List<Driver> all, Step step) throws InterruptedException {
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            each(all, step, threads);
        } finally {
            threads.shutdownNow();
        }
    }

    private static void each(List<Driver> all, Step step, ExecutorService threads) throws InterruptedException {
        List<Future<Driver>> steps = new ArrayList<>();
        for (Driver each : all) {
            steps.add(threads.submit(() -> {
                step.take(each);
                return each;
            }));
        }
        List<AssertionError> failures = new ArrayList<>();
        for (int i = 0; i < steps.size(); i++) {
            try {
                steps.get(i).get();
            } catch (ExecutionException failed) {
                failures.add(new AssertionError(failed.getCause() + " in " + all.get(i), failed));
            }
        }
        if (!failures.isEmpty()) {
            failures.stream().skip(1).forEach(failures.get(0)::addSuppressed);
            throw failures.get(0);
        }
    }

    @Override
    public void close() {
        all.forEach(Driver::close);
    }
}
