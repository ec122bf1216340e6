package io.lockservice.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Condition;
import io.lockservice.api.Content;
import io.lockservice.api.LockCreation;
import io.lockservice.api.LockMode;
import io.lockservice.api.Name;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.TraceId;
import io.lockservice.api.TracedNote;
import io.lockservice.cell.command.Command;
import io.lockservice.wire.Feature;
import java.util.List;
import org.junit.jupiter.api.Test;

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
    void everyWriteHasTheNewestRules() {
        leader.open("s");
        leader.hold();
        ClientCall byOperator = new ClientCall(write(FILE, 1), ClientCall.operator("carol"), null, null, null);
        for (ClientCall call : List.of(ClientCall.of(write(FILE, 1)), ClientCall.of(acquire(LOCK), "s"), byOperator)) {
            Command.Client command = proposed(call);
            assertEquals(Feature.NEWEST_RULES, command.rules());
            assertEquals(call, command.call());
        }
    }

    @Test
    void aLockRequestNamesItsTrace() {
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
    }
}
