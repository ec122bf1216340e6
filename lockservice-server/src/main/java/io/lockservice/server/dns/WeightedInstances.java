package io.lockservice.server.dns;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.ToIntFunction;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * The instances of a service, from which each reply gets a random selection. Instances with a higher weight are first
 * more often. Immutable.
 */
final class WeightedInstances {
    /**
     * Up to this number, all instances are sorted. If there are more, a selection is drawn, which limits the cost of a
     * query.
     */
    private static final int ALL_SORTED = 256;

    private static final int DRAWS_EACH = 4;

    /** In the order of the hashes of their names, which makes a ring. */
    private final List<InstanceRecords> all;

    private final int addresses;
    private final long[] weightsUpTo;

    WeightedInstances(List<InstanceRecords> targets) {
        this.all = targets.stream()
                .sorted(Comparator.comparingLong(each -> place(each.name())))
                .toList();
        this.addresses = (int) all.stream()
                .map(InstanceRecords::address)
                .filter(Objects::nonNull)
                .map(ByteBuffer::wrap)
                .distinct()
                .count();
        this.weightsUpTo = new long[all.size()];
        long sum = 0;
        for (int i = 0; i < weightsUpTo.length; i++) {
            sum += all.get(i).weight();
            weightsUpTo[i] = sum;
        }
    }

    boolean isEmpty() {
        return all.isEmpty();
    }

    int size() {
        return all.size();
    }

    /** How many different IP addresses the instances have. */
    int addresses() {
        return addresses;
    }

    /** The same on every replica. The multiplication spreads names that differ only at their end over the whole ring. */
    private static long place(String text) {
        return text.hashCode() * 0x9E3779B97F4A7C15L;
    }

    /**
     * As many instances as fit into the reply, and at most {@code limit}: those that follow the sender's position in the
     * ring. So senders get different subsets of a large service, and an instance that comes or goes replaces only one other.
     */
    List<InstanceRecords> keptFor(QuerySource source, int limit, ToIntFunction<InstanceRecords> bytes) {
        int first = firstAfter(place(source.address()));
        List<InstanceRecords> kept = new ArrayList<>();
        int leftBytes = source.roomBytes();
        while (kept.size() < Math.min(limit, all.size())) {
            InstanceRecords next = all.get((first + kept.size()) % all.size());
            leftBytes -= bytes.applyAsInt(next);
            if (leftBytes < 0) {
                break;
            }
            kept.add(next);
        }
        return kept;
    }

    private int firstAfter(long place) {
        int from = 0;
        int to = all.size();
        while (from < to) {
            int middle = (from + to) >>> 1;
            if (place(all.get(middle).name()) < place) {
                from = middle + 1;
            } else {
                to = middle;
            }
        }
        return from;
    }

    /**
     * Chooses up to {@code limit} instances in random order. For each position, the probability of an instance is its
     * share of the weight of those that are left.
     */
    List<InstanceRecords> choose(int limit, RandomGenerator random) {
        return all.size() <= Math.max(limit, ALL_SORTED)
                ? shuffled(all, random).subList(0, Math.min(limit, all.size()))
                : drawn(limit, random);
    }

    /**
     * The algorithm of Efraimidis and Spirakis: sorts by exponentially distributed random times whose rates are the
     * weights.
     */
    static List<InstanceRecords> shuffled(List<InstanceRecords> all, RandomGenerator random) {
        if (all.size() <= 1) {
            return all;
        }
        double[] times = all.stream()
                .mapToDouble(each -> -Math.log(1 - random.nextDouble()) / each.weight())
                .toArray();
        return IntStream.range(0, times.length)
                .boxed()
                .sorted(Comparator.comparingDouble(each -> times[each]))
                .map(all::get)
                .toList();
    }

    /** Draws instances by weight. Repeated draws do not count, and the number of draws is limited. */
    private List<InstanceRecords> drawn(int limit, RandomGenerator random) {
        Set<Integer> drawn = new LinkedHashSet<>();
        long total = weightsUpTo[weightsUpTo.length - 1];
        for (int i = 0; i < DRAWS_EACH * limit && drawn.size() < limit; i++) {
            int found = Arrays.binarySearch(weightsUpTo, random.nextLong(total) + 1);
            drawn.add(found < 0 ? -found - 1 : found);
        }
        // If a few instances have nearly all of the weight, the others are rarely drawn. Fill the remaining positions
        // with any of them.
        for (int next = random.nextInt(all.size()); drawn.size() < limit; next = (next + 1) % all.size()) {
            drawn.add(next);
        }
        List<InstanceRecords> chosen = new ArrayList<>(drawn.size());
        drawn.forEach(each -> chosen.add(all.get(each)));
        return chosen;
    }
}
