package io.lockservice.comparison.workload;

import io.lockservice.comparison.load.Pace;
import io.lockservice.comparison.load.Participant;
import io.lockservice.comparison.result.Figure;
import io.lockservice.comparison.system.Client;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;

/** How many services a second clients find by name, with the descriptions of all instances. */
record Resolving(String name, List<Integer> sizes) implements Workload {
    private static final int SERVICES = 50;
    private static final int INSTANCES = 40;
    private static final int REGISTRARS = 8;
    private static final String DESCRIPTION = "d".repeat(200);
    private static final int CALLS_BETWEEN_CLOCKS = 1_000;

    @Override
    public void measure(Site site, int clients) throws Exception {
        List<Participant> all = site.participants().take(Math.max(clients, REGISTRARS));
        register(all);
        Map<Figure, Double> figures = new Rates(site, Resolving::resolve, 1)
                .measure(clients, Pace.FULL, Rates.SETTLE_SECONDS, site.seconds());
        site.warm(name(), clients, figures);
        Optional<IntSupplier> copy = all.get(0).client().copy(service(0));
        if (copy.isPresent()) {
            site.warm("resolving-copy", 1, Map.of(Figure.PER_SECOND, lookUp(copy.get(), site.seconds())));
        }
        // The instances go with the clients that have registered them.
        site.participants().close();
    }

    private static void register(List<Participant> clients) throws Exception {
        for (int service = 0; service < SERVICES; service++) {
            List<CompletableFuture<?>> registered = new ArrayList<>();
            for (int instance = 0; instance < INSTANCES; instance++) {
                Client client = clients.get(instance % REGISTRARS).client();
                registered.add(client.register(service(service), "instance-" + instance, DESCRIPTION)
                        .toCompletableFuture());
            }
            for (CompletableFuture<?> each : registered) {
                each.get(1, TimeUnit.MINUTES);
            }
        }
    }

    private static String service(int number) {
        return "service-" + number;
    }

    private static CompletableFuture<?> resolve(Participant participant) {
        String service = service(ThreadLocalRandom.current().nextInt(SERVICES));
        return participant.client().resolve(service).toCompletableFuture().thenApply(Resolving::check);
    }

    private static int check(int instances) {
        if (instances != INSTANCES) {
            throw new IllegalStateException(instances + " instances instead of " + INSTANCES);
        }
        return instances;
    }

    /** One thread looks into memory. */
    private static double lookUp(IntSupplier copy, double seconds) {
        long beginNanos = System.nanoTime();
        long count = 0;
        long nanos;
        do {
            for (int i = 0; i < CALLS_BETWEEN_CLOCKS; i++) {
                check(copy.getAsInt());
            }
            count += CALLS_BETWEEN_CLOCKS;
            nanos = System.nanoTime() - beginNanos;
        } while (nanos < seconds * TimeUnit.SECONDS.toNanos(1));
        return (double) count * TimeUnit.SECONDS.toNanos(1) / nanos;
    }
}
