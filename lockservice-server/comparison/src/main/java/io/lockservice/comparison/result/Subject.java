package io.lockservice.comparison.result;

import java.util.Locale;

/** What is measured. */
public enum Subject {
    DISK(1),
    COLD_LOCKS(64),
    LOCKS_ALONE(1),
    LOCKS(64),
    HAND_OFFS(32),
    WRITES_ALONE(1),
    WRITES(64),
    WRITES_OF_MANY(256),
    READS(64),
    WATCHERS(500),
    ELECTIONS(12),
    LEADER_FROZEN(16),
    LEADER_KILLED(16),
    RETURN(64),
    TLS_LOCKS(64),
    TLS_WRITES(64),
    TLS_READS(64),
    SLOW_LOCKS_ALONE(1),
    SLOW_LOCKS_OF_FEW(8),
    SLOW_LOCKS(64),
    SLOW_HAND_OFFS_OF_FEW(8),
    SLOW_HAND_OFFS(64),
    SLOW_WRITES_ALONE(1),
    SLOW_WRITES_OF_FEW(8),
    SLOW_WRITES(64),
    HTTP_LOCKS_ALONE(1),
    HTTP_LOCKS(64),
    /** This and the next have a new connection for each request. */
    CURL_LOCKS_ALONE(1),
    CURL_LOCKS(64),
    STORM(2_000),
    RESTART(200_000),
    GRACEFUL_RESTART(200_000),
    ROLLING_RESTART(64),
    IDLE_EMPTY(1),
    FILLED(200_000),
    IDLE_FILLED(200_000),
    HTTP_LOOKUPS(48),
    DNS_LOOKUPS(48),
    SERVICE_CHANGES(60),
    CHECKS(1_000),
    LOCKS_BESIDE_CHECKS(5_000),
    LOCKS_WITHOUT_CHECKS(1),
    LIMITED_READS_AT_LEADER(60),
    LIMITED_READS_SPREAD(60),
    LIMITED_READS_WITH_OBSERVERS(60),
    LIMITED_WRITES_AT_LEADER(60),
    LIMITED_WRITES_SPREAD(60),
    READS_AT_LEADER(60),
    READS_SPREAD(60),
    WRITES_AT_LEADER(60),
    WRITES_SPREAD(60),
    FILES(200_000),
    SESSIONS(10_000),
    LONG_SESSIONS(10_000),
    READS_ALONE(1),
    LARGE_READS_ALONE(1),
    LARGE_READS(8),
    LARGE_WRITES_ALONE(1),
    LARGE_WRITES(8),
    WATCHES_ALONE(1),
    WATCHES(16),
    LARGE_WATCHES_ALONE(1),
    LOOKUPS_ALONE(1),
    LOOKUPS(64);

    private final int size;

    Subject(int size) {
        this.size = size;
    }

    /** The number of clients, files or other things for the manual's tables. */
    public int size() {
        return size;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
