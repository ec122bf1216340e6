package io.lockservice.server.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.share.Tenant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class RateLimiterTest {
    private long nanos;

    private final RateLimiter rates = new RateLimiter(10, () -> nanos);

    @Test
    void aPrincipalMayMakeSoManyRequestsASecond() {
        for (int i = 0; i < 10; i++) {
            request("alice");
        }
        assertLimited("alice");
        request("bob");
        nanos += 100_000_000;
        request("alice");
        assertLimited("alice");
    }

    @Test
    void aLargeTransactionIsPaidForAfterwards() {
        assertNull(rates.take("alice", Tenant.of("alice", Tenant.UNKNOWN), 25));
        nanos += 1_000_000_000;
        assertLimited("alice");
        nanos += 1_000_000_000;
        request("alice");
    }

    @Test
    void operatorsHaveNoRate() {
        for (int i = 0; i < 20; i++) {
            request(ClientCall.operator("alice"));
        }
    }

    @Test
    void oneAnonymousConnectionLeavesRequestsForTheOthers() {
        Tenant greedy = new Tenant(Tenant.Kind.CONNECTION, "greedy");
        for (int i = 0; i < 9; i++) {
            assertNull(rates.take(ClientCall.ANONYMOUS, greedy, 1));
        }
        assertNotNull(rates.take(ClientCall.ANONYMOUS, greedy, 1));
        assertNull(rates.take(ClientCall.ANONYMOUS, new Tenant(Tenant.Kind.CONNECTION, "other"), 1));
    }

    private @Nullable Problem take(String principal) {
        return rates.take(ClientCall.nameOf(principal), Tenant.of(principal, Tenant.UNKNOWN), 1);
    }

    private void request(String principal) {
        assertNull(take(principal));
    }

    private void assertLimited(String principal) {
        assertEquals(
                ProblemCode.RATE_LIMITED,
                Objects.requireNonNull(take(principal)).code());
    }
}
