package io.lockservice.client.soak;

import static io.lockservice.process.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.lockservice.CellFile;
import io.lockservice.Endpoint;
import io.lockservice.Hold;
import io.lockservice.Leader;
import io.lockservice.LockService;
import io.lockservice.WriteOption;
import io.lockservice.client.certs.Subject;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/** Java clients that come and go. Each has a new certificate, and new names for itself and its lock, file, service and znode. */
final class Visitors implements AutoCloseable {
    /** The service in which each visitor registers, and which the residents follow. */
    static final String SERVICE = "visitors";

    private static final String FILES = "/ls/local/visitors";

    /** Makes the journal go through several segments in an hour. */
    private static final int BALLAST_BYTES = 200_000;

    /** Principals repeat after this many. A replica remembers up to 10,000 for its report of quotas, which would look like a leak. */
    private static final int PRINCIPALS = 1_000;

    private final SoakCell cell;
    private final List<Resident> followers;

    /** Passes only the check whose path is {@link #healthy}. */
    private final HttpServer checked;

    private volatile String healthy = "";

    Visitors(SoakCell cell, List<Resident> followers) throws IOException {
        this.cell = cell;
        this.followers = followers;
        checked = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        checked.createContext("/", exchange -> {
            exchange.sendResponseHeaders(exchange.getRequestURI().getPath().equals(healthy) ? 200 : 503, -1);
            exchange.close();
        });
        checked.start();
    }

    /** Gives the visitors' files a short history. Without a time limit, deleted files stay until the history has its share of the heap. */
    void prepare() throws InterruptedException {
        cell.operator.write(FILES + "/first", "");
        cell.operator.request(
                "PUT",
                "/v1/history-rules" + FILES,
                JsonObject.of("versions", 5, "keepMs", 180_000).encode());
    }

    void visit(long number) throws Exception {
        String name = "visitor-" + number;
        String principal = "principal-" + number % PRINCIPALS;
        cell.certificates.add(List.of(Subject.client(principal)));
        try (LockService client = cell.connect(principal, name)) {
            // Nobody renews this session, as if its program had died.
            client.request(
                    "POST",
                    "/v1/sessions",
                    JsonObject.of("client", name, "leaseMs", 2_000).encode());
            client.write("/ls/local/ballast", new byte[BALLAST_BYTES]);
            useFile(client, FILES + "/" + name);
            register(client, name);
            beChecked(client, name);
            try (Socket socket = cell.zooKeeper(SoakCell.STEADY, principal)) {
                new ZooKeeperVisit(socket).run(client, name, number % 2 == 0);
            }
        } finally {
            Files.delete(cell.certificates.certificate(principal));
            Files.delete(cell.certificates.key(principal));
        }
    }

    /** Writes a file under a lock, and rolls it back. The watch is left to end with the client. */
    private void useFile(LockService client, String file) throws Exception {
        AtomicReference<String> seen = new AtomicReference<>("");
        client.watch(file, now -> seen.set(now.map(CellFile::text).orElse("")));
        try (Hold hold = client.lock(file + "-lock")) {
            assertEquals(
                    Optional.of(hold.token()), cell.operator.leader(hold.name()).map(Leader::token));
            String version = client.write(file, "first", WriteOption.ifMissing());
            client.write(file, "second", WriteOption.ifVersion(version), WriteOption.fencedBy(hold));
        }
        until("the watch of " + file + " reports the write", () -> "second".equals(seen.get()));
        long first = new JsonObject(client.request("GET", "/v1/history" + file, ""))
                .getJsonArray("versions")
                .getJsonObject(1)
                .getLong("revision");
        assertEquals("first", client.request("GET", "/v1/files" + file + "?revision=" + first, ""));
        client.request(
                "POST", "/v1/rollback" + file, JsonObject.of("revision", first).encode());
        assertEquals(Optional.of("first"), client.read(file).map(CellFile::text));
        assertTrue(client.delete(file));
    }

    /** Registers an instance, which must end with the client. */
    private void register(LockService client, String name) throws Exception {
        Endpoint own =
                Endpoint.of(name, "127.0.0.1", checked.getAddress().getPort()).withTags(name);
        until("the last visitor is gone", () -> client.resolve(SERVICE).isEmpty());
        client.register(SERVICE, own);
        assertEquals(List.of(own), client.resolve(SERVICE));
        for (Resident each : followers) {
            each.await("follows", name);
        }
    }

    /** Lets the only instance of a new service pass its check and then fail it. */
    private void beChecked(LockService client, String service) throws Exception {
        SoakCell.Probe dns = cell.probe(SoakCell.STEADY);
        healthy = "/" + service;
        JsonObject check = JsonObject.of("http", healthy, "intervalMs", 500);
        JsonObject instance = JsonObject.of(
                "address", "127.0.0.1", "port", checked.getAddress().getPort(), "check", check);
        client.request("PUT", "/v1/services/" + service + "/only", instance.encode());
        try {
            until("DNS has " + service, () -> dns.addresses(service).equals(List.of("127.0.0.1")));
            healthy = "";
            until(
                    service + " is down",
                    () -> dns.addresses(service).isEmpty()
                            && client.resolve(service).isEmpty());
        } finally {
            // The directory of a service stays until somebody retires it.
            cell.operator.request("DELETE", "/v1/nodes/ls/local/services/" + service + "?recursive=true", "");
        }
    }

    @Override
    public void close() {
        checked.stop(0);
    }
}
