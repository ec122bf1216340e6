package io.lockservice.client.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class HostLookupsTest {
    private final Map<String, List<String>> dns = new HashMap<>();
    private final Queue<Runnable> background = new ArrayDeque<>();
    private final List<String> asked = new ArrayList<>();
    private int changes;
    private final HostLookups hosts = new HostLookups(this::lookUp, background::add, () -> changes++);

    @Test
    void ipAddressesAndInvalidHostsNeedNoLookup() {
        hosts.follow(Stream.of("127.0.0.2", "a; b", "0.0.0.0"));
        assertTrue(background.isEmpty() && hosts.isComplete());
        assertEquals(List.of("127.0.0.2"), addresses("127.0.0.2"));
        assertEquals(List.of(), addresses("a; b"));
        assertEquals(List.of(), addresses("0.0.0.0"));
    }

    @Test
    void anUnknownNameIsCompleteAndMayAppearLater() {
        hosts.follow(Stream.of("a.test"));
        assertFalse(hosts.isComplete());
        runAll();
        assertTrue(hosts.isComplete());
        dns.put("a.test", List.of("127.0.0.2"));
        renew();
        assertEquals(List.of("127.0.0.2"), addresses("a.test"));
        assertEquals(2, changes);
    }

    @Test
    void neitherRotatedAnswersNorAFailureAreAChange() {
        dns.put("a.test", List.of("127.0.0.3", "127.0.0.2"));
        hosts.follow(Stream.of("a.test"));
        runAll();
        dns.put("a.test", List.of("127.0.0.2", "127.0.0.3"));
        renew();
        dns.clear();
        renew();
        assertEquals(List.of("127.0.0.2", "127.0.0.3"), addresses("a.test"));
        assertEquals(1, changes);
    }

    @Test
    void manyNamesTakeFewThreadsAndAreForgotten() {
        hosts.follow(IntStream.range(0, 100).mapToObj(i -> "h" + i + ".test"));
        assertEquals(8, background.size());
        hosts.follow(Stream.of("h1.test"));
        runAll();
        assertEquals(1, changes);
    }

    @Test
    void aFirstLookupGoesBeforeRenewals() {
        hosts.follow(Stream.of("old.test"));
        runAll();
        hosts.renew();
        hosts.follow(Stream.of("old.test", "new.test"));
        runAll();
        assertEquals(List.of("old.test", "new.test", "old.test"), asked);
    }

    private void renew() {
        hosts.renew();
        runAll();
    }

    private void runAll() {
        while (!background.isEmpty()) {
            background.remove().run();
        }
    }

    private List<String> addresses(String host) {
        return hosts.addresses(host).stream().map(InetAddress::getHostAddress).toList();
    }

    private InetAddress[] lookUp(String name) throws UnknownHostException {
        asked.add(name);
        List<String> known = dns.get(name);
        if (known == null) {
            throw new UnknownHostException(name);
        }
        InetAddress[] addresses = new InetAddress[known.size()];
        for (int i = 0; i < addresses.length; i++) {
            addresses[i] = InetAddress.getAllByName(known.get(i))[0];
        }
        return addresses;
    }
}
