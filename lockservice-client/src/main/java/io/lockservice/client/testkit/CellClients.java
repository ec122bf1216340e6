package io.lockservice.client.testkit;

import io.lockservice.api.AclLine;
import io.lockservice.api.Name;
import io.lockservice.api.NamedAcls;
import io.lockservice.client.ClientOptions;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.TestAccess;
import io.lockservice.client.calls.NodeApi;
import io.lockservice.server.config.CellConfig;
import io.lockservice.spi.OpenClient;
import io.lockservice.spi.OpenClients;
import io.lockservice.text.HostPort;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.net.NetClient;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The clients that a cell has handed out, each with its own network. Thread-safe, but not for event loops. */
final class CellClients {
    private final CellConfig config;
    private final Vertx vertx;
    private final NetClient outwards;
    private final Map<String, ClientNetwork> networks = new LinkedHashMap<>();
    private final Map<String, LockServiceClient> clients = new LinkedHashMap<>();
    private final Map<OpenClient, Pause> pauses = new LinkedHashMap<>();
    private @Nullable LockServiceClient operator;
    private int unnamed;

    CellClients(CellConfig config) {
        this.config = config;
        OpenClients.startRecording();
        // A single event loop, because the proxies are not thread-safe.
        this.vertx = Vertx.vertx(new VertxOptions()
                .setEventLoopPoolSize(1)
                .setWorkerPoolSize(1)
                .setInternalBlockingPoolSize(1)
                .setFileSystemOptions(new FileSystemOptions().setClassPathResolvingEnabled(false))
                .setUseDaemonThread(true));
        this.outwards = vertx.createNetClient();
    }

    synchronized LockServiceClient another() {
        String name;
        do {
            unnamed++;
            name = "client-" + unnamed;
        } while (clients.containsKey(name));
        return named(name, UnaryOperator.identity());
    }

    synchronized LockServiceClient named(String name, UnaryOperator<ClientOptions> options) {
        LockServiceClient present = clients.get(name);
        if (present == null) {
            present = LockServiceClient.connect(options.apply(network(name).clientOptions()));
            clients.put(name, present);
        }
        return present;
    }

    synchronized ClientNetwork network(String name) {
        return networks.computeIfAbsent(name, made -> ClientNetwork.open(made, vertx, outwards, config));
    }

    synchronized ClientNetwork networkOf(LockServiceClient client) {
        return network(nameOf(client));
    }

    private String nameOf(LockServiceClient client) {
        return clients.entrySet().stream()
                .filter(each -> each.getValue() == client)
                .map(Map.Entry::getKey)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "this cell did not create the client; use network(String) for a client of your own"));
    }

    /** Returns a client for the cell's own use, which connects to the replicas directly. */
    synchronized LockServiceClient operator() {
        LockServiceClient present = operator;
        if (present == null) {
            String[] urls = config.replicas().stream()
                    .map(each -> HostPort.url(config.isHttps(), each.host(), each.http()))
                    .toArray(String[]::new);
            present = LockServiceClient.connect(
                    Identities.options(config, "operator", urls).vertx(vertx));
            operator = present;
        }
        return present;
    }

    /** Lets every client of a secured cell use the nodes that name no ACL, so that a test needs no grants. */
    void grantAll() {
        if (config.isHttps()) {
            String file = Name.root(config.cell())
                    .child(NamedAcls.DIRECTORY)
                    .child(NamedAcls.DEFAULT)
                    .path();
            byte[] lines = (AclLine.EVERYBODY + "\n").getBytes(StandardCharsets.UTF_8);
            BoundedWaits.await(
                    operator().call(NodeApi.writeFile(file, lines, true, false)).future(), "granting access");
        }
    }

    /** Returns the open clients in this JVM that connect through the network with this name. Throws if there are none. */
    synchronized List<OpenClient> using(String name) {
        ClientNetwork network = networks.get(name);
        List<OpenClient> found = network == null ? List.of() : OpenClients.using(List.of(network.urls()));
        if (found.isEmpty()) {
            throw new IllegalArgumentException("no open client in this JVM uses the network " + name
                    + ". For a client in another process, use partition() and wait for its lease to expire");
        }
        return found;
    }

    synchronized void pause(OpenClient client, Duration atMost) {
        resume(client);
        pauses.put(client, Pause.begin(client::execute, atMost));
    }

    synchronized void resume(OpenClient client) {
        Pause pause = pauses.remove(client);
        if (pause != null) {
            pause.end();
        }
    }

    synchronized boolean isPaused(OpenClient client) {
        Pause pause = pauses.get(client);
        return pause != null && !pause.isOver();
    }

    /** Whether requests of the client would not get through now. */
    synchronized boolean isCutOff(LockServiceClient client) {
        return isPaused(new TestAccess(client))
                || (clients.containsValue(client) && networkOf(client).isFaulty());
    }

    /** The clients whose requests get through now. */
    synchronized List<LockServiceClient> connected() {
        return clients.values().stream().filter(each -> !isCutOff(each)).toList();
    }

    synchronized void repair() {
        List.copyOf(pauses.keySet()).forEach(this::resume);
        networks.values().stream().filter(ClientNetwork::isFaulty).forEach(ClientNetwork::heal);
    }

    synchronized void close(LockServiceClient client) {
        String name = nameOf(client);
        resume(new TestAccess(client));
        networkOf(client).heal();
        client.close();
        clients.remove(name);
        ClientNetwork network = networks.remove(name);
        if (network != null) {
            BoundedWaits.await(network.close(), "closing the network of " + name);
        }
    }

    synchronized Future<Void> shutdown() {
        List<Future<Void>> ends = new ArrayList<>();
        clients.values().forEach(each -> ends.add(each.shutdown()));
        return Future.join(ends).mapEmpty();
    }

    synchronized void close() {
        clients.clear();
        networks.clear();
        BoundedWaits.await(vertx.close(), "closing the networks of the cell");
    }
}
