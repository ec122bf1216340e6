package io.lockservice.share;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.Reply.Use;
import java.util.List;
import org.junit.jupiter.api.Test;

/** No tenant can take all of a limit. */
final class FairLimiterTest {
    private static final Tenant A = new Tenant(Tenant.Kind.PRINCIPAL, "a");
    private static final Tenant B = new Tenant(Tenant.Kind.PRINCIPAL, "b");
    private static final Tenant OPERATOR = new Tenant(Tenant.Kind.OPERATOR, "o");

    private final FairLimiter shares = new FairLimiter(900);

    private FairLimiter.Part all(Tenant tenant, boolean isUrgent) {
        FairLimiter.Part part = shares.part(tenant);
        boolean gets = true;
        while (gets) {
            gets = part.take(1, isUrgent);
        }
        return part;
    }

    @Test
    void eachTenantLeavesSomethingForTheNext() {
        assertEquals(800, all(B, false).amount());
        assertEquals(0, all(B, false).amount(), "all parts of a tenant count together");
        assertEquals(89, all(A, false).amount());
        assertTrue(shares.part(Tenant.UNKNOWN).take(1));
    }

    @Test
    void partiesThatGoOnAskingGetEqualParts() {
        FairLimiter.Part first = all(B, false);
        FairLimiter.Part second = all(A, false);
        for (int round = 0; round < 2_000; round++) {
            first.give(1);
            second.give(1);
            for (int attempt = 0; attempt < 2; attempt++) {
                first.take(1);
                second.take(1);
            }
        }
        assertTrue(Math.abs(first.amount() - second.amount()) <= 16, first.amount() + " and " + second.amount());
    }

    @Test
    void theReserveIsSharedTooAndTakesNothingFromTheLimit() {
        FairLimiter.Part urgent = all(B, true);
        assertEquals(900, urgent.amount());
        assertTrue(urgent.isOfReserve());
        assertEquals(89, all(A, false).amount());
        shares.part(Tenant.UNKNOWN).force(11);

        assertFalse(shares.part(A).take(1));
        assertTrue(shares.part(OPERATOR).take(1));
    }

    @Test
    void anyAmountFitsIntoAnUnusedLimit() {
        FairLimiter.Part part = shares.part(A);
        assertTrue(part.take(5_000));
        part.giveAll();
        part.giveAll();
        assertEquals(List.of(new Use("q", Use.ALL, "", 0)), shares.uses("q", null));
    }

    @Test
    void aPrincipalSeesOnlyItsOwnUse() {
        shares.part(A).take(3);
        shares.part(B).take(4);
        assertEquals(List.of(new Use("q", Use.PRINCIPAL, "a", 3)), shares.uses("q", "a"));
    }
}
