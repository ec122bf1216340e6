package io.lockservice.server.dns;

/** What the services that this replica knows are still good for. {@link Freshness} decides that. */
enum Age {
    /** They are at most {@code dns.maxStaleMs} old. */
    FRESH,
    /** They may be older. The replica answers for the names that it knows, with {@code dns.staleTtlMs}. */
    STALE,
    /** They may be older, and the replica refuses all queries. */
    UNUSABLE
}
