package io.lockservice.server.security;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Condition;
import io.lockservice.api.Content;
import io.lockservice.api.Name;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.cell.StateMachine;
import io.lockservice.cell.command.Command;
import io.lockservice.cell.repeat.RequestId;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The orders in which a replica can learn what has become of a call. */
final class AuditTrailTest {
    private static final Identity OPERATOR = new Identity("carol", true, Identity.Credentials.TOKEN, Long.MAX_VALUE);
    private static final Reply TIMEOUT = new Reply.Failed(new Problem(ProblemCode.NO_LEADER, "too late"));
    private static final Name FILE = new Name("/ls/local/acl/team");
    private static final String WRITTEN = "change-acl-file /ls/local/acl/team ";

    private final StateMachine state = new StateMachine("local", 1_000);
    private final ClientCall write =
            ClientCall.of(new Request.WriteFile(FILE, Content.EMPTY, Condition.NONE, true, false));

    @TempDir
    private Path directory;

    private AuditTrail trail;

    @BeforeEach
    void open() throws IOException {
        trail = new AuditTrail(1, state, AuditLog.open(directory, 1, 1 << 20, 2, InstantSource.system()));
    }

    private static RequestId requestId(long number) {
        return new RequestId(1, 7, number, 0);
    }

    private Audit.Expected send(long number, ClientCall call) {
        Audit.Expected expected = trail.expect(new Audit.Author(OPERATOR, "127.0.0.1", "", null), call);
        trail.sent(requestId(number), call);
        return expected;
    }

    private void apply(Command command) {
        trail.applying(command);
        trail.applied(command, state.apply(command));
    }

    private void apply(RequestId requestId, ClientCall call) {
        apply(new Command.Client(state.epoch(), requestId, call));
    }

    private List<String> lines() throws IOException {
        trail.close();
        return Files.readAllLines(directory.resolve("audit.0.log")).stream()
                .map(JsonObject::new)
                .map(line ->
                        line.getString("action") + " " + line.getString("target") + " " + line.getString("outcome"))
                .toList();
    }

    @Test
    void aWriteIsRecordedAfterItsClientHasLeftOrItsCallHasTimedOut() throws IOException {
        send(1, write).ended(null);
        send(2, write).ended(TIMEOUT);
        apply(requestId(1), write);
        apply(requestId(2), write);
        assertEquals(List.of(WRITTEN + "done", WRITTEN + "done"), lines());
    }

    @Test
    void aDeletionInPiecesIsRecordedLikeAnyOther() throws IOException {
        List<String> names = List.of("c", "b", "a");
        for (String name : names) {
            Request file = new Request.WriteFile(FILE.child(name), Content.EMPTY, Condition.NONE, true, false);
            apply(new RequestId(2, 1, name.charAt(0), 0), ClientCall.of(file));
        }
        apply(new Command.Continue(1, 0));
        ClientCall deletion = ClientCall.of(new Request.DeleteNode(FILE, true, Condition.NONE));
        send(1, deletion).ended(TIMEOUT);
        apply(requestId(1), deletion);
        for (Command next = state.pendingWork().next(0);
                next != null;
                next = state.pendingWork().next(0)) {
            IntStream.range(1, AuditTrail.SWEEPS).forEach(second -> trail.sweep());
            apply(next);
        }
        assertEquals(
                Stream.of("/c", "/b", "/a", "")
                        .map(end -> "change-acl-file " + FILE + end + " done")
                        .toList(),
                lines());
    }

    @Test
    void aWriteIsRecordedOnceHoweverManyLeadersProposeIt() throws IOException {
        Audit.Expected expected = send(1, write);
        apply(new Command.StartEpoch(2, 0));
        apply(new Command.Client(state.epoch() - 1, requestId(1), write));
        trail.sent(requestId(5), write);
        expected.ended(new Reply.Done());
        apply(requestId(5), write);
        apply(requestId(5), write);
        assertEquals(List.of(WRITTEN + "done"), lines());
    }

    @Test
    void theWritesOfOtherReplicasAndOfEarlierProcessesAreNotTakenForOurs() throws IOException {
        Audit.Expected expected = send(1, write);
        apply(new RequestId(2, 7, 1, 0), write);
        apply(new RequestId(1, 6, 1, 0), write);
        expected.ended(new Reply.Failed(new Problem(ProblemCode.OVERLOADED, "nothing was done")));
        assertEquals(List.of(), lines());
    }

    @Test
    void aCommandThatNeverArrivesIsRecordedAsItWasAskedFor() throws IOException {
        send(1, write).ended(TIMEOUT);
        send(2, write).ended(new Reply.Done());
        for (int i = 0; i < AuditTrail.SWEEPS; i++) {
            trail.sweep();
        }
        trail.record(OPERATOR, "", new AuditDescription("download-backup", "later"), Audit.DONE, null);
        assertEquals(List.of(WRITTEN + "unknown", WRITTEN + "done", "download-backup later done"), lines());
    }

    @Test
    void aStopRecordsWhatWentToALeaderAndNothingElse() throws IOException {
        send(1, ClientCall.of(new Request.DeleteNode(new Name("/ls/local/jobs"), true, Condition.NONE)));
        trail.expect(new Audit.Author(OPERATOR, "127.0.0.1", "", null), write).ended(TIMEOUT);
        assertEquals(List.of("delete /ls/local/jobs unknown"), lines());
    }

    @Test
    void aChangeOfTheCellIsRecordedWhenItsLeaderAnswers() throws IOException {
        send(1, ClientCall.of(new Request.MoveLeader(2))).ended(null);
        Audit.Expected waited = send(2, ClientCall.of(new Request.RemoveReplica(3, false)));
        trail.answered(7, 1, new Reply.Done());
        trail.answered(7, 2, new Reply.Done());
        waited.ended(new Reply.Done());
        assertEquals(List.of("move-leader 2 done", "remove-replica 3 done"), lines());
    }
}
