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
import io.lockservice.api.history.RollbackStep;
import io.lockservice.cell.write.NodeWrites;
import io.lockservice.settings.Setting;
import io.lockservice.settings.Settings;
import io.vertx.core.json.JsonObject;
import java.util.Collections;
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
        Reply done = new Reply.Transacted(true, List.of(new Reply.Written(file(FILE.path(), 0), false)));
        JsonObject body = JsonObject.of("inParts", true);
        for (int part = 0; part < 2; part++) {
            body.put("after", rollBack(body, plan, done).getString("next"));
        }
        assertEquals("generation-mismatch", rollBack(body, plan, done).getString("code"));
    }

    /** Two requests a second need minutes to pay for this transaction. */
    @Test
    void eachOperationCountsAgainstTheRate() {
        Settings slow = Settings.DEFAULT.with(Setting.QUOTAS_PRINCIPAL_REQUESTS, 2);
        Reply plan = new Reply.RollbackPlan(Collections.nCopies(500, STEP), 500, 500, 1);
        Reply done = new Reply.Transacted(true, List.of(new Reply.Written(file(FILE.path(), 0), false)));
        try (HttpApiFixture limited = new HttpApiFixture(slow, HttpSettings.Timeouts.DEFAULT)) {
            limited.replica.answer(call -> call.request() instanceof Request.PlanRollback ? plan : done);
            String path = "/v1/rollback/ls/local/config";
            assertEquals(200, limited.send("POST", path, "{\"revision\":3}").status());
            assertEquals(429, limited.send("POST", path, "{\"revision\":3}").status());
            assertEquals(2, limited.replica.calls());
        }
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
