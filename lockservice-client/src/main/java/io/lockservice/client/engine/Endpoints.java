package io.lockservice.client.engine;

import io.lockservice.client.Backoff;
import io.lockservice.client.Loop;
import io.lockservice.client.transport.Address;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The replicas that a client knows, and which of them to ask next: the leader if it is known and has not failed recently, else
 * the replica that worked last, else the others in order, those with the fewest failures first. A replica that failed is avoided for a time that doubles with each
 * failure. All operations of a client share this state. Confined to the loop.
 */
final class Endpoints {
    private static final long FIRST_BACKOFF_MS = 50;
    private static final long FIRST_DETOUR_MS = 1_000;
    private static final long MAX_DETOUR_MS = 30_000;

    private final Loop loop;
    private final List<Endpoint> endpoints = new CopyOnWriteArrayList<>();
    private final int seeds;
    private final Backoff backoff;
    private final Backoff detour;
    private Endpoint current;
    private @Nullable Endpoint leader;

    Endpoints(Loop loop, List<Address> seeds, long maxBackoffMs, Random random) {
        this.loop = loop;
        seeds.forEach(address -> endpoints.add(new Endpoint(address)));
        this.seeds = seeds.size();
        this.current = endpoints.get(0);
        this.backoff = new Backoff(FIRST_BACKOFF_MS, maxBackoffMs, random);
        this.detour = new Backoff(FIRST_DETOUR_MS, MAX_DETOUR_MS, random);
    }

    int size() {
        return endpoints.size();
    }

    /** The replica to ask. If no replica is ready, the one whose pause ends first. It is among {@code passed} only if all replicas are. */
    Address best(Set<Address> passed) {
        long nowNanos = loop.elapsedNanos();
        if (leader != null && !passed.contains(leader.address) && leader.isWorthADetour(nowNanos)) {
            return leader.address;
        }
        List<Endpoint> inTurn = new ArrayList<>(endpoints);
        Collections.rotate(inTurn, -inTurn.indexOf(current));
        Comparator<Endpoint> order = Comparator.comparing(each -> passed.contains(each.address));
        order = order.thenComparingLong(each -> each.waitNanos(nowNanos)).thenComparingInt(each -> each.failures);
        return Collections.min(inTurn, order).address;
    }

    /** The time until the best replica is ready. */
    long waitMs() {
        return Loop.ceilMs(Objects.requireNonNull(find(best(Set.of()))).waitNanos(loop.elapsedNanos()));
    }

    boolean hasOtherThan(Set<Address> asked) {
        return !asked.containsAll(all());
    }

    /** The replica answered. It replaces the current one if that is failing. */
    void succeeded(Address address) {
        Endpoint found = find(address);
        if (found != null) {
            found.failures = 0;
            if (current.failures > 0) {
                current = found;
            }
        }
    }

    /**
     * The attempt sent at {@code sentNanos} failed. Failures of concurrent attempts count once: a thousand calls lost with one
     * replica are a single failure.
     */
    void failed(Address address, long sentNanos) {
        long nowNanos = loop.elapsedNanos();
        Endpoint found = find(address);
        if (found == null || (found.failures > 0 && sentNanos - found.failedAtNanos < 0)) {
            return;
        }
        found.failures++;
        found.failedAtNanos = nowNanos;
        found.notBeforeNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(backoff.delayMs(found.failures));
        found.detourUntilNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(detour.delayMs(found.failures));
    }

    /** Whether this address was configured or added. */
    boolean knows(Address address) {
        return find(address) != null;
    }

    List<Address> all() {
        return endpoints.stream().map(each -> each.address).toList();
    }

    /** The addresses before the replica in use. None while that fails too, because calls then ask all replicas anyway. */
    List<Address> beforeCurrent() {
        return current.failures > 0 ? List.of() : all().subList(0, endpoints.indexOf(current));
    }

    /** The addresses that were added. Thread-safe. */
    List<Address> added() {
        return endpoints.stream().skip(seeds).map(each -> each.address).toList();
    }

    /** Adds a member that the client has reached. */
    void add(Address address) {
        if (!knows(address)) {
            endpoints.add(new Endpoint(address));
        }
    }

    /** Forgets the added addresses that belong to no member any more. Configured ones stay, because they may be proxies. */
    void keepOnly(Set<Address> members) {
        endpoints.subList(seeds, endpoints.size()).removeIf(each -> !members.contains(each.address));
        current = endpoints.contains(current) ? current : endpoints.get(endpoints.size() - 1);
        leader = endpoints.contains(leader) ? leader : null;
    }

    /** Calls begin at this replica from now on, unless they go to the leader. */
    void moveTo(Address address) {
        succeeded(address);
        current = Objects.requireNonNullElse(find(address), current);
    }

    /** Sets the leader that the cell reported. If its address is null or not known, no replica is preferred. */
    void leader(@Nullable Address address) {
        leader = find(address);
    }

    private @Nullable Endpoint find(@Nullable Address address) {
        for (Endpoint each : endpoints) {
            if (each.address.equals(address)) {
                return each;
            }
        }
        return null;
    }

    private static final class Endpoint {
        private final Address address;
        private int failures;
        private long failedAtNanos;
        private long notBeforeNanos;
        private long detourUntilNanos;

        Endpoint(Address address) {
            this.address = address;
        }

        boolean isWorthADetour(long nowNanos) {
            return failures == 0 || nowNanos - detourUntilNanos >= 0;
        }

        long waitNanos(long nowNanos) {
            return failures == 0 ? 0 : Math.max(0, notBeforeNanos - nowNanos);
        }
    }
}
