package io.lockservice.client.internal;

import io.lockservice.text.HostAddress;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The IP addresses of instances or replicas. Looks up host names in the background, so that a slow name delays only itself. If a
 * lookup fails, the name keeps its last addresses: an outage of DNS must not remove a host. Thread-safe, and never blocks.
 */
public final class HostLookups {
    private static final int MAX_AT_ONCE = 8;

    /** IPv4 first. Name servers rotate their answers, which is no change. */
    private static final Comparator<InetAddress> ORDER = Comparator.<InetAddress>comparingInt(
                    each -> each.getAddress().length)
            .thenComparing(InetAddress::getHostAddress);

    private final Dns dns;
    private final Executor executor;
    private final Runnable changed;
    private final Map<String, List<InetAddress>> found = new HashMap<>();

    /** The names that wait for their first lookup. They go before {@link #due}, whose names have an answer meanwhile. */
    private final Set<String> fresh = new LinkedHashSet<>();

    private final Set<String> due = new LinkedHashSet<>();
    private final Set<String> asked = new LinkedHashSet<>();
    private final Set<String> names = new LinkedHashSet<>();
    private int workers;

    /** Finds the addresses of a host name. May block. */
    public interface Dns {
        InetAddress[] lookUp(String name) throws UnknownHostException;
    }

    /** {@code changed} runs in {@code executor}, after the first lookup of a name and after each one with another result. */
    public HostLookups(Dns dns, Executor executor, Runnable changed) {
        this.dns = dns;
        this.executor = executor;
        this.changed = changed;
    }

    /** Looks up those of {@code hosts} that are new, and forgets all others. */
    public void follow(Stream<String> hosts) {
        Set<String> wanted = hosts.collect(Collectors.toSet());
        synchronized (this) {
            found.keySet().retainAll(wanted);
            names.retainAll(wanted);
            fresh.retainAll(wanted);
            due.retainAll(wanted);
            wanted.stream().filter(host -> !found.containsKey(host)).forEach(this::add);
        }
        startWorkers();
    }

    /** Looks up all names again. */
    public void renew() {
        synchronized (this) {
            names.forEach(this::enqueue);
        }
        startWorkers();
    }

    /** Whether each name was looked up at least once. */
    public synchronized boolean isComplete() {
        return found.keySet().containsAll(names);
    }

    /** Returns the addresses of a host that is followed; none if it is invalid or not found so far. */
    public synchronized List<InetAddress> addresses(String host) {
        return found.getOrDefault(host, List.of());
    }

    private void add(String host) {
        if (HostAddress.problem(host) != null) {
            found.put(host, List.of());
        } else if (HostAddress.isIp(host)) {
            // Java only parses it.
            found.put(host, lookUp(InetAddress::getAllByName, host));
        } else {
            names.add(host);
            enqueue(host);
        }
    }

    private void enqueue(String name) {
        if (!asked.contains(name)) {
            (found.containsKey(name) ? due : fresh).add(name);
        }
    }

    private void startWorkers() {
        int more;
        synchronized (this) {
            more = Math.min(fresh.size() + due.size(), MAX_AT_ONCE - workers);
            workers += more;
        }
        for (int i = 0; i < more; i++) {
            executor.execute(this::work);
        }
    }

    private void work() {
        for (String name = next(); name != null; name = next()) {
            if (isNews(name, lookUp(dns, name))) {
                changed.run();
            }
        }
    }

    private synchronized @Nullable String next() {
        Set<String> queue = fresh.isEmpty() ? due : fresh;
        if (queue.isEmpty()) {
            workers--;
            return null;
        }
        String name = queue.iterator().next();
        queue.remove(name);
        asked.add(name);
        return name;
    }

    private synchronized boolean isNews(String name, List<InetAddress> addresses) {
        asked.remove(name);
        if (!names.contains(name) || (addresses.isEmpty() && found.containsKey(name))) {
            return false;
        }
        return !addresses.equals(found.put(name, addresses));
    }

    private static List<InetAddress> lookUp(Dns dns, String host) {
        try {
            return Stream.of(dns.lookUp(host)).sorted(ORDER).toList();
        } catch (UnknownHostException unknown) {
            return List.of();
        }
    }
}
