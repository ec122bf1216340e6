package io.lockservice.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.client.calls.ApiRequest;
import io.lockservice.client.lock.DistributedLock;
import io.lockservice.client.lock.HeldLock;
import io.lockservice.client.lock.LockOptions;
import io.lockservice.client.transport.Lane;
import io.lockservice.client.virtual.ReplicaMode;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Which idempotency keys a session lets the cell forget. */
final class SpentKeysTest {
    private static final String LOCK = "/ls/local/lock";
    private static final ApiRequest WRITE = ApiRequest.put("/v1/files/ls/local/file");

    private final ClientFixture fixture = new ClientFixture();
    private final Session session = fixture.session(fixture.client());

    /** The different values of a header in the calls of the session. */
    private List<String> sent(String header) {
        return fixture.network.calls().stream()
                .filter(call -> session.id().equals(call.headers().get("Lockservice-Session")))
                .map(call -> call.headers().get(header))
                .filter(Objects::nonNull)
                .distinct()
                .toList();
    }

    private List<String> keys() {
        return sent("Idempotency-Key");
    }

    private List<String> forgotten() {
        return sent("Lockservice-Forget-Key");
    }

    private void write() {
        fixture.now(session.execute(WRITE));
    }

    @Test
    void eachWriteNamesTheKeyOfTheOneBefore() {
        fixture.network.useChannel();

        write();
        HeldLock lock = fixture.now(DistributedLock.of(session).acquireAsync(LOCK, LockOptions.exclusive()));
        fixture.now(lock.release());
        write();

        assertEquals(keys().subList(0, 3), forgotten());
    }

    @Test
    void writesOutsideASessionNameOnlyEachOthersKeys() {
        fixture.network.useChannel();
        LockServiceClient client = fixture.client();
        ApiRequest outside = ApiRequest.put("/v1/files/ls/local/outside");
        fixture.now(client.execute(outside));
        fixture.now(client.execute(WRITE.header("Lockservice-Session", session.id())));
        fixture.now(client.execute(outside));

        List<Map<String, String>> sent = fixture.network.calls().stream()
                .filter(call -> call.path().equals(outside.path()))
                .<Map<String, String>>map(call -> call.headers())
                .toList();
        assertEquals(sent.get(0).get("Idempotency-Key"), sent.get(1).get("Lockservice-Forget-Key"));
        assertEquals(List.of(), forgotten());
    }

    @Test
    void aKeyStaysIfAProxyMayHaveRepeatedTheRequest() {
        write();
        write();

        assertEquals(List.of(), forgotten());
    }

    @Test
    void aKeyStaysIfAnEarlierAttemptMayStillArrive() {
        fixture.network.useChannel();
        fixture.network.lane(Lane.CALL, ReplicaMode.SILENT);
        Future<?> retried = session.execute(WRITE);
        fixture.network.lane(Lane.CALL, ReplicaMode.UP);
        fixture.time.advanceMs(5_000);
        ClientFixture.result(retried);

        write();

        assertEquals(List.of(), forgotten());
    }

    @Test
    void aKeyOfTheProgramStays() {
        fixture.network.useChannel();
        fixture.now(session.execute(WRITE.idempotencyKey("mine")));

        write();

        assertEquals(List.of(), forgotten());
    }

    @Test
    void theKeyOfALongWaitForALockStays() {
        fixture.network.useChannel();
        DistributedLock others = DistributedLock.of(fixture.session(fixture.client()));
        HeldLock theirs = fixture.now(others.acquireAsync(LOCK, LockOptions.exclusive()));
        Future<HeldLock> waiting = DistributedLock.of(session).acquireAsync(LOCK, LockOptions.exclusive());
        fixture.time.advanceMs(30_000);
        fixture.now(theirs.release());
        ClientFixture.result(waiting);

        write();

        assertEquals(List.of(), forgotten());
    }
}
