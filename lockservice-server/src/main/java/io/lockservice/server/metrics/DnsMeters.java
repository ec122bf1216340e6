package io.lockservice.server.metrics;

import io.lockservice.server.dns.DnsMetrics;
import io.micrometer.core.instrument.Counter;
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
    private final Counter stale;
    private final Map<Dropped, Counter> dropped = new EnumMap<>(Dropped.class);
    private final AtomicInteger connections = new AtomicInteger();

    DnsMeters(MeterRegistrar register) {
        for (Transport transport : Transport.values()) {
            Counter[] byCode = new Counter[CODES.size()];
            for (int code = 0; code < byCode.length; code++) {
                byCode[code] = register.tagged("transport", label(transport))
                        .tagged("code", CODES.get(code))
                        .counter(
                                "lockservice.dns.replies",
                                QUERIES,
                                "DNS responses. `servfail` counts queries that were refused because the data is older than"
                                        + " dns.maxStaleMs, and `refused` counts queries for a name in another zone");
            }
            replies.put(transport, byCode);
        }
        truncated = register.counter(
                "lockservice.dns.truncated",
                QUERIES,
                "Truncated UDP responses, which tell the client to retry over TCP");
        stale = register.counter(
                "lockservice.dns.stale", QUERIES, "DNS responses served from data older than dns.maxStaleMs");
        for (Dropped reason : Dropped.values()) {
            MeterRegistrar ofReason = register.tagged("reason", label(reason));
            String description =
                    "DNS queries that received no response. `limited` means that one network sent too many queries, and `failed`"
                            + " indicates a bug";
            dropped.put(reason, ofReason.counter("lockservice.dns.dropped", QUERIES, description));
        }
        register.gauge(
                "lockservice.dns.connections",
                "connections",
                "Open DNS connections. At 1,000, the replica closes the connection that has been idle longest",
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
    public void repliedStale() {
        stale.increment();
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
