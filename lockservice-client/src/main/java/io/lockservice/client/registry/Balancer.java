package io.lockservice.client.registry;

import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Chooses the instance that serves a request. {@link Service#choose} calls it on the caller's thread, so it must
 * be thread-safe.
 */
@FunctionalInterface
public interface Balancer {
    /** Returns one of {@code instances}, or empty if the list is empty. */
    Optional<ServiceInstance> choose(List<ServiceInstance> instances);

    /**
     * Rotates through the instances. The first one is random, so that clients do not all start with the same instance. Create the balancer
     * once and reuse it, because it stores its position.
     */
    static Balancer roundRobin() {
        return roundRobin(new Random());
    }

    /** Rotates through the instances. {@code random} chooses the first one; tests can pass a seeded {@link Random}. */
    static Balancer roundRobin(Random random) {
        AtomicInteger turn = new AtomicInteger(random.nextInt());
        return instances -> instances.isEmpty()
                ? Optional.empty()
                : Optional.of(instances.get(Math.floorMod(turn.getAndIncrement(), instances.size())));
    }

    /** Chooses at random, in proportion to the instances' weights. */
    static Balancer weighted() {
        return weighted(new Random());
    }

    /** Chooses in proportion to the instances' weights. Tests can pass a seeded {@link Random}. */
    static Balancer weighted(Random random) {
        return instances -> {
            long total = instances.stream().mapToLong(ServiceInstance::weight).sum();
            long drawn = (long) (random.nextDouble() * total);
            for (ServiceInstance each : instances) {
                drawn -= each.weight();
                if (drawn < 0) {
                    return Optional.of(each);
                }
            }
            return Optional.empty();
        };
    }

    /**
     * Prefers instances with a given metadata entry, such as the caller's own {@code zone}. If no instance has it, all
     * are considered.
     *
     * @param key the metadata key to compare
     * @param value the caller's own value for that key
     * @param among chooses one of the remaining instances
     */
    static Balancer nearest(String key, String value, Balancer among) {
        return instances -> {
            List<ServiceInstance> near = instances.stream()
                    .filter(each -> value.equals(each.metadata().get(key)))
                    .toList();
            return among.choose(near.isEmpty() ? instances : near);
        };
    }
}
