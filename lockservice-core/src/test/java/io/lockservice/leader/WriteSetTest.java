package io.lockservice.leader;

import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Name;
import io.lockservice.api.NamedAcls;
import io.lockservice.api.Request;
import io.lockservice.api.SessionOwner;
import io.lockservice.api.Stat;
import io.lockservice.leader.cache.CacheEntries;
import io.lockservice.leader.cache.WriteSet;
import io.lockservice.request.Footprint;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A write can change a node far from its own. {@link RandomWriteSetTest} searches for more such writes. */
final class WriteSetTest {
    private static final String OPERATOR = ClientCall.operator("carol");

    private final LeadingAlone leader = new LeadingAlone();

    @BeforeEach
    void closeCell() {
        ask(OPERATOR, new Request.OpenSession(session(OPERATOR), "", 60_000, Map.of()));
        ask(OPERATOR, new Request.CloseCell());
    }

    @Test
    void aRuleMakesADirectoryPermanentAboveOneThatAlreadyIs() {
        ask(OPERATOR, new Request.MakeDirectory(name("e"), true, false));
        ask(OPERATOR, new Request.MakeDirectory(name("e/p/q"), false, true));

        assertForeseen(name("e"), new Request.SetAclRule(new NamedAcls(name("e/p/q"), "a", "a", "a")));
    }

    private void assertForeseen(Name changed, Request.Write write) {
        Stat before = leader.state().stat(changed);
        WriteSet touched = WriteSet.by(Footprint.of(write), null, false, leader.state(), new CacheEntries());

        ask(OPERATOR, write);

        assertNotEquals(before, leader.state().stat(changed));
        assertTrue(touched.parts().contains(new WriteSet.Part(changed, false)));
    }

    private void ask(String principal, Request request) {
        String session = request instanceof Request.OpenSession ? null : session(principal);
        leader.call(new ClientCall(request, principal, session, null, null));
    }

    private static String session(String principal) {
        return SessionOwner.id("s", ClientCall.nameOf(principal));
    }

    private static Name name(String path) {
        return Name.root(LeadingAlone.CELL).child(path);
    }
}
