package io.lockservice.server.checks;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.share.FairLimiter;
import io.lockservice.share.Tenant;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

final class AttemptsTest {
    private static final Future<Void> AT_ONCE = Future.succeededFuture();

    private final FairLimiter connections = new FairLimiter(90);
    private final List<String> started = new ArrayList<>();
    private final Promise<Void> timeout = Promise.promise();
    private long nowNanos;
    private long startNanos;
    private final Attempts attempts = new Attempts(connections, () -> nowNanos);

    private Runnable add(String team, int count, int addresses, Future<?> end) {
        Runnable last = () -> {};
        for (int i = 0; i < count; i++) {
            last = attempts.add(new Tenant(Tenant.Kind.PRINCIPAL, team), addresses, mayOpen -> {
                started.add(team);
                nowNanos += startNanos;
                return end;
            });
        }
        return last;
    }

    @Test
    void silentInstancesLeaveConnectionsForAnotherTenant() {
        add("b", 200, 2, timeout.future());
        attempts.startSome();
        assertEquals(40, started.size());
        nowNanos = 7;
        add("a", 30, 1, AT_ONCE);
        attempts.startSome();
        assertEquals(30, Collections.frequency(started, "a"));
        assertEquals(80, connections.used());
        assertEquals(0, attempts.oldestNanos(nowNanos));

        timeout.complete();
        attempts.startSome();
        assertEquals(200, Collections.frequency(started, "b"));
        assertEquals(0, connections.used());
        assertEquals(nowNanos, attempts.oldestNanos(nowNanos));
    }

    @Test
    void tenantsTakeTurnsForTheStartsOfATick() {
        add("b", 1_000, 1, AT_ONCE);
        add("a", 1_000, 1, AT_ONCE);
        attempts.startSome();
        assertEquals(Attempts.MAX_IN_A_TICK, started.size());
        assertEquals(Attempts.MAX_IN_A_TICK / 2, Collections.frequency(started, "a"));
    }

    @Test
    void theTurnsGoOnWhenEachStartUsesUpATick() {
        startNanos = 1_000_000_000;
        add("b", 5, 1, AT_ONCE);
        add("gone", 1, 1, AT_ONCE).run();
        add("a", 5, 1, AT_ONCE);
        for (int tick = 0; tick < 3; tick++) {
            attempts.startSome();
        }
        assertEquals(List.of("b", "a", "b"), started);
    }
}
