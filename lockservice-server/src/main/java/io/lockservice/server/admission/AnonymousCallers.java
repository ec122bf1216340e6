package io.lockservice.server.admission;

import io.lockservice.server.security.Identity;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The callers that this replica has served without credentials since its start, although they could have some. An operator needs them
 * before {@code mode: open} is removed, because that locks them out. Only those that came last are kept.
 */
public final class AnonymousCallers {
    static final int MAX_CALLERS = 100;
    static final int MAX_AGENT_CHARS = 128;

    /** How many addresses the warning names. */
    private static final int NAMED = 3;

    private final boolean acceptsCredentials;
    private final LongSupplier nanos;

    /** The caller that came last is at the end. */
    private final Map<Source, Count> counts = new LinkedHashMap<>(2 * MAX_CALLERS, 0.75f, true);

    /**
     * A caller without credentials.
     *
     * @param address its network address, or that of a proxy before it
     * @param userAgent the beginning of its header {@code User-Agent}, or null if it sent none
     * @param requests how many requests it has made
     * @param agoMs how long ago it made the last one
     */
    public record Seen(String address, @Nullable String userAgent, long requests, long agoMs) {}

    private record Source(String address, @Nullable String userAgent) {}

    private static final class Count {
        private long requests;
        private long lastNanos;
    }

    /** {@code acceptsCredentials} says whether the cell accepts any credentials. If it does not, there is nothing to keep. */
    AnonymousCallers(boolean acceptsCredentials, LongSupplier nanos) {
        this.acceptsCredentials = acceptsCredentials;
        this.nanos = nanos;
    }

    /** Whether to {@link #count} the requests of {@code caller}. All others cost only this question. */
    public boolean counts(Identity caller) {
        return acceptsCredentials && caller.credentials() == Identity.Credentials.NONE;
    }

    /** Counts one request. */
    public void count(String address, @Nullable String userAgent) {
        String agent = userAgent == null ? null : userAgent.substring(0, Math.min(userAgent.length(), MAX_AGENT_CHARS));
        Count count = counts.computeIfAbsent(new Source(address, agent), _ -> new Count());
        count.requests++;
        count.lastNanos = nanos.getAsLong();
        if (counts.size() > MAX_CALLERS) {
            counts.remove(counts.keySet().iterator().next());
        }
    }

    /** The callers, beginning with the one that came last. */
    public List<Seen> seen() {
        long now = nanos.getAsLong();
        List<Seen> seen = new ArrayList<>();
        counts.forEach((source, count) -> seen.add(new Seen(
                source.address(),
                source.userAgent(),
                count.requests,
                TimeUnit.NANOSECONDS.toMillis(now - count.lastNanos))));
        Collections.reverse(seen);
        return seen;
    }

    /** What to tell an operator about the callers of {@code replica}, or null if there are none. */
    public @Nullable String warning(int replica) {
        List<String> addresses = seen().stream().map(Seen::address).distinct().toList();
        if (addresses.isEmpty()) {
            return null;
        }
        return "replica " + replica + " has served callers without credentials, from "
                + String.join(", ", addresses.subList(0, Math.min(NAMED, addresses.size())))
                + (addresses.size() > NAMED ? " and other addresses" : "")
                + "; give each a token or certificate before you remove security.mode: open";
    }
}
