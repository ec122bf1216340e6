package io.lockservice.leader;

import static io.lockservice.leader.CachingFixture.acquire;
import static io.lockservice.leader.CachingFixture.delete;
import static io.lockservice.leader.CachingFixture.write;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Condition;
import io.lockservice.api.Content;
import io.lockservice.api.HandleId;
import io.lockservice.api.HandleMode;
import io.lockservice.api.Name;
import io.lockservice.api.NamedAcls;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.cell.StateMachine;
import io.lockservice.cell.command.ClusterVersion;
import io.lockservice.cell.command.Command;
import io.lockservice.settings.Settings;
import io.lockservice.wire.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The names and contents below {@link Name#ZNODES}, which can be larger than all others. */
@Tag("long")
final class LongNamesTest {
    private static final Name ROOT = Name.root(LeadingAlone.CELL);
    private static final Name TOP = ROOT.child(Name.ZNODES);
    private static final Name LONG = TOP.child("n".repeat(5_000));

    private final LeadingAlone leader = new LeadingAlone(Settings.DEFAULT);

    LongNamesTest() {
        leader.call(ClientCall.of(new Request.OpenSession("s", "", 5_000, Map.of(), true)));
        done(directory(TOP));
    }

    private Reply ask(Request request) {
        Reply reply = leader.reply(leader.call(ClientCall.of(request, "s")));
        leader.delivered();
        return reply;
    }

    private Reply done(Request request) {
        Reply reply = ask(request);
        assertFalse(reply instanceof Reply.Failed, reply::toString);
        return reply;
    }

    private Problem refusal(Request request) {
        return assertInstanceOf(Reply.Failed.class, ask(request)).problem();
    }

    private static Request directory(Name name) {
        return new Request.MakeDirectory(name, false, true);
    }

    private static Name below(Name top, int levels) {
        return new Name(top.path() + "/d".repeat(levels));
    }

    private void chain(int levels) {
        for (int level = 1; level <= levels; level++) {
            done(directory(below(TOP, level)));
        }
    }

    @Test
    void aLongNameIsNotCached() {
        Reply read = done(new Request.Cached(new Request.GetStat(LONG, false)));
        assertFalse(assertInstanceOf(Reply.Cached.class, read).cacheable());
    }

    @Test
    void aLongNameHasNoLockHandleOrRuleAndIsNoMissingParent() {
        for (Request request : List.of(
                acquire(LONG),
                new Request.OpenHandle(new HandleId("s", "h"), LONG, List.of(HandleMode.READ), List.of(), null, 0),
                new Request.SetAclRule(new NamedAcls(LONG, null, null, null)),
                new Request.MakeDirectory(LONG, true, false))) {
            assertEquals(ProblemCode.BAD_NAME, refusal(request).code());
        }
        assertEquals(
                ProblemCode.NO_SUCH_NODE, refusal(directory(LONG.child("d"))).code());
        done(directory(below(TOP, 30)));
    }

    @Test
    void theDeepestTreeIsListedRestoredAndDeleted() {
        int levels = Name.MAX_ZNODE_COMPONENTS - 3;
        chain(levels);
        done(write(LONG));

        int found = 0;
        for (String after = ""; after != null; ) {
            Reply.Descendants page =
                    (Reply.Descendants) done(new Request.ListDescendants(TOP, "", false, 1_000, after));
            found += page.descendants().size();
            after = page.next();
        }
        assertEquals(levels + 1, found);
        List<Map.Entry<byte[], byte[]>> records = new ArrayList<>();
        leader.state().snapshot().forEach((key, value) -> records.add(Map.entry(key, value)));
        StateMachine restored = StateMachine.restore(LeadingAlone.CELL, 1, records.iterator());
        assertEquals(leader.state().digest(), restored.digest());

        done(delete(TOP, true));
        assertEquals(
                ProblemCode.NO_SUCH_NODE,
                refusal(new Request.GetStat(TOP, false)).code());
    }

    @Test
    void aMissingNameHasTheAclsOfTheNearestNodeAtAnyDepth() {
        chain(70);
        for (int level = 1; level <= 70; level++) {
            done(new Request.SetAcl(below(TOP, level), "acl" + level, null, null, null));
            for (int missing : List.of(1, 2, 3, 40, 900)) {
                Request test =
                        new Request.TestAcl(below(below(TOP, level).child("x"), missing), ClientCall.ANONYMOUS, null);
                assertEquals("acl" + level, ((Reply.Rights) done(test)).read().acl());
            }
        }
    }

    @Test
    void aRuleForAPrefixReachesLongAndDeepNames() {
        chain(70);
        done(new Request.CloseCell());
        done(new Request.SetAclRule(new NamedAcls(TOP.child("n*"), "long", null, null)));
        done(new Request.SetAclRule(new NamedAcls(below(TOP, 28).child("d*"), "deep", null, null)));
        done(new Request.SetAcl(TOP, "other", null, null, null, true));

        for (Map.Entry<Name, String> each : Map.of(
                        LONG.child("x"), "long", below(TOP, 70), "deep", below(TOP, 28), "other")
                .entrySet()) {
            Request test = new Request.TestAcl(each.getKey(), ClientCall.ANONYMOUS, null);
            assertEquals(each.getValue(), ((Reply.Rights) done(test)).read().acl());
        }
    }

    @Test
    void onlyAZnodeTakesLongAttributesAndItsEventsDoNotFillTheHeap() {
        Map<String, String> acl = Map.of("k", "v".repeat(60_000));
        leader.heapLimit(16 << 20);
        leader.apply(new Command.RaiseLevel(ClusterVersion.of(Version.CURRENT)));
        leader.passMs(100);
        for (int i = 0; i < 1_100; i++) {
            done(new Request.UpdateFile(TOP, null, acl));
        }
        assertEquals(
                ProblemCode.BAD_REQUEST,
                refusal(new Request.UpdateFile(ROOT, null, acl)).code());
    }

    @Test
    void onlyAZnodeTakesAMebibyteByDefault() {
        Content most = new Content(new byte[1 << 20]);
        Name file = TOP.child("f");
        done(new Request.WriteFile(file, most, Condition.NONE, false, false));
        done(new Request.UpdateFile(file, null, Map.of("zookeeper.acl", "31=digest:a:b")));
        done(new Request.Transaction(List.of(), List.of(new Request.GetStat(file, true)), List.of()));

        for (Request request : List.of(
                new Request.WriteFile(file, new Content(new byte[most.length() + 1]), Condition.NONE, false, false),
                new Request.WriteFile(ROOT.child("f"), most, Condition.NONE, false, false))) {
            assertEquals(ProblemCode.CONTENT_TOO_LARGE, refusal(request).code());
        }
    }
}
