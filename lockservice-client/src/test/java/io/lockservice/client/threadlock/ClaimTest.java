package io.lockservice.client.threadlock;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.client.ClientFixture;
import io.lockservice.client.ClientOptions;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Operation;
import io.lockservice.client.SessionOptions;
import io.lockservice.client.lock.HeldLock;
import io.lockservice.client.lock.LockOptions;
import io.lockservice.client.virtual.ScriptedNetwork;
import io.vertx.core.Future;
import org.junit.jupiter.api.Test;

final class ClaimTest {
    private final ClientFixture fixture = new ClientFixture();

    @Test
    void aThreadWithoutASessionWaitsForALateToken() {
        LockServiceClient client = fixture.client(
                fixture.time.machine(), ClientOptions.of(ClientFixture.A).bearerTokenFrom(() -> "token"));
        fixture.now(client.execute(Operation.get("/v1/cell")));
        fixture.network.proxy(call -> ScriptedNetwork.refusal(401, "unauthenticated"));
        ThreadLocks locks = ThreadLocks.with(client, SessionOptions.named("worker"));
        Future<HeldLock> locked =
                new ThreadLockRequest(locks, "/ls/local/job", LockOptions.exclusive(), WaitLimits.ENDLESS).begin();
        fixture.time.advanceMs(60_000);
        assertFalse(locked.isComplete());
        fixture.network.proxy(call -> null);
        fixture.time.advanceMs(5_000);
        assertTrue(ClientFixture.result(locked).isHeld());
    }
}
