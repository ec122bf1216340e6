package io.lockservice.server.metrics;

import io.lockservice.server.dns.DnsMetrics;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;

/** Metrics of the DNS server. The counters are created in advance, so that counting needs no lookup. */
final class DnsMeters implements DnsMetrics {
    private static final String QUERIES = "queries";
    private static final int BAD_VERSION = 16;

    /** Indexed by the response code from 0 to 5, followed by BADVERS and by all other codes. */
    private static final List<String> CODES =
            List.of("noerror", "formerr", "servfail", "nxdomain", "notimp", "refused", "badvers", "other");

    private static final int BADVERS = 6;
    private static final int OTHER = 7;

    private final Map<Transport, Counter[]> replies = new EnumMap<>(Transport.class);
    private final Counter truncated;
    private final Map<Dropped, Counter> dropped = new EnumMap<>(Dropped.class);
    private final AtomicInteger connections = new AtomicInteger();

    DnsMeters(MeterRegistry meters) {
        for (Transport transport : Transport.values()) {
            Counter[] byCode = new Counter[CODES.size()];
            for (int code = 0; code < byCode.length; code++) {
                byCode[code] = Counter.builder("lockservice.dns.replies")
                        .baseUnit(QUERIES)
                        .description("Replies of the DNS server")
                        .tags("transport", label(transport), "code", CODES.get(code))
                        .register(meters);
            }
            replies.put(transport, byCode);
        }
        truncated = Counter.builder("lockservice.dns.truncated")
                .baseUnit(QUERIES)
                .description("Truncated UDP replies, which tell the client to use TCP")
                .register(meters);
        for (Dropped reason : Dropped.values()) {
            dropped.put(
                    reason,
                    Counter.builder("lockservice.dns.dropped")
                            .baseUnit(QUERIES)
                            .description("Datagrams and connections of the DNS server that got no reply")
                            .tags("reason", label(reason))
                            .register(meters));
        }
        new MeterRegistrar(meters)
                .gauge(
                        "lockservice.dns.connections",
                        "connections",
                        "Open connections of the DNS server",
                        connections::get);
    }

    private static String label(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    @Override
    public void replied(Transport transport, int code, boolean isTruncated) {
        Objects.requireNonNull(replies.get(transport))[place(code)].increment();
        if (isTruncated) {
            truncated.increment();
        }
    }

    private static int place(int code) {
        if (code == BAD_VERSION) {
            return BADVERS;
        }
        return code < BADVERS ? code : OTHER;
    }

    @Override
    public void dropped(Dropped reason) {
        Objects.requireNonNull(dropped.get(reason)).increment();
    }

    @Override
    public void connections(int open) {
        connections.set(open);
    }
}
