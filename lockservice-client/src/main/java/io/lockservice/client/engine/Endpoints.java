package io.lockservice.client.engine;

import io.lockservice.client.time.Loop;
import io.lockservice.client.transport.Address;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Tracks the addresses that a client may use, and chooses the one to try next. The current address comes first, then
 * the others in order, and finally those that have failed. All operations of a client share this state. This class must
 * be used only on the client's event loop.
 */
final class Endpoints {
    private final Loop loop;
    private final List<Address> addresses;
    private final int seeds;

    /** The addresses that have not responded since a failure, and the time of their latest failure. */
    private final Map<Address, Long> failing = new HashMap<>();

    private Address current;

    Endpoints(Loop loop, List<Address> seeds) {
        this.loop = loop;
        this.addresses = new CopyOnWriteArrayList<>(seeds);
        this.seeds = seeds.size();
        this.current = seeds.getFirst();
    }

    int size() {
        return addresses.size();
    }

    Address current() {
        return current;
    }

    /** Returns the address to try first. */
    Address best() {
        return failing.containsKey(current) ? best(Set.of()) : current;
    }

    /** Returns the address to try next. It returns one of {@code excluded} only if all addresses are excluded. */
    Address best(Set<Address> excluded) {
        List<Address> rotated = new ArrayList<>(addresses);
        Collections.rotate(rotated, -rotated.indexOf(current));
        Comparator<Address> order = Comparator.comparing(excluded::contains);
        return Collections.min(rotated, order.thenComparingLong(each -> failing.getOrDefault(each, Long.MIN_VALUE)));
    }

    boolean hasOtherThan(Set<Address> asked) {
        return !asked.containsAll(addresses);
    }

    /** Records a response from this address. The address becomes the current one if the current one is failing. */
    void succeeded(Address address) {
        failing.remove(address);
        if (failing.containsKey(current)) {
            moveTo(address);
        }
    }

    void failed(Address address) {
        if (knows(address)) {
            failing.put(address, loop.elapsedNanos());
        }
    }

    /** Returns whether this address was configured or added. */
    boolean knows(Address address) {
        return addresses.contains(address);
    }

    List<Address> all() {
        return List.copyOf(addresses);
    }

    /**
     * Returns the addresses that precede the current one. The list is empty while the current address is failing,
     * because calls then try all replicas anyway.
     */
    List<Address> beforeCurrent() {
        return failing.containsKey(current) ? List.of() : all().subList(0, addresses.indexOf(current));
    }

    /** Returns the addresses that were added to the configured ones. Any thread may call this method. */
    List<Address> added() {
        return addresses.stream().skip(seeds).toList();
    }

    /** Adds a member that the client has reached. */
    void add(Address address) {
        if (!knows(address)) {
            addresses.add(address);
        }
    }

    /**
     * Forgets the added addresses that no longer belong to a member. Configured addresses are kept, because they may be
     * proxies.
     */
    void keepOnly(Set<Address> members) {
        addresses.subList(seeds, addresses.size()).retainAll(members);
        failing.keySet().retainAll(addresses);
        current = knows(current) ? current : addresses.getLast();
    }

    /** Makes new calls start at this address. */
    void moveTo(Address address) {
        failing.remove(address);
        current = knows(address) ? address : current;
    }
}
