package io.lockservice.client.testkit;

import io.lockservice.client.ClientOptions;
import io.lockservice.client.transport.Address;
import io.lockservice.server.config.CellConfig;
import io.lockservice.text.HostPort;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * The simulated network between one client and the replicas. Methods take the ids of the affected replicas; without any id,
 * they affect all. Every method returns after the change has taken effect.
 *
 * <p>Thread-safe, but not for event loops.
 */
public final class ClientNetwork {
    private final String name;
    private final CellConfig config;
    private final Map<Integer, ReplicaProxy> proxies = new TreeMap<>();
    private volatile NetworkConditions faultsSinceHeal = NetworkConditions.GOOD;

    private ClientNetwork(String name, CellConfig config) {
        this.name = name;
        this.config = config;
    }

    static ClientNetwork open(String name, Vertx vertx, NetClient netClient, CellConfig config) {
        ClientNetwork network = new ClientNetwork(name, config);
        List<Future<ReplicaProxy>> opening = config.replicas().stream()
                .map(each -> {
                    ReplicaProxy proxy = new ReplicaProxy(vertx, netClient, each.host(), each.http());
                    network.proxies.put(each.id(), proxy);
                    return proxy.open();
                })
                .toList();
        BoundedWaits.await(Future.join(opening), "opening the network of " + name);
        return network;
    }

    /** Returns the name of the client that uses this network. */
    public String name() {
        return name;
    }

    /** Returns the URLs at which replicas are reached through this network, in the order of their ids. */
    public String[] urls() {
        return proxies.values().stream().map(this::urlOf).toArray(String[]::new);
    }

    private String urlOf(ReplicaProxy proxy) {
        return HostPort.url(config.isHttps(), proxy.host(), proxy.port());
    }

    /**
     * Returns new options for a client that connects only through this network. In a {@linkplain LockServiceCell.Builder#secured secured}
     * cell, the options include a client certificate whose principal is this network's name.
     */
    public ClientOptions clientOptions() {
        return Identities.options(config, name, urls()).addressTranslator(this::toProxyAddress);
    }

    /**
     * Returns the CA's certificate, and the certificate and key of this network's principal. Empty unless the cell is secured.
     *
     * @hidden
     */
    public List<Path> identityFiles() {
        return Identities.filesOf(config, name);
    }

    private Address toProxyAddress(Address address) {
        return proxies.values().stream()
                .filter(each -> each.leadsTo(address.host(), address.port()))
                .findFirst()
                .map(each -> Address.parse(urlOf(each)))
                .orElse(address);
    }

    /**
     * Holds back all traffic in both directions until {@link #heal()}. Connections are still accepted but stay silent. As with TCP, the
     * data sent during the partition arrives once the partition heals.
     */
    public void partition(int... replicas) {
        changeConditions(now -> new NetworkConditions(true, now.delayMs()), replicas);
    }

    /** Delays all traffic by this time in each direction until {@link #heal()}; at most one minute. */
    public void delay(Duration delay, int... replicas) {
        if (delay.isNegative() || delay.compareTo(Duration.ofMinutes(1)) > 0) {
            throw new IllegalArgumentException("a delay must be 0 to 60 s, not " + delay);
        }
        changeConditions(now -> new NetworkConditions(now.silent(), delay.toMillis()), replicas);
    }

    /** Breaks all open connections, with the requests on them. New connections work. */
    public void cut(int... replicas) {
        applyToProxies(ReplicaProxy::cut, replicas);
    }

    /** Ends all partitions and delays. */
    public void heal() {
        changeConditions(_ -> NetworkConditions.GOOD);
        faultsSinceHeal = NetworkConditions.GOOD;
    }

    /** Whether there is a partition or delay on the way to any replica. */
    boolean isFaulty() {
        return !faultsSinceHeal.equals(NetworkConditions.GOOD);
    }

    private void changeConditions(UnaryOperator<NetworkConditions> change, int... replicas) {
        faultsSinceHeal = change.apply(faultsSinceHeal);
        applyToProxies(proxy -> proxy.change(change), replicas);
    }

    private void applyToProxies(Function<ReplicaProxy, Future<Void>> action, int... replicas) {
        for (int id : replicas) {
            if (!proxies.containsKey(id)) {
                throw new IllegalArgumentException("no replica " + id + " in this cell, only " + proxies.keySet());
            }
        }
        List<Future<Void>> done = proxies.entrySet().stream()
                .filter(each -> isReplicaSelected(each.getKey(), replicas))
                .map(each -> action.apply(each.getValue()))
                .toList();
        BoundedWaits.await(Future.join(done), "changing the network of " + name);
    }

    private static boolean isReplicaSelected(int id, int... replicas) {
        for (int each : replicas) {
            if (each == id) {
                return true;
            }
        }
        return replicas.length == 0;
    }

    Future<Void> close() {
        return Future.join(proxies.values().stream().map(ReplicaProxy::close).toList())
                .mapEmpty();
    }
}
