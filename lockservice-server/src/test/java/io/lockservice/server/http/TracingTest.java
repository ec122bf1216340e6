package io.lockservice.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.lockservice.api.ProblemCode;
import io.lockservice.server.LogLines;
import io.lockservice.server.channel.ChannelClient;
import io.lockservice.server.http.request.Headers;
import io.lockservice.server.http.request.Target;
import io.lockservice.server.http.transport.RequestTransport;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpMethod;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What names the trace of a request: its problem, the log and the audit log. */
@Timeout(60)
final class TracingTest extends ResourceTest {
    private static final String TRACE = "4bf92f3577b34da6a3ce929d0e0e4736";
    private static final String HEADER = "traceparent: 00-" + TRACE + "-00f067aa0ba902b7-01";

    @Test
    void aProblemNamesTheTrace() {
        replica.refuse(ProblemCode.NO_SUCH_NODE);
        assertEquals(TRACE, server.get("/v1/files/ls/local/a", HEADER).json().getString("traceId"));
        assertEquals(TRACE, server.get("/v1/nowhere", HEADER, SESSION).json().getString("traceId"));
        assertFalse(server.get("/v1/files/ls/local/a").json().containsKey("traceId"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "traceparent: ",
                "traceparent: nonsense",
                "traceparent: 00-00000000000000000000000000000000-00f067aa0ba902b7-01",
                "traceparent: ff-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01"
            })
    void anInvalidTraceIsNoError(String header) {
        assertEquals(200, server.get("/v1/whoami", header).status());
        replica.refuse(ProblemCode.NO_SUCH_NODE);
        assertFalse(server.get("/v1/files/ls/local/a", header).json().containsKey("traceId"));
    }

    @Test
    void theLogNamesTheTraceOfAFailedRequest() {
        try (LogLines log = new LogLines(HttpApi.class.getName())) {
            replica.refuse(ProblemCode.NO_LEADER);
            server.get("/v1/files/ls/local/a", HEADER);
            server.get("/v1/files/ls/local/a");
            List<String> lines = log.containing("no-leader");
            assertEquals(1, lines.size());
            assertEquals(
                    "GET /v1/files/ls/local/a: 503 no-leader after 0 ms, trace " + TRACE,
                    lines.get(0).replaceFirst("after \\d+ ms", "after 0 ms"));
        }
    }

    @Test
    void theAuditLogNamesTheTrace() {
        replica.refuse(ProblemCode.NO_SUCH_NODE);
        server.send("DELETE", "/v1/locks/ls/local/a?force=true", "", HEADER);
        assertEquals(List.of("anonymous 127.0.0.1 force-release /ls/paris/a no-such-node " + TRACE), server.audited);
    }

    /** A stream reads too. If a read replaced what the stream does at its end, the stream would never end. */
    @Test
    void aTracedReadDoesNotReplaceWhatHappensIfTheClientLeaves() {
        replica.keepSilent();
        List<String> called = new ArrayList<>();
        MultiMap headers =
                MultiMap.caseInsensitiveMultiMap().add("traceparent", HEADER.substring(HEADER.indexOf(' ') + 1));
        RequestTransport transport = (RequestTransport) Proxy.newProxyInstance(
                RequestTransport.class.getClassLoader(),
                new Class<?>[] {RequestTransport.class},
                (self, method, arguments) -> {
                    called.add(method.getName());
                    return switch (method.getName()) {
                        case "method" -> HttpMethod.GET;
                        case "target" -> Target.parse("/v1/files/ls/paris/a");
                        case "headers" -> Headers.of(headers);
                        case "caller" -> server.everybody();
                        case "bodyBytes", "orderingKey" -> 0L;
                        case "isOver" -> false;
                        default -> null;
                    };
                });
        server.api().answer(transport);
        assertEquals(TRACE, String.valueOf(replica.next().call().trace()));
        assertFalse(called.contains("whenGone"));
    }

    @Test
    void aRequestOnAChannelHasATraceOfItsOwn() {
        replica.refuse(ProblemCode.NO_SUCH_NODE);
        try (ChannelClient channel = new ChannelClient(server.url())) {
            assertEquals(
                    TRACE, channel.get("/v1/files/ls/local/a", HEADER).json().getString("traceId"));
        }
    }
}
