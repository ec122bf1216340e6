package io.lockservice.server.metrics;

import io.lockservice.server.zookeeper.ServerStats;

/** Metrics of the port for ZooKeeper clients. */
final class ZooKeeperMeters {
    private static final String CONNECTIONS = "connections";
    private static final String REQUESTS = "requests";

    private ZooKeeperMeters() {}

    static void add(MeterRegistrar register, ServerStats traffic) {
        register.gauge(
                "lockservice.zookeeper.connections",
                CONNECTIONS,
                "Open connections of ZooKeeper clients",
                traffic::connections);
        register.counter(
                "lockservice.zookeeper.cut.off",
                CONNECTIONS,
                "ZooKeeper client connections that were rejected or closed because of an error or a limit",
                traffic::cutOff);
        register.gauge("lockservice.zookeeper.watches", "watches", "Watches of ZooKeeper clients", traffic::watches);
        register.gauge(
                "lockservice.zookeeper.open.requests",
                REQUESTS,
                "ZooKeeper requests that are waiting for a response",
                traffic::outstanding);
        register.counter(
                "lockservice.zookeeper.replies",
                REQUESTS,
                "Completed ZooKeeper requests, excluding pings",
                traffic::answered);
        register.counter(
                "lockservice.zookeeper.reply.time",
                MeterRegistrar.SECONDS,
                "Total latency of the completed ZooKeeper requests",
                () -> MeterRegistrar.seconds(traffic.answeredNanos()));
    }
}
