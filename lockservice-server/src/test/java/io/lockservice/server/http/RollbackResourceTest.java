package io.lockservice.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.Condition;
import io.lockservice.api.Content;
import io.lockservice.api.Name;
import io.lockservice.api.NodeKind;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.Stat;
import io.lockservice.api.history.RollbackStep;
import io.lockservice.cell.write.NodeWrites;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** What a rollback does if the cell changes between its plan and its transaction. */
final class RollbackResourceTest extends ResourceTest {
    private static final Name FILE = new Name("/ls/paris/config/bob's file");
    private static final Condition.Version VERSION = new Condition.Version(3, 2);
    private static final RollbackStep STEP =
            new RollbackStep(FILE, RollbackStep.Action.UPDATE, NodeKind.FILE, 3, VERSION, Content.EMPTY);

    private JsonObject rollBack(JsonObject body, Reply plan, Reply outcome, String... headers) {
        server.replica.answer(call -> call.request() instanceof Request.PlanRollback ? plan : outcome);
        return server.send(
                        "POST",
                        "/v1/rollback/ls/local/config",
                        body.put("revision", 3).encode(),
                        headers)
                .json();
    }

    private JsonObject failingWith(Problem problem) {
        Reply plan = new Reply.RollbackPlan(List.of(STEP), 1, 1, 1);
        return rollBack(new JsonObject(), plan, new Reply.Failed(Problem.inOperation(0, problem)));
    }

    @Test
    void aFailedOperationNamesItsFile() {
        Problem mismatch =
                Objects.requireNonNull(NodeWrites.mismatch(new Condition(List.of(VERSION), false, false), FILE, null));
        for (Problem conflict : List.of(mismatch, Problem.noSuchNode(FILE))) {
            JsonObject refused = failingWith(conflict);
            assertEquals("generation-mismatch", refused.getString("code"));
            assertTrue(refused.getString("detail").startsWith("'" + FILE + "' was changed during"), refused::encode);
        }
        assertEquals(
                "'" + FILE + "' cannot come back: the content has 2 bytes; at most 1 are allowed",
                failingWith(Objects.requireNonNull(Problem.tooLarge(new Content(new byte[2]), 1)))
                        .getString("detail"));
    }

    @Test
    void aRollbackInPartsEndsAlthoughSomebodyUndoesEachPart() {
        Reply plan = new Reply.RollbackPlan(List.of(STEP), 1, 2, 2);
        Stat stat = new Stat(FILE.path(), NodeKind.FILE, false, null, 3, 3, 0, 0, 0, 0, 0, 0, 3, 42);
        Reply done = new Reply.Transacted(true, List.of(new Reply.Written(stat, false)));
        JsonObject body = JsonObject.of("inParts", true);
        for (int part = 0; part < 2; part++) {
            body.put("after", rollBack(body, plan, done).getString("next"));
        }
        assertEquals("generation-mismatch", rollBack(body, plan, done).getString("code"));
    }

    @Test
    void withoutALeaderTheCallerWaitsOnlyOnce() {
        Reply late = new Reply.Failed(new Problem(ProblemCode.NO_LEADER, "a test"));
        assertEquals(
                "no-leader",
                rollBack(new JsonObject(), late, late, "Idempotency-Key: k").getString("code"));
        assertEquals(1, server.replica.calls());
    }
}
