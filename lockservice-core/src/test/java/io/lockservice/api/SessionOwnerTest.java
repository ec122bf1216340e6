package io.lockservice.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

final class SessionOwnerTest {
    private static final String ALICES = SessionOwner.id("sabc", "alice");

    @Test
    void onlyThePrincipalThatOpenedASessionMayUseIt() {
        assertTrue(SessionOwner.mayUse(ALICES, "alice"));
        assertFalse(SessionOwner.mayUse(ALICES, "bob"));
        assertFalse(SessionOwner.mayUse(ALICES, ClientCall.ANONYMOUS));
    }

    @Test
    void everyoneWhoKnowsItsIdMayUseAnAnonymousSession() {
        String open = SessionOwner.id("sabc", ClientCall.ANONYMOUS);
        assertEquals("sabc", open);
        assertTrue(SessionOwner.mayUse(open, "alice"));
    }

    @Test
    void twoSessionsOfOnePrincipalHaveTheSameOwner() {
        assertTrue(SessionOwner.isSame(ALICES, SessionOwner.id("sxyz", "alice")));
        assertFalse(SessionOwner.isSame(ALICES, SessionOwner.id("sxyz", "bob")));
        assertFalse(SessionOwner.isSame(ALICES, "sxyz"));
        assertTrue(SessionOwner.isSame("sabc", "sxyz"));
    }

    @Test
    void nobodyGetsTheClientNameOfAnother() {
        String alices = SessionOwner.client(ALICES, "web");
        assertEquals(alices, SessionOwner.client(SessionOwner.id("sxyz", "alice"), "web"));
        assertNotEquals(alices, SessionOwner.client(SessionOwner.id("sxyz", "bob"), "web"));
        assertNotEquals(alices, SessionOwner.client("sxyz", alices));
        assertEquals("web-7", SessionOwner.client("sxyz", "web-7"), "as it was before sessions had owners");
    }

    /** The ends must never change: sessions live on while replicas are upgraded. */
    @Test
    void theFormatOfTheOwnerInAnIdNeverChanges() {
        assertEquals("sabc-", ALICES.substring(0, 5));
        assertEquals(25, ALICES.length());
    }

    @Test
    void principalsWithEqualHashCodesHaveTheirOwnSuffixes() {
        assertEquals("Aa".hashCode(), "BB".hashCode());
        String session = SessionOwner.id("random", "Aa");
        assertFalse(SessionOwner.mayUse(session, "BB"));
        assertTrue(SessionOwner.mayUse(session, "Aa"));
    }
}
