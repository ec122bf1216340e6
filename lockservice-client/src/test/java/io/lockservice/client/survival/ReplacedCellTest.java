package io.lockservice.client.survival;

import static io.lockservice.client.cell.TestCell.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.ProblemCode;
import io.lockservice.client.ClientOptions;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Problems;
import io.lockservice.client.Session;
import io.lockservice.client.SessionOptions;
import io.lockservice.client.calls.CellApi;
import io.lockservice.client.lock.DistributedLock;
import io.lockservice.client.lock.HeldLock;
import io.lockservice.client.lock.LockOptions;
import io.lockservice.process.Backoff;
import io.lockservice.server.FreePorts;
import io.lockservice.server.ReplicaServer;
import io.lockservice.server.config.ConfigFile;
import io.vertx.core.Promise;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The only replica of a cell is replaced twice, while clients that know only the first address do nothing. */
@Tag("slow")
class ReplacedCellTest {
    private final List<Integer> ports = FreePorts.take(6);
    private final Map<Integer, ReplicaServer> replicas = new HashMap<>();
    private final List<Idle> clients = new ArrayList<>();

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    ReplacedCellTest() throws IOException {}

    /** Its address translator shows which members the client has heard of. */
    private final class Idle {
        private final Map<Integer, Promise<Void>> heard = new ConcurrentHashMap<>();
        private final LockServiceClient client;

        Idle(boolean channel) {
            client = LockServiceClient.connect(
                    ClientOptions.of(url(1)).channel(channel).addressTranslator(address -> {
                        heardOf(address.port()).tryComplete();
                        return address;
                    }));
            clients.add(this);
            await(client.call(CellApi.getCell()).future());
        }

        Promise<Void> heardOf(int port) {
            return heard.computeIfAbsent(port, first -> Promise.promise());
        }
    }

    @AfterEach
    void stop() {
        clients.forEach(each -> each.client.close());
        replicas.values().forEach(replica -> await(replica.stop()));
    }

    @Test
    void clientsFollowTheCellWithOrWithoutASession() throws Exception {
        start(1);
        new Idle(true);
        new Idle(false);
        Session session = await(new Idle(true).client.openSession(SessionOptions.named("holder")));
        HeldLock lock = await(DistributedLock.of(session).acquireAsync("/ls/test/kept", LockOptions.exclusive()));

        replace(1, 2);
        replace(2, 3);

        for (Idle each : clients) {
            assertEquals(3, await(each.client.call(CellApi.getCell()).future()).replica());
        }
        assertTrue(lock.isHeld());
        await(lock.release());
    }

    private void replace(int old, int next) throws Exception {
        start(next);
        try (LockServiceClient operator = LockServiceClient.connect(url(old), url(next))) {
            await(operator.call(CellApi.addReplica(next, "127.0.0.1", bus(next), http(next)))
                    .future());
            clients.forEach(each -> await(each.heardOf(http(next)).future()));
            Backoff backoff = new Backoff();
            while (!await(operator.call(CellApi.removeReplica(old, false))
                    .future()
                    .map(true)
                    .otherwise(ReplacedCellTest::isRemoved))) {
                backoff.pause();
            }
        }
        await(Objects.requireNonNull(replicas.remove(old)).stop());
    }

    /** The answer may be lost with the replica, and then the retry finds nothing to remove. */
    private static boolean isRemoved(Throwable refusal) {
        return Problems.isCode(refusal, ProblemCode.NOT_FOUND);
    }

    private void start(int id) throws IOException {
        StringBuilder yaml = new StringBuilder("cell: test\nreplicas:\n");
        for (int each = Math.max(1, id - 1); each <= id; each++) {
            yaml.append("  - {id: %d, host: 127.0.0.1, bus: %d, http: %d}\n".formatted(each, bus(each), http(each)));
        }
        Path file = Files.writeString(directory.resolve(id + ".yaml"), yaml);
        replicas.put(
                id,
                await(ReplicaServer.start(
                        ConfigFile.read(file), id, id > 1, directory.resolve("data-" + id), stopped -> {})));
    }

    private int bus(int id) {
        return ports.get(2 * id - 2);
    }

    private int http(int id) {
        return ports.get(2 * id - 1);
    }

    private String url(int id) {
        return "http://127.0.0.1:" + http(id);
    }
}
