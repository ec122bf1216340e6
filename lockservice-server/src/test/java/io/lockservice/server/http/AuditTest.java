package io.lockservice.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which refusals are in the audit log. */
final class AuditTest extends ResourceTest {
    @Test
    void aRefusedActionIsRecordedWithItsOutcome() {
        replica.refuse(ProblemCode.NO_SUCH_NODE);
        server.send("DELETE", "/v1/locks/ls/local/a?force=true", "");
        assertEquals(List.of("anonymous 127.0.0.1 force-release /ls/paris/a no-such-node"), server.audited);
    }

    @Test
    void theReasonOfTheCallerIsRecorded() {
        replica.refuse(ProblemCode.NO_SUCH_NODE);
        String path = "/v1/locks/ls/local/a?force=true";
        server.send("DELETE", path, "", "Lockservice-Reason: h%C3%A4ngt seit 3 Uhr, CPU bei 100%25");
        assertEquals(
                List.of(
                        "anonymous 127.0.0.1 force-release /ls/paris/a no-such-node because hängt seit 3 Uhr, CPU bei 100%"),
                server.audited);
        for (String bad : List.of("100%", "%FF", "x".repeat(257))) {
            assertEquals(
                    400,
                    server.send("DELETE", path, "", "Lockservice-Reason: " + bad)
                            .status());
        }
    }

    @Test
    void aRefusedCallerIsRecordedWithoutTheIdOfTheSession() {
        replica.answer(call -> new Reply.Failed(new Problem(ProblemCode.PERMISSION_DENIED, "not you")));
        server.get("/v1/files/ls/local/a");
        server.get("/v1/sessions/secret");
        assertEquals(
                List.of(
                        "anonymous 127.0.0.1 GET /v1/files/ls/local/a permission-denied",
                        "anonymous 127.0.0.1 GET /v1/sessions permission-denied"),
                server.audited);
    }

    @Test
    void ordinaryRequestsAreNotRecorded() {
        replica.answer(call -> new Reply.Failed(new Problem(ProblemCode.NO_SUCH_NODE, "there is none")));
        server.get("/v1/files/ls/local/a");
        assertEquals(List.of(), server.audited);
    }
}
