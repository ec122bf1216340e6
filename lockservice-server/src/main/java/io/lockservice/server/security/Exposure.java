package io.lockservice.server.security;

import io.lockservice.server.config.CellConfig;
import io.lockservice.server.config.CellConfig.Member;
import io.lockservice.server.config.ZooKeeperLogins;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;

/**
 * Decides where a replica listens. If callers cannot authenticate, other machines reach it only if the operator has
 * allowed that.
 */
public final class Exposure {
    static final String LOOPBACK = "127.0.0.1";

    private static final Logger LOG = System.getLogger(Exposure.class.getName());
    private static final String REMEDY = "Set up tokens or certificates, or on a private network add the line"
            + " 'security: {mode: open}' to the configuration";

    private Exposure() {}

    /**
     * The replica with the address on which it may listen. Logs if that is not the configured one, or if everybody who reaches
     * it may do everything. Blocks while it looks up a host name.
     *
     * @param wasOpen whether the replica has data of an earlier version, which listened everywhere. It must not stop serving
     *     other machines after an upgrade
     */
    public static Member limit(CellConfig config, Member replica, boolean wasOpen) {
        Member limited = limitAddress(config, replica, wasOpen);
        reportPlainClients(config, limited);
        return limited;
    }

    private static void reportPlainClients(CellConfig config, Member replica) {
        ZooKeeperLogins rules = config.zooKeeperLogins();
        List<String> ports = new ArrayList<>();
        if (replica.zookeeperPlain() != 0) {
            ports.add(replica.zookeeperPlain() + " (zookeeperPlain, without TLS)");
        }
        if (replica.zookeeper() != 0 && !(config.isHttps() && rules.requireCertificate())) {
            ports.add(replica.zookeeper()
                    + (config.isHttps() ? " (zookeeper.requireCertificate is false)" : " (without TLS)"));
        }
        if (rules.plainPrincipal() != null && !ports.isEmpty()) {
            LOG.log(
                    rules.requireSasl() ? Level.INFO : Level.WARNING,
                    "replica {0}: everybody who reaches {1} at the ZooKeeper port {2}{3} is the principal {4}, because of zookeeper.plainPrincipal",
                    replica.id(),
                    replica.listen(),
                    String.join(" or ", ports),
                    rules.requireSasl() ? " and logs in by SASL" : "",
                    rules.plainPrincipal());
        }
    }

    private static Member limitAddress(CellConfig config, Member replica, boolean wasOpen) {
        boolean isOpen = config.security().open();
        if (isLoopback(replica.listen())) {
            return replica;
        }
        if (!isOpen && Authenticator.acceptsCredentials(config)) {
            warnOfBus(config, replica);
            return replica;
        }
        if (isOpen || wasOpen) {
            LOG.log(
                    isOpen ? Level.INFO : Level.WARNING,
                    "replica {0}: everybody who reaches it at {1} may do everything{2}",
                    replica.id(),
                    replica.listen(),
                    isOpen ? ", because the configuration has security.mode: open" : ". " + REMEDY);
            return replica;
        }
        LOG.log(
                Level.WARNING,
                "replica {0}: listens at {1} instead of {2}, so only this machine reaches it, because callers have no way to"
                        + " authenticate. {3}",
                replica.id(),
                LOOPBACK,
                replica.listen(),
                REMEDY);
        return new Member(
                replica.id(),
                replica.host(),
                LOOPBACK,
                replica.bus(),
                replica.http(),
                replica.dns(),
                replica.zookeeper(),
                replica.zookeeperPlain(),
                replica.priority(),
                replica.observer());
    }

    /** Tokens do not protect the port of the bus. */
    private static void warnOfBus(CellConfig config, Member replica) {
        if (config.tls() == null) {
            LOG.log(
                    Level.WARNING,
                    "replica {0}: anybody who reaches port {1} can pose as a replica. Set up the section tls of the"
                            + " configuration, or let only replicas reach this port",
                    replica.id(),
                    Integer.toString(replica.bus()));
        }
    }

    /** Whether only this machine reaches the address {@code listen}. Blocks while it looks up a host name. */
    public static boolean isLoopback(String listen) {
        try {
            return InetAddress.getByName(listen).isLoopbackAddress();
        } catch (UnknownHostException unknown) {
            return false;
        }
    }
}
