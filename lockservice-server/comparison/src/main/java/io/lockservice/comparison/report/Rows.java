package io.lockservice.comparison.report;

import io.lockservice.comparison.result.Figure;
import io.lockservice.comparison.result.Subject;
import java.util.List;

/** The rows of the manual's tables. */
final class Rows {
    static final List<Row> WARM = List.of(
            new Row("locks acquired and released per second, 1 client", Subject.LOCKS_ALONE, Figure.PER_SECOND),
            new Row("the same with 64 clients", Subject.LOCKS, Figure.PER_SECOND),
            new Row("the same with 64 clients and TLS", Subject.TLS_LOCKS, Figure.PER_SECOND),
            new Row("hand-offs of one lock per second, 32 clients", Subject.HAND_OFFS, Figure.PER_SECOND),
            new Row("writes per second, 1 client", Subject.WRITES_ALONE, Figure.PER_SECOND),
            new Row("the same with 64 clients", Subject.WRITES, Figure.PER_SECOND),
            new Row("the same with 64 clients and TLS", Subject.TLS_WRITES, Figure.PER_SECOND),
            new Row("linearizable reads per second, 64 clients", Subject.READS, Figure.PER_SECOND),
            new Row("the same with TLS", Subject.TLS_READS, Figure.PER_SECOND),
            new Row(
                    "servers' CPU time for a lock and its release, 64 clients, ms",
                    Subject.LOCKS,
                    Figure.SERVER_CPU_MS),
            new Row("servers' CPU time for a write, 64 clients, ms", Subject.WRITES, Figure.SERVER_CPU_MS));

    static final List<Row> SLOW_DISK = List.of(
            new Row("duration of a sync, ms", Subject.SLOW_WRITES_ALONE, Figure.SYNC_MS),
            new Row("locks acquired and released per second, 1 client", Subject.SLOW_LOCKS_ALONE, Figure.PER_SECOND),
            new Row("the same with 8 clients", Subject.SLOW_LOCKS_OF_FEW, Figure.PER_SECOND),
            new Row("the same with 64 clients", Subject.SLOW_LOCKS, Figure.PER_SECOND),
            new Row("hand-offs of one lock per second, 8 clients", Subject.SLOW_HAND_OFFS_OF_FEW, Figure.PER_SECOND),
            new Row("the same with 64 clients", Subject.SLOW_HAND_OFFS, Figure.PER_SECOND),
            new Row("writes per second, 1 client", Subject.SLOW_WRITES_ALONE, Figure.PER_SECOND),
            new Row("the same with 8 clients", Subject.SLOW_WRITES_OF_FEW, Figure.PER_SECOND),
            new Row("the same with 64 clients", Subject.SLOW_WRITES, Figure.PER_SECOND),
            new Row("latency of a single write, in syncs", Subject.SLOW_WRITES_ALONE, Figure.SYNCS),
            new Row("latency of a single lock and its release, in syncs", Subject.SLOW_LOCKS_ALONE, Figure.SYNCS),
            new Row("a hand-off among 8 clients, in syncs", Subject.SLOW_HAND_OFFS_OF_FEW, Figure.SYNCS));

    static final List<Row> HTTP = List.of(
            new Row("locks acquired and released per second, 1 client", Subject.HTTP_LOCKS_ALONE, Figure.PER_SECOND),
            new Row("the same with a new connection for each request", Subject.CURL_LOCKS_ALONE, Figure.PER_SECOND),
            new Row("locks acquired and released per second, 64 clients", Subject.HTTP_LOCKS, Figure.PER_SECOND),
            new Row("the same with a new connection for each request", Subject.CURL_LOCKS, Figure.PER_SECOND));

    static final List<Row> STORM = List.of(
            new Row("time until all clients are connected, s", Subject.STORM, Figure.SECONDS),
            new Row("time until 99 % are connected, ms", Subject.STORM, Figure.P99_MS),
            new Row("the longest wait of a client that was connected before, s", Subject.STORM, Figure.SLOWEST_SECONDS),
            new Row("servers' CPU time for a client, ms", Subject.STORM, Figure.SERVER_CPU_MS),
            new Row("attempts that failed and were repeated", Subject.STORM, Figure.FAILURES),
            new Row("changes of leader", Subject.STORM, Figure.LEADER_CHANGES),
            new Row("lost sessions", Subject.STORM, Figure.LOST_SESSIONS));

    static final List<Row> EVENTS = List.of(
            new Row(
                    "locks acquired and released per second right after the start, 64 clients",
                    Subject.COLD_LOCKS,
                    Figure.PER_SECOND),
            new Row("time to notify 500 watchers of a write, ms", Subject.WATCHERS, Figure.P50_MS),
            new Row(
                    "time from a graceful shutdown of an elected client until the next leads, ms",
                    Subject.ELECTIONS,
                    Figure.P50_MS),
            new Row("leader killed: time until one of 16 clients is served, s", Subject.LEADER_KILLED, Figure.SECONDS),
            new Row(
                    "leader killed: time until the slowest client is served, s",
                    Subject.LEADER_KILLED,
                    Figure.SLOWEST_SECONDS),
            new Row("leader frozen: time until a client is served, s", Subject.LEADER_FROZEN, Figure.SECONDS),
            new Row("time until a killed server is a full member again, s", Subject.RETURN, Figure.SECONDS),
            new Row(
                    "restart of all servers with 200,000 files, until one client reads, s",
                    Subject.RESTART,
                    Figure.SECONDS),
            new Row("the same after SIGTERM instead of SIGKILL", Subject.GRACEFUL_RESTART, Figure.SECONDS),
            new Row(
                    "rolling restart with 64 clients that write: failed calls",
                    Subject.ROLLING_RESTART,
                    Figure.FAILURES),
            new Row("the slowest call, ms", Subject.ROLLING_RESTART, Figure.LONGEST_MS));

    static final List<Row> FOOTPRINT = List.of(
            new Row("resident memory of an empty server, MB", Subject.IDLE_EMPTY, Figure.RESIDENT_MB),
            new Row("right after the creation of 200,000 files", Subject.FILLED, Figure.RESIDENT_MB),
            new Row("the same after 150 s without clients", Subject.IDLE_FILLED, Figure.RESIDENT_MB),
            new Row("private memory of an empty server, MB", Subject.IDLE_EMPTY, Figure.PRIVATE_MB),
            new Row("with 200,000 files, after 150 s without clients", Subject.IDLE_FILLED, Figure.PRIVATE_MB),
            new Row("CPU time of three empty servers without clients, cores", Subject.IDLE_EMPTY, Figure.SERVER_CORES));

    static final List<Row> PORT = List.of(
            new Row("locks acquired and released per second, 1 client", Subject.LOCKS_ALONE, Figure.PER_SECOND),
            new Row("the same with 64 clients", Subject.LOCKS, Figure.PER_SECOND),
            new Row("hand-offs of one lock per second, 32 clients", Subject.HAND_OFFS, Figure.PER_SECOND),
            new Row("writes per second, 1 client", Subject.WRITES_ALONE, Figure.PER_SECOND),
            new Row("the same with 64 clients", Subject.WRITES, Figure.PER_SECOND),
            new Row("the same with 256 clients", Subject.WRITES_OF_MANY, Figure.PER_SECOND),
            new Row("`sync` and `getData` per second, 64 clients", Subject.READS, Figure.PER_SECOND),
            new Row("time to notify 500 watchers of a write, ms", Subject.WATCHERS, Figure.P50_MS));

    static final List<Row> REGISTRY = List.of(
            new Row("lookups per second by HTTP", Subject.HTTP_LOOKUPS, Figure.PER_SECOND),
            new Row("lookups per second by DNS", Subject.DNS_LOOKUPS, Figure.PER_SECOND),
            new Row("time to notify a watcher of a change, ms", Subject.SERVICE_CHANGES, Figure.P50_MS),
            new Row("servers' CPU time for 1,000 checked instances, cores", Subject.CHECKS, Figure.SERVER_CORES),
            new Row(
                    "a lock and its release with 5,000 checked instances, 500 of them unresponsive, ms",
                    Subject.LOCKS_BESIDE_CHECKS,
                    Figure.P50_MS),
            new Row("the same without checks", Subject.LOCKS_WITHOUT_CHECKS, Figure.P50_MS));

    static final List<Row> SCALING = List.of(
            new Row(
                    "linearizable reads per second, all clients at the leader",
                    Subject.LIMITED_READS_AT_LEADER,
                    Figure.PER_SECOND),
            new Row("spread over three servers", Subject.LIMITED_READS_SPREAD, Figure.PER_SECOND),
            new Row(
                    "spread over three servers and two observers",
                    Subject.LIMITED_READS_WITH_OBSERVERS,
                    Figure.PER_SECOND),
            new Row(
                    "cores of the busiest server, with observers",
                    Subject.LIMITED_READS_WITH_OBSERVERS,
                    Figure.BUSIEST_CORES),
            new Row(
                    "cores of the load generator, with observers",
                    Subject.LIMITED_READS_WITH_OBSERVERS,
                    Figure.CLIENT_CORES),
            new Row(
                    "writes per second, all clients at the leader",
                    Subject.LIMITED_WRITES_AT_LEADER,
                    Figure.PER_SECOND),
            new Row("spread over three servers", Subject.LIMITED_WRITES_SPREAD, Figure.PER_SECOND),
            new Row("without limits: reads per second, all at the leader", Subject.READS_AT_LEADER, Figure.PER_SECOND),
            new Row("spread over three servers", Subject.READS_SPREAD, Figure.PER_SECOND),
            new Row(
                    "without limits: writes per second, all at the leader",
                    Subject.WRITES_AT_LEADER,
                    Figure.PER_SECOND),
            new Row("spread over three servers", Subject.WRITES_SPREAD, Figure.PER_SECOND));

    static final List<Row> LANGUAGES = List.of(
            new Row("locks acquired and released per second, 1 caller", Subject.LOCKS_ALONE, Figure.PER_SECOND),
            new Row("the same with 64 callers", Subject.LOCKS, Figure.PER_SECOND),
            new Row("writes of 100 bytes per second, 1 caller", Subject.WRITES_ALONE, Figure.PER_SECOND),
            new Row("the same with 64 callers", Subject.WRITES, Figure.PER_SECOND),
            new Row("writes of 200 kB per second, 1 caller", Subject.LARGE_WRITES_ALONE, Figure.PER_SECOND),
            new Row("the same with 8 callers", Subject.LARGE_WRITES, Figure.PER_SECOND),
            new Row("reads of 100 bytes per second, 1 caller", Subject.READS_ALONE, Figure.PER_SECOND),
            new Row("the same with 64 callers", Subject.READS, Figure.PER_SECOND),
            new Row("reads of 200 kB per second, 1 caller", Subject.LARGE_READS_ALONE, Figure.PER_SECOND),
            new Row("the same with 8 callers", Subject.LARGE_READS, Figure.PER_SECOND),
            new Row("lookups of 20 instances per second, 1 caller", Subject.LOOKUPS_ALONE, Figure.PER_SECOND),
            new Row("the same with 64 callers", Subject.LOOKUPS, Figure.PER_SECOND),
            new Row("time until a watch has a write of 100 bytes, ms", Subject.WATCHES_ALONE, Figure.P50_MS),
            new Row("the same with 16 callers", Subject.WATCHES, Figure.P50_MS),
            new Row("the same with 200 kB and 1 caller", Subject.LARGE_WATCHES_ALONE, Figure.P50_MS));

    private Rows() {}
}
