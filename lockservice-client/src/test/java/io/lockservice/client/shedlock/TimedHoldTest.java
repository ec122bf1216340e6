package io.lockservice.client.shedlock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.client.CapturedLog;
import io.lockservice.client.ClientFixture;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.transport.Call;
import io.lockservice.client.virtual.ScriptedNetwork;
import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A lock of ShedLock is given back whatever the cell answers, and whenever the client closes. */
class TimedHoldTest {
    private static final String NAME = "/ls/local/shedlock/report";

    private final ClientFixture fixture = new ClientFixture();
    private final LockServiceClient client = fixture.client();

    private Future<Optional<TimedHold>> acquiring() {
        return client.loop()
                .call(() -> TimedHold.acquire(
                        client, NAME, "a", Duration.ofHours(1), client.loop().nanoTime()));
    }

    private TimedHold held() {
        return fixture.now(acquiring()).orElseThrow();
    }

    private void refuseReleases(int status, String code) {
        fixture.network.proxy(
                call -> call.method().equals(HttpMethod.DELETE) ? ScriptedNetwork.refusal(status, code) : null);
    }

    @ParameterizedTest
    @CsvSource({"401, unauthenticated", "403, permission-denied", "400, bad-request"})
    void noRefusalEndsARelease(int status, String code) {
        TimedHold hold = held();
        refuseReleases(status, code);
        hold.release(client.loop().nanoTime());
        fixture.time.advanceMs(60_000);
        assertNotNull(fixture.cell.holder(NAME));
        fixture.network.proxy(call -> null);
        fixture.time.advanceMs(5_000);
        assertNull(fixture.cell.holder(NAME));
    }

    @Test
    void aReleaseForLaterIsRetriedWithTheTimeThatIsLeft() {
        TimedHold hold = held();
        refuseReleases(401, "unauthenticated");
        Future<Void> released =
                hold.release(client.loop().nanoTime() + Duration.ofMinutes(1).toNanos());
        fixture.time.advanceMs(3_000);
        fixture.network.proxy(call -> null);
        fixture.time.advanceMs(3_000);
        assertTrue(released.succeeded());
        List<Call> calls = fixture.network.calls(HttpMethod.DELETE, "/v1/sessions");
        String last = calls.getLast().path();
        assertTrue(last.matches(".*afterMs=5[4-7]\\d\\d\\d"), last);
    }

    @Test
    void aClientThatClosesWaitsForARelease() {
        TimedHold hold = held();
        refuseReleases(401, "unauthenticated");
        hold.release(client.loop().nanoTime());
        Future<Void> closed = client.shutdown();
        fixture.time.advanceMs(2_000);
        assertFalse(closed.isComplete());
        fixture.network.proxy(call -> null);
        fixture.time.advanceMs(3_000);
        assertTrue(closed.succeeded());
        assertNull(fixture.cell.holder(NAME));
    }

    /** A request has three round trips, here of 100 ms each. */
    @ParameterizedTest
    @ValueSource(ints = {50, 150, 190, 210, 250, 290})
    void aRequestThatMeetsTheCloseLeavesNoLock(int closeAtMs) {
        fixture.network.latencyMs(100);
        Future<Optional<TimedHold>> acquiring = acquiring();
        fixture.time.advanceMs(closeAtMs);
        assertFalse(acquiring.isComplete());
        Future<Void> closed = client.shutdown();
        fixture.time.advanceMs(5_000);
        assertTrue(closed.succeeded() && acquiring.failed());
        assertNull(fixture.cell.holder(NAME));
    }

    @Test
    void isHeldAllowsForAFastClockInTheCell() {
        TimedHold hold = held();
        fixture.time.advanceMs(Duration.ofMinutes(50).toMillis());
        assertTrue(hold.isHeld());
        fixture.time.advanceMs(Duration.ofMinutes(1).toMillis());
        assertFalse(hold.isHeld());
        assertNotNull(fixture.cell.holder(NAME));
    }

    @Test
    void theLockOfATaskThatStillRunsStaysWithAWarning() {
        TimedHold hold = held();
        try (CapturedLog log = new CapturedLog(TimedHold.class)) {
            fixture.now(client.shutdown());
            assertEquals(1, log.messages().size());
            assertTrue(log.messages().get(0).contains(NAME));
        }
        assertTrue(hold.isHeld());
        assertNotNull(fixture.cell.holder(NAME));
    }
}
