package io.lockservice.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Condition;
import io.lockservice.api.Content;
import io.lockservice.api.HandleId;
import io.lockservice.api.HandleMode;
import io.lockservice.api.LockCreation;
import io.lockservice.api.LockMode;
import io.lockservice.api.Name;
import io.lockservice.api.NodeKind;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.SessionOwner;
import io.lockservice.api.TraceId;
import io.lockservice.api.TracedNote;
import io.lockservice.cell.command.Command;
import io.lockservice.wire.Feature;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Which commands a leader proposes, and with which rules. */
final class ProposedWritesTest {
    private static final Name FILE = Name.parse("/ls/test/file", LeadingAlone.CELL);
    private static final Name LOCK = Name.parse("/ls/test/lock", LeadingAlone.CELL);

    private final LeadingAlone leader = new LeadingAlone();

    private static Request.WriteFile write(Name name, int bytes) {
        return new Request.WriteFile(name, new Content(new byte[bytes]), Condition.NONE, false, false);
    }

    private static Request.Acquire acquire(Name name) {
        return new Request.Acquire(name, LockMode.EXCLUSIVE, 0, false, LockCreation.EPHEMERAL, "");
    }

    private Problem refused(Request request) {
        Reply reply = leader.reply(leader.call(ClientCall.of(request)));
        return assertInstanceOf(Reply.Failed.class, reply).problem();
    }

    /** The rules of the command that the call becomes. */
    private int rulesOf(Request request, String session) {
        leader.hold();
        return proposed(ClientCall.of(request, session)).rules();
    }

    /** The command that the call becomes. */
    private Command.Client proposed(ClientCall call) {
        leader.call(call);
        List<Command> log = leader.log();
        return assertInstanceOf(Command.Client.class, log.get(log.size() - 1));
    }

    @Test
    void contentAboveTheLeadersLimitIsNotProposed() {
        Request.WriteFile large = write(FILE, LeadingAlone.MAX_CONTENT_BYTES + 1);
        Problem problem = refused(large);
        assertEquals(ProblemCode.CONTENT_TOO_LARGE, problem.code());
        assertEquals(new Problem.Limit(LeadingAlone.MAX_CONTENT_BYTES), problem.extras());
        Problem inTransaction = refused(new Request.Transaction(List.of(), List.of(write(LOCK, 1), large), List.of()));
        assertEquals(
                new Problem.InOperation(1, new Problem.Limit(LeadingAlone.MAX_CONTENT_BYTES)), inTransaction.extras());
        assertEquals(0, leader.state().revision());
    }

    @Test
    void commandsThatVersion1AppliesTheSameWayUseItsRules() {
        leader.open("s");
        assertEquals(Feature.CHECKED_SIZES.rules(), rulesOf(write(FILE, 1), "s"));
    }

    @Test
    void theRulesOfVersion3AreUsedOnlyIfVersion2WouldGiveAnotherResult() {
        leader.open("s");
        assertEquals(Feature.CHECKED_SIZES.rules(), rulesOf(acquire(LOCK), "s"));
        assertEquals(Feature.ACTORS.rules(), rulesOf(acquire(LOCK.child("below")), "s"));
        Request.Transaction both = new Request.Transaction(List.of(), List.of(acquire(FILE.child("a"))), List.of());
        assertEquals(Feature.ACTORS.rules(), rulesOf(both, "s"));
        leader.hold();
        leader.call(ClientCall.of(acquire(FILE), "s").by("thread-7"));
        List<Command> log = leader.log();
        Command.Client last = assertInstanceOf(Command.Client.class, log.get(log.size() - 1));
        assertEquals(Feature.ACTORS.rules(), last.rules());
    }

    private static ClientCall byOperator(Request request) {
        return new ClientCall(request, ClientCall.operator("carol"), null, null, null);
    }

    @Test
    void anOperatorPassesAclsOnceAllMembersKnowThat() {
        Request release = new Request.ForceRelease(FILE);
        leader.oldest(6);
        leader.call(ClientCall.of(write(FILE, 1)));
        leader.hold();
        assertEquals(
                Feature.CHECKED_SIZES.rules(), proposed(byOperator(release)).rules(), "no node names an ACL");
        leader.call(ClientCall.of(new Request.SetAcl(FILE, null, "nobody", "nobody", null)));
        Command.Client late = proposed(byOperator(release));
        assertEquals(Feature.OWNERS.rules(), late.rules(), "an ACL is being set");
        leader.choose(3);
        assertEquals(Feature.OWNERS.rules(), proposed(byOperator(release)).rules());
        leader.oldest(3);
        Command.Client plain = proposed(byOperator(release));
        assertEquals(Feature.CHECKED_SIZES.rules(), plain.rules());
        assertEquals("carol", plain.call().principal(), "the ACLs may still list the operator");
    }

    @Test
    void ownersMatterOnceAnySessionHasOne() {
        leader.open("s");
        Request register = new Request.Register(FILE, new Content(new byte[1]));
        assertEquals(Feature.CHECKED_SIZES.rules(), rulesOf(register, "s"));
        leader.choose(1);
        leader.open(SessionOwner.id("t", "alice"));
        leader.choose(1);
        assertEquals(Feature.OWNERS.rules(), rulesOf(register, "s"));
    }

    @Test
    void aLockRequestNamesItsTraceOnceAllMembersCanShowThat() {
        TraceId trace = new TraceId(7, 8);
        Request.Acquire plain = acquire(FILE).withNote("why");
        Request.Acquire traced = plain.withNote(new TracedNote("why", trace).toString());
        leader.open("s");
        leader.hold();
        assertEquals(plain, proposed(ClientCall.of(plain, "s")).call().request());
        assertEquals(
                traced, proposed(ClientCall.of(plain, "s").in(trace)).call().request());
        assertEquals(
                new Request.Transaction(List.of(), List.of(write(LOCK, 1), traced), List.of(traced)),
                proposed(ClientCall.of(
                                        new Request.Transaction(
                                                List.of(), List.of(write(LOCK, 1), plain), List.of(plain)),
                                        "s")
                                .in(trace))
                        .call()
                        .request());
        leader.oldest(4);
        assertEquals(plain, proposed(ClientCall.of(plain, "s").in(trace)).call().request());
    }

    @Test
    void aKeyIsForgottenOnceAllMembersCanDoThat() {
        ClientCall call =
                new ClientCall(write(FILE, 1), ClientCall.ANONYMOUS, null, new ClientCall.Idempotency("k2", 1), null);
        leader.hold();

        assertEquals(Feature.CHECKED_SIZES.rules(), proposed(call).rules());
        assertEquals(Feature.FORGET_KEY.rules(), proposed(call.forgetting("k1")).rules());
        leader.oldest(5);
        assertEquals(
                Feature.CHECKED_SIZES.rules(), proposed(call.forgetting("k1")).rules());
    }

    private static List<Request> thatMayCreate() {
        HandleId handle = new HandleId("s", "h");
        Request.OpenHandle.Creation creation =
                new Request.OpenHandle.Creation(false, NodeKind.FILE, false, Content.EMPTY);
        return List.of(
                write(FILE, 1),
                new Request.MakeDirectory(FILE, false, false),
                new Request.Register(FILE, Content.EMPTY),
                acquire(FILE),
                new Request.OpenHandle(handle, FILE, List.of(HandleMode.READ), List.of(), creation, 0),
                new Request.Transaction(List.of(), List.of(write(FILE, 1)), List.of()));
    }

    @ParameterizedTest
    @MethodSource("thatMayCreate")
    void nodesRememberKnownCreatorsOnceAllMembersKnowThat(Request request) {
        leader.open("s");
        leader.hold();
        ClientCall call = new ClientCall(request, "alice", "s", null, null);
        assertEquals(Feature.OWNERS.rules(), proposed(call).rules());
        assertEquals(Feature.CHECKED_SIZES.rules(), rulesOf(request, "s"), "an anonymous call");
        leader.oldest(3);
        assertEquals(Feature.CHECKED_SIZES.rules(), proposed(call).rules());
    }

    @Test
    void contentForALocksOwnFileIsProposedToStay() {
        leader.open("s");
        leader.call(ClientCall.of(acquire(LOCK), "s"));
        assertEquals(Feature.CONTENT_STAYS.rules(), rulesOf(write(LOCK, 1), "s"));
    }

    @Test
    void contentForALockThatIsStillBeingAcquiredIsProposedToStay() {
        leader.open("s");
        leader.hold();
        leader.call(ClientCall.of(acquire(LOCK), "s"));
        assertEquals(Feature.CONTENT_STAYS.rules(), rulesOf(write(LOCK, 1), "s"));
        assertEquals(
                Feature.CONTENT_STAYS.rules(),
                rulesOf(new Request.Transaction(List.of(), List.of(acquire(FILE), write(FILE, 1)), List.of()), "s"));
    }
}
