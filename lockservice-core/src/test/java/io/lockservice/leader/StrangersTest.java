package io.lockservice.leader;

import static io.lockservice.leader.CachingFixture.acquire;
import static io.lockservice.leader.CachingFixture.delete;
import static io.lockservice.leader.CachingFixture.write;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Condition;
import io.lockservice.api.Content;
import io.lockservice.api.HandleId;
import io.lockservice.api.HandleMode;
import io.lockservice.api.Name;
import io.lockservice.api.NamedAcls;
import io.lockservice.api.NodeKind;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.SessionOwner;
import io.lockservice.settings.Setting;
import io.lockservice.settings.Settings;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A principal without the right to write neither delays those who have it, nor learns anything from quotas. */
final class StrangersTest {
    private static final String OPERATOR = ClientCall.operator("carol");
    private static final Name ROOT = Name.root(LeadingAlone.CELL);
    private static final Name HOME = ROOT.child("a");
    private static final Name FILE = HOME.child("f");
    private static final Name LOCK = HOME.child("l");

    private final LeadingAlone leader =
            new LeadingAlone(Settings.DEFAULT.with(Setting.QUOTAS_DIRECTORY_CONTENT_BYTES, 100));

    StrangersTest() {
        for (String principal : List.of(OPERATOR, "a", "b")) {
            leader.call(new ClientCall(
                    new Request.OpenSession(session(principal), "", 5_000, Map.of(), false),
                    principal,
                    null,
                    null,
                    null));
        }
        ask(OPERATOR, new Request.CloseCell());
        ask(OPERATOR, text(ROOT.child("acl").child("a"), "a"));
        ask(OPERATOR, new Request.SetAclRule(new NamedAcls(HOME, null, "a", "a")));
        ask("a", text(FILE, "1"));
        ask("a", acquire(LOCK));
    }

    private static String session(String principal) {
        return SessionOwner.id("s", ClientCall.nameOf(principal));
    }

    private static Request.WriteFile text(Name name, String text) {
        return new Request.WriteFile(
                name, new Content(text.getBytes(StandardCharsets.UTF_8)), Condition.NONE, true, false);
    }

    private long ask(String principal, Request request) {
        return leader.call(new ClientCall(request, principal, session(principal), null, null));
    }

    private void cache(Name name) {
        leader.call(ClientCall.of(new Request.OpenSession("reader", "", 5_000, Map.of(), true)));
        long read = leader.call(ClientCall.of(new Request.Cached(new Request.GetStat(name, false)), "reader"));
        assertTrue(assertInstanceOf(Reply.Cached.class, leader.reply(read)).cacheable());
    }

    private ProblemCode refusal(long call) {
        return assertInstanceOf(Reply.Failed.class, leader.reply(call))
                .problem()
                .code();
    }

    @Test
    void aRefusedWriteTouchesNoCopy() {
        cache(FILE);
        cache(LOCK);
        Request.OpenHandle.Creation creation =
                new Request.OpenHandle.Creation(false, NodeKind.FILE, false, Content.EMPTY);
        HandleId unknown = new HandleId(session("b"), "h");
        for (Request request : List.of(
                write(FILE),
                acquire(FILE),
                delete(HOME, true),
                new Request.SetAcl(FILE, null, null, null, null),
                new Request.OpenHandle(unknown, LOCK, List.of(HandleMode.READ), List.of(), creation, 0),
                new Request.Transaction(List.of(), List.of(), List.of(write(FILE))))) {
            assertEquals(ProblemCode.PERMISSION_DENIED, refusal(ask("b", request)), request.toString());
        }
        Request release = new Request.Release(LOCK);
        assertEquals(ProblemCode.NOT_HELD, refusal(ask("b", release)));
        assertEquals(
                ProblemCode.PERMISSION_DENIED,
                refusal(ask("b", new Request.Transaction(List.of(), List.of(release), List.of()))));
        assertEquals(
                ProblemCode.NOT_FOUND,
                refusal(leader.call(new ClientCall(write(FILE), "b", session("b"), null, null, unknown))));

        assertEquals(0, leader.state().lastSessionEvent("reader"));
    }

    @Test
    void aRepeatedWriteGetsItsOutcomeAfterItsRightHasEnded() {
        ClientCall call = new ClientCall(write(FILE), "a", session("a"), new ClientCall.Idempotency("k", 1), null);
        leader.call(call);
        ask(OPERATOR, text(ROOT.child("acl").child("a"), ""));
        cache(ROOT);

        assertInstanceOf(Reply.Written.class, leader.reply(leader.call(call)));
    }

    @Test
    void aLateCopyOfARefusedReleaseEndsNoLaterGrant() {
        Name lock = HOME.child("other");
        ClientCall release =
                new ClientCall(new Request.Release(lock), "b", session("b"), new ClientCall.Idempotency("k", 1), null);
        cache(HOME);
        assertEquals(ProblemCode.NOT_HELD, refusal(leader.call(release)));
        assertEquals(0, leader.state().lastSessionEvent("reader"));
        leader.call(ClientCall.of(new Request.CloseSession("reader", 0), "reader"));
        ask(OPERATOR, text(ROOT.child("acl").child("a"), "b"));
        assertInstanceOf(Reply.Granted.class, leader.reply(ask("b", acquire(lock))));

        assertEquals(ProblemCode.NOT_HELD, refusal(leader.call(release)));
    }

    @Test
    void settingATreeOrARuleWaitsForTheCopiesBelow() {
        for (Request request : List.of(
                new Request.SetAcl(HOME, "a", "a", "a", null, true),
                new Request.SetAclRule(new NamedAcls(ROOT.child("a*"), "a", "a", "a")))) {
            cache(FILE);
            long call = ask(OPERATOR, request);
            assertNull(leader.answers().get(call));
            leader.gone(call);
            leader.call(ClientCall.of(new Request.CloseSession("reader", 0), "reader"));
        }
    }

    @Test
    void aQuotaIsToldOnlyToThoseWhoMayWriteAndWithoutTheUse() {
        assertEquals(ProblemCode.PERMISSION_DENIED, refusal(ask("b", text(HOME.child("g"), "x".repeat(110)))));

        Reply.Failed full =
                assertInstanceOf(Reply.Failed.class, leader.reply(ask("a", text(HOME.child("g"), "x".repeat(110)))));
        assertEquals(ProblemCode.QUOTA_EXCEEDED, full.problem().code());
        assertFalse(full.problem().detail().matches(".*11\\d.*"), full.problem().detail());
    }

    @Test
    void aTreeIsNotSetIfItsAclsWouldFillTheHeap() {
        for (int i = 0; i < 2_000; i++) {
            ask("a", write(HOME.child("f" + i)));
            leader.delivered();
        }
        leader.heapLimit(leader.state().heapBytes() + 1_000_000);
        String wide = "x".repeat(250);

        assertEquals(
                ProblemCode.STORAGE_FULL, refusal(ask("a", new Request.SetAcl(HOME, wide, wide, wide, null, true))));
        assertInstanceOf(Reply.Acl.class, leader.reply(ask("a", new Request.SetAcl(HOME, "a", "a", "a", null, true))));
    }
}
