package io.lockservice.server.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Name;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Request;
import io.lockservice.api.SessionOwner;
import io.lockservice.server.security.Identity.Credentials;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class AccessTest {
    private static final Identity ALICE = new Identity("alice", false, Credentials.TOKEN, Long.MAX_VALUE);
    private static final Identity OPERATOR = new Identity("carol", true, Credentials.TOKEN, Long.MAX_VALUE);
    private static final String ALICES = SessionOwner.id("sabc", "alice");
    private static final String BOBS = SessionOwner.id("sabc", "bob");
    private static final Name LOCK = new Name("/ls/local/a");

    @Test
    void nobodyElseUsesASession() {
        Request release = new Request.Release(LOCK);
        assertAllowed(ALICE, ClientCall.of(release, ALICES));
        assertDenied(ALICE, ClientCall.of(release, BOBS));
        assertDenied(OPERATOR, ClientCall.of(release, BOBS));
        assertDenied(Identity.EVERYBODY, ClientCall.of(release, BOBS));
    }

    @Test
    void onlyTheOwnerKeepsASessionAlive() {
        assertAllowed(ALICE, ClientCall.of(new Request.KeepAlive(ALICES, 0, 0)));
        assertDenied(ALICE, ClientCall.of(new Request.KeepAlive(BOBS, 0, 0)));
        assertDenied(OPERATOR, ClientCall.of(new Request.KeepAlive(BOBS, 0, 0)));
    }

    @Test
    void operatorsSeeAndEndTheSessionsOfOthers() {
        assertDenied(ALICE, ClientCall.of(new Request.GetSession(BOBS)));
        assertDenied(ALICE, ClientCall.of(new Request.CloseSession(BOBS, 0)));
        assertAllowed(OPERATOR, ClientCall.of(new Request.GetSession(BOBS)));
        assertAllowed(OPERATOR, ClientCall.of(new Request.CloseSession(BOBS, 0)));
    }

    /** The replicated state shows others their own sessions only. */
    @Test
    void anonymousCallersListSessionsOnlyInAnOpenCell() {
        Request list = new Request.ListSessions(10, "");
        assertDenied(new Identity(ClientCall.ANONYMOUS, false, Credentials.NONE, Long.MAX_VALUE), ClientCall.of(list));
        assertAllowed(Identity.EVERYBODY, ClientCall.of(list));
        assertAllowed(ALICE, ClientCall.of(list));
    }

    @Test
    void onlyOperatorsRunTheCell() {
        assertDenied(ALICE, ClientCall.of(new Request.MoveLeader(2)));
        assertDenied(Identity.NOBODY, ClientCall.of(new Request.ForceRelease(LOCK)));
        assertAllowed(OPERATOR, ClientCall.of(new Request.MoveLeader(2)));
        assertAllowed(OPERATOR, ClientCall.of(new Request.ForceRelease(LOCK)));
        assertAllowed(Identity.EVERYBODY, ClientCall.of(new Request.MoveLeader(2)));
    }

    private static void assertAllowed(Identity caller, ClientCall call) {
        assertNull(Access.refusal(caller, call));
    }

    private static void assertDenied(Identity caller, ClientCall call) {
        @Nullable Problem refusal = Access.refusal(caller, call);
        assertEquals(ProblemCode.PERMISSION_DENIED, refusal == null ? null : refusal.code());
    }
}
