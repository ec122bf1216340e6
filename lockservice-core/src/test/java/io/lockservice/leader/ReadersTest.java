package io.lockservice.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Condition;
import io.lockservice.api.Content;
import io.lockservice.api.Name;
import io.lockservice.api.NamedAcls;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.SessionOwner;
import io.lockservice.leader.cache.CacheReaders;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The principal b caches and never acknowledges. It delays only the writes to what it may read. */
class ReadersTest extends CachingFixture {
    private static final String OPERATOR = ClientCall.operator("operator");
    private static final String OF_B = SessionOwner.id("cache", "b");
    private static final Name CHILD = DIRECTORY.child("child");
    private static final Name GRANDCHILD = CHILD.child("grandchild");

    @BeforeEach
    void bCaches() {
        leader.call(ClientCall.of(new Request.CloseSession("reader", 0), "reader"));
        done(new Request.CloseCell());
        listed("team", "a\nb");
        listed("a", "a");
        done(new Request.MakeDirectory(CHILD, false, false));
        done(write(GRANDCHILD));
        call("b", null, new Request.OpenSession(OF_B, "dashboard", LEASE_MS, Map.of(), true));
    }

    @Test
    void neitherTheListNorTheStatOfADirectoryWithAHiddenChildIsCacheable() {
        restrict(CHILD, "a");
        assertFalse(bKeeps(list(DIRECTORY)));
        assertFalse(bKeeps(new Request.GetStat(DIRECTORY, false)));
        assertFalse(bKeeps(list(ROOT)), "it has the stat of that directory");
        assertTrue(bKeeps(new Request.GetStat(ROOT, false)));
        assertTrue(bKeeps(new Request.ReadFile(FILE)));
        assertTrue(bKeeps(new Request.GetStat(DIRECTORY.child("absent"), false)));
        assertFalse(bKeeps(new Request.GetStat(CHILD.child("absent"), false)));
        done(delete(CHILD, true));
        assertEquals(List.of(), told(OF_B));
    }

    @Test
    void aHiddenChildOnAnotherPageCounts() {
        done(write(DIRECTORY.child("z")));
        restrict(DIRECTORY.child("z"), "a");
        assertFalse(bKeeps(new Request.ListChildren(DIRECTORY, 1, "")));
    }

    @Test
    void aListOfWhatItMayReadIsCacheableAndWritesWaitForIt() {
        restrict(CHILD, "team");
        assertTrue(bKeeps(list(DIRECTORY)));
        long write = call(OPERATOR, null, write(CHILD.child("new")));
        assertNull(leader.answers().get(write));
        takesIn(OF_B);
        assertInstanceOf(Reply.Written.class, leader.reply(write));
    }

    @Test
    void aDirectoryThatIsTooLargeToCheckIsNotCacheable() {
        restrict(FILE, "team");
        for (int i = 1; i < CacheReaders.MAX_CHECKED; i++) {
            done(write(CHILD.child("n" + i)));
        }
        assertTrue(bKeeps(new Request.GetStat(CHILD, false)));
        assertFalse(bKeeps(list(DIRECTORY)));
    }

    @Test
    void aCopyFromBeforeARightWasTakenAwayIsInvalidatedButNotAwaited() {
        restrict(FILE, "team");
        assertTrue(bKeeps(new Request.ReadFile(FILE)));
        listed("team", "a");
        done(write(FILE));
        assertEquals(List.of("f"), told(OF_B));
    }

    @Test
    void aWriteDoesNotOvertakeAnInvalidationThatTheLogRefused() {
        restrict(FILE, "team");
        assertTrue(bKeeps(new Request.ReadFile(FILE)));
        listed("team", "a");
        leader.full(true);
        long write = call(OPERATOR, null, write(FILE));
        leader.full(false);
        leader.passMs(20);
        assertInstanceOf(Reply.Written.class, leader.reply(write));
        assertEquals(List.of("f"), told(OF_B));
    }

    @Test
    void endingTheSessionOfARevokedReaderDelaysNobody() {
        restrict(FILE, "team");
        assertTrue(bKeeps(new Request.ReadFile(FILE)));
        listed("team", "a");
        done(new Request.CloseSession(OF_B, 0));
        done(write(FILE));
    }

    @Test
    void deletingAHiddenDirectoryWaitsForCopiesOfWhatIsOpenInIt() {
        restrict(CHILD, "a");
        assertTrue(bKeeps(new Request.ReadFile(GRANDCHILD)));
        assertNull(leader.answers().get(call(OPERATOR, null, delete(CHILD, true))));
    }

    @Test
    void aNewLeaderWaitsForASessionOnlyWithWritesThatItMayRead() {
        restrict(CHILD, "a");
        leader.changeLeader();
        long open = call(OPERATOR, null, write(FILE));
        done(write(CHILD.child("new")));
        assertNull(leader.answers().get(open));
        takesIn(OF_B);
        assertInstanceOf(Reply.Written.class, leader.reply(open));
    }

    @Test
    void anOperatorCachesEverythingAndEveryWriteWaitsForIt() {
        String session = SessionOwner.id("cache", "operator");
        restrict(CHILD, "a");
        done(new Request.OpenSession(session, "", LEASE_MS, Map.of(), true));
        Reply read = leader.reply(call(OPERATOR, session, new Request.Cached(list(DIRECTORY))));
        assertTrue(assertInstanceOf(Reply.Cached.class, read).cacheable());
        leader.changeLeader();
        assertNull(leader.answers().get(call("a", null, write(CHILD.child("new")))));
    }

    @Test
    void nothingAboveARuleThatExcludesItIsCacheable() {
        done(new Request.SetAclRule(new NamedAcls(CHILD.child("a-*"), "a", "a", "a")));
        done(new Request.MakeDirectory(ROOT.child("d-2"), false, false));
        assertFalse(bKeeps(list(CHILD)));
        assertFalse(bKeeps(new Request.GetStat(DIRECTORY, false)));
        assertTrue(bKeeps(new Request.ReadFile(GRANDCHILD)));
        assertTrue(bKeeps(list(ROOT.child("d-2"))));
    }

    @Test
    void itCannotDelayItsOwnRevocation() {
        assertFalse(bKeeps(new Request.ReadFile(ROOT.child("acl").child("team"))));
        assertFalse(bKeeps(list(ROOT.child("acl"))));
        listed("team", "a");
    }

    @Test
    void theCallerAndThenTheOperatorLearnOnceForWhomAWriteWaits() {
        String reader = "the client 'dashboard' of the principal 'b'";
        assertTrue(bKeeps(new Request.ReadFile(FILE)));
        call(OPERATOR, null, write(FILE));
        leader.passMs(40);
        assertEquals(List.of(), leader.aboutReaders());
        leader.passMs(500);
        assertEquals(List.of("caller: " + reader + " to drop a cache entry"), leader.aboutReaders());
        leader.passMs(2_000);
        assertEquals(
                List.of("caller: " + reader + " to drop a cache entry", "operator: " + FILE + ", " + reader),
                leader.aboutReaders());
    }

    private boolean bKeeps(Request.Read read) {
        return assertInstanceOf(Reply.Cached.class, leader.reply(call("b", OF_B, new Request.Cached(read))))
                .cacheable();
    }

    private void restrict(Name name, String acl) {
        done(new Request.SetAcl(name, acl, null, null, null));
    }

    private void listed(String acl, String lines) {
        Content content = new Content(lines.getBytes(StandardCharsets.UTF_8));
        done(new Request.WriteFile(ROOT.child("acl").child(acl), content, Condition.NONE, true, false));
    }

    /** A write of an operator that does not wait. */
    private void done(Request.Write write) {
        Reply reply = leader.reply(call(OPERATOR, null, write));
        assertFalse(reply instanceof Reply.Failed, reply.toString());
    }

    private long call(String principal, @Nullable String session, Request request) {
        return leader.call(new ClientCall(request, principal, session, null, null));
    }
}
