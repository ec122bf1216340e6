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
                "Connections of ZooKeeper clients that were refused or ended because of a fault or a limit",
                traffic::cutOff);
        register.gauge("lockservice.zookeeper.watches", "watches", "Watches of ZooKeeper clients", traffic::watches);
        register.gauge(
                "lockservice.zookeeper.open.requests",
                REQUESTS,
                "Requests of ZooKeeper clients that have no reply yet",
                traffic::outstanding);
        register.counter(
                "lockservice.zookeeper.replies",
                REQUESTS,
                "Answered requests of ZooKeeper clients, without pings",
                traffic::answered);
        register.counter(
                "lockservice.zookeeper.reply.time",
                MeterRegistrar.SECONDS,
                "The time that the answered requests of ZooKeeper clients have taken",
                () -> MeterRegistrar.seconds(traffic.answeredNanos()));
    }
}
