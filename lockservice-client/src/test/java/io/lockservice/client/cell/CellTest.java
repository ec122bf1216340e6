package io.lockservice.client.cell;

import static io.lockservice.process.Waiting.result;
import static io.lockservice.process.Waiting.until;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Operation;
import io.lockservice.client.Session;
import io.lockservice.client.SessionOptions;
import io.lockservice.client.calls.NodeApi;
import io.lockservice.client.calls.SessionApi;
import io.lockservice.client.testkit.LockServiceCell;
import io.lockservice.client.testkit.LockServiceTest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The tests of a class share a cell of one replica, which has no sessions and no nodes when a test begins. A test that stops a replica,
 * or needs a cell without a past, gets its own with {@link LockServiceTest} on the method.
 */
@LockServiceTest(replicas = 1)
@Timeout(120)
public abstract class CellTest {
    @TempDir
    @SuppressWarnings("NullAway.Init")
    protected Path directory;

    @SuppressWarnings("NullAway.Init")
    protected LockServiceCell cell;

    private final List<LockServiceClient> clients = new ArrayList<>();

    @BeforeEach
    protected final void emptyCell(LockServiceCell given) {
        cell = given;
        result(operator().call(SessionApi.listSessions("")).future())
                .sessions()
                .forEach(each -> result(operator()
                        .call(SessionApi.closeSession(each.session(), 0))
                        .future()
                        .otherwiseEmpty()));
        result(operator().call(NodeApi.listChildren("/ls/local")).future())
                .children()
                .forEach(each -> result(
                        operator().call(NodeApi.deleteNode(each.name(), true)).future()));
    }

    /** This client has no channel, because a test counts the channels of a replica. */
    private LockServiceClient operator() {
        return cell.client("operator", options -> options.channel(false));
    }

    /** Runs after the test's own cleanup. */
    @AfterEach
    protected final void closeClients() {
        clients.forEach(LockServiceClient::close);
    }

    /** One more client of the cell, closed with the test. */
    protected final LockServiceClient client() {
        return closing(LockServiceClient.connect(cell.urls()));
    }

    /** A session of a client of its own. */
    protected final Session session(long leaseMs) {
        return result(client().openSession(SessionOptions.named("test").withLeaseMs(leaseMs)));
    }

    /** Waits until this many requests are in the lock's queue, because the test needs them there. */
    protected final void awaitWaiters(String name, int waiters) {
        Operation question = Operation.get("/v1/locks?prefix=" + name);
        until(
                name + " has " + waiters + " waiters",
                () -> result(operator().execute(question)).json().at("/locks/0/waiters"),
                queue -> queue.isArray() && queue.size() >= waiters);
    }

    /** This client, closed with the test. */
    protected final LockServiceClient closing(LockServiceClient client) {
        clients.add(client);
        return client;
    }
}
