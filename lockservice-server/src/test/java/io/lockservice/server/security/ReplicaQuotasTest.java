package io.lockservice.server.security;

import static io.lockservice.settings.Setting.QUOTAS_PRINCIPAL_REQUESTS;
import static io.lockservice.settings.Setting.QUOTAS_WATCHES;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.lockservice.api.ClientCall;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.ProblemException;
import io.lockservice.settings.Settings;
import io.lockservice.share.Tenant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ReplicaQuotasTest {
    private long nanos;
    private final List<String> exceeded = new ArrayList<>();
    private final ReplicaQuotas quotas = new ReplicaQuotas(
            Settings.DEFAULT.with(QUOTAS_PRINCIPAL_REQUESTS, 10).with(QUOTAS_WATCHES, 1), () -> nanos, exceeded::add);

    @Test
    void aPrincipalMayMakeSoManyRequestsASecond() {
        for (int i = 0; i < 10; i++) {
            request("alice");
        }
        assertLimited("alice");
        assertDoesNotThrow(() -> request("bob"));
        nanos += 100_000_000;
        request("alice");
        assertLimited("alice");
        assertEquals(List.of("quotas.principalRequests", "quotas.principalRequests"), exceeded);
    }

    @Test
    void aLargeTransactionIsPaidForAfterwards() {
        quotas.request("alice", Tenant.of("alice", Tenant.UNKNOWN), 25);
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
        assertEquals(List.of(), exceeded);
    }

    @Test
    void oneAnonymousConnectionLeavesRequestsForTheOthers() {
        Tenant greedy = new Tenant(Tenant.Kind.CONNECTION, "greedy");
        for (int i = 0; i < 9; i++) {
            quotas.request(ClientCall.ANONYMOUS, greedy, 1);
        }
        assertThrows(ProblemException.class, () -> quotas.request(ClientCall.ANONYMOUS, greedy, 1));
        quotas.request(ClientCall.ANONYMOUS, new Tenant(Tenant.Kind.CONNECTION, "other"), 1);
    }

    private void request(String principal) {
        quotas.request(ClientCall.nameOf(principal), Tenant.of(principal, Tenant.UNKNOWN), 1);
    }

    private void assertLimited(String principal) {
        ProblemException refused = assertThrows(ProblemException.class, () -> request(principal));
        assertEquals(ProblemCode.RATE_LIMITED, refused.problem().code());
    }

    @Test
    void aWatchCountsUntilItEnds() {
        Runnable end = quotas.watch(Tenant.UNKNOWN, () -> () -> {});
        ProblemException refused =
                assertThrows(ProblemException.class, () -> quotas.watch(Tenant.UNKNOWN, () -> () -> {}));
        assertEquals(ProblemCode.QUOTA_EXCEEDED, refused.problem().code());
        end.run();
        end.run();
        quotas.watch(Tenant.UNKNOWN, () -> () -> {});
        assertThrows(ProblemException.class, () -> quotas.watch(Tenant.UNKNOWN, () -> () -> {}));
    }
}
