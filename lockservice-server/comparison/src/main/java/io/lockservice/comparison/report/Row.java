package io.lockservice.comparison.report;

import io.lockservice.comparison.result.Figure;
import io.lockservice.comparison.result.Measurement;
import io.lockservice.comparison.result.Phase;
import io.lockservice.comparison.result.Product;
import java.util.List;
import java.util.stream.Stream;

/** A row of the comparison. */
record Row(String title, String workload, int size, Figure figure) {
    /** The number of servers that is compared. */
    static final int SERVERS = 3;

    private static final List<Row> PLAIN = List.of(
            new Row("lock pairs/s, 1 client", "locks", 1, Figure.PER_SECOND),
            new Row("lock pairs/s, 16 clients", "locks", 16, Figure.PER_SECOND),
            new Row("lock pairs/s, 64 clients", "locks", 64, Figure.PER_SECOND),
            new Row("lock pairs/s, 256 clients", "locks", 256, Figure.PER_SECOND),
            new Row("hand-offs/s of one lock, 32 clients", "hand-offs", 32, Figure.PER_SECOND),
            new Row("hand-offs, most / fewest of a client", "hand-offs", 32, Figure.UNFAIRNESS),
            new Row("writes/s, 1 client", "writes", 1, Figure.PER_SECOND),
            new Row("writes/s, 64 clients", "writes", 64, Figure.PER_SECOND),
            new Row("writes/s, 256 clients", "writes", 256, Figure.PER_SECOND),
            new Row("writes/s, 256 clients with 16 in flight", "pipelined-writes", 256, Figure.PER_SECOND),
            new Row("reads/s, 64 clients", "reads", 64, Figure.PER_SECOND),
            new Row("reads/s, 256 clients", "reads", 256, Figure.PER_SECOND),
            new Row("p99 of lock pairs at half of the peak, ms", "locks-below-peak", 50, Figure.P99_MS),
            new Row("p99 of writes at half of the peak, ms", "writes-below-peak", 50, Figure.P99_MS),
            new Row("p99 of reads at half of the peak, ms", "reads-below-peak", 50, Figure.P99_MS),
            new Row("server CPU for a lock pair, ms", "locks", 64, Figure.SERVER_CPU_MS),
            new Row("server CPU when idle, cores", "idle", 20, Figure.SERVER_CORES),
            new Row("server CPU for 10,000 sessions, cores", "sessions", 10_000, Figure.SERVER_CORES),
            new Row("memory of the leader for a session, KiB", "sessions", 10_000, Figure.MEMORY_KIB),
            new Row("leader killed: nobody is served, s", "leader-killed", 16, Figure.SECONDS),
            new Row("leader killed: slowest client, s", "leader-killed", 16, Figure.SLOWEST_SECONDS),
            new Row("leader frozen: nobody is served, s", "leader-frozen", 16, Figure.SECONDS),
            new Row("leader frozen: slowest client, s", "leader-frozen", 16, Figure.SLOWEST_SECONDS),
            new Row("write until the last of 500 watchers is told, ms", "watching", 500, Figure.P50_MS),
            new Row("elected program ends until the next leads, ms", "elections", 30, Figure.P50_MS),
            new Row("services found/s, with 40 instances each", "resolving", 64, Figure.PER_SECOND),
            new Row("services found/s in the client's copy", "resolving-copy", 1, Figure.PER_SECOND),
            new Row("restart with 200,000 files until a read, s", "restart", 200_000, Figure.SECONDS),
            new Row("killed server is a full member again, s", "return", 64, Figure.SECONDS),
            new Row("2,000 clients connect: all are in, s", "storm", 2_000, Figure.SECONDS),
            new Row("2,000 clients connect: an earlier one waits, s", "storm", 2_000, Figure.SLOWEST_SECONDS),
            new Row("2,000 clients connect: changes of leader", "storm", 2_000, Figure.LEADER_CHANGES),
            new Row("2,000 clients connect: lost sessions", "storm", 2_000, Figure.LOST_SESSIONS));

    /** All rows, in order. */
    static final List<Row> ALL =
            Stream.concat(PLAIN.stream(), PLAIN.stream().map(Row::withTls)).toList();

    private Row withTls() {
        return new Row("TLS: " + title, workload + Measurement.WITH_TLS, size, figure);
    }

    /** Whether many operations run at a time, so that they wait for the processors rather than for each other. */
    boolean isLimitedByCpu() {
        return figure == Figure.PER_SECOND && size > 1 && !workload.startsWith("hand-offs");
    }

    Key key(Product product, Phase phase) {
        return new Key(product, SERVERS, phase, workload, size);
    }
}
