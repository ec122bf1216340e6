package io.lockservice.server.http.exchange;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.lockservice.check.Check;
import io.lockservice.server.http.request.Headers;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpMethod;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Which requests with a trace have a line in the log. */
final class TracedRequestTest {
    private static final String TRACE = "4bf92f3577b34da6a3ce929d0e0e4736";
    private static final String HEADER = "00-" + TRACE + "-00f067aa0ba902b7-01";

    private final List<String> lines = new ArrayList<>();
    private long nowMs;
    private final TraceLog log = new TraceLog(() -> TimeUnit.MILLISECONDS.toNanos(nowMs), lines::add);

    private TracedRequest request(String path) {
        MultiMap headers = MultiMap.caseInsensitiveMultiMap().add("Traceparent", HEADER);
        return Check.present(TracedRequest.of(HttpMethod.PUT, path, Headers.of(headers), log), "the header is valid");
    }

    @Test
    void aSlowRequestHasALine() {
        TracedRequest request = request("/v1/files/ls/local/a");
        nowMs += 1_001;
        request.replied(200, "");
        assertEquals(List.of("PUT /v1/files/ls/local/a: 200 after 1001 ms, trace " + TRACE), lines);
    }

    @Test
    void aFastRequestHasNone() {
        TracedRequest request = request("/v1/files/ls/local/a");
        nowMs += 1_000;
        request.replied(409, "lock-held");
        assertEquals(List.of(), lines);
    }

    @Test
    void aFailureHasALine() {
        request("/v1/sessions").replied(503, "no-leader");
        assertEquals(List.of("PUT /v1/sessions: 503 no-leader after 0 ms, trace " + TRACE), lines);
    }

    @Test
    void timeThatTheClientAskedToWaitIsNotSlow() {
        TracedRequest request = request("/v1/locks/ls/local/a");
        request.waits(20_000);
        nowMs += 20_900;
        request.replied(409, "lock-held");
        assertEquals(List.of(), lines);
    }

    @Test
    void aClientThatGivesUpHasALine() {
        TracedRequest request = request("/v1/files/ls/local/a");
        nowMs += 3_000;
        request.left();
        assertEquals(List.of("PUT /v1/files/ls/local/a: the client left after 3000 ms, trace " + TRACE), lines);
    }

    @Test
    void theEndOfTheConnectionAfterTheReplyHasNone() {
        TracedRequest request = request("/v1/files/ls/local/a");
        request.replied(200, "");
        nowMs += 60_000;
        request.left();
        assertEquals(List.of(), lines);
    }

    @Test
    void tooManyLinesInASecondAreOnlyCounted() {
        for (int i = 0; i < 150; i++) {
            request("/v1/nodes/ls/local").replied(503, "overloaded");
        }
        assertEquals(100, lines.size());
        nowMs += 1_000;
        request("/v1/nodes/ls/local").replied(503, "overloaded");
        assertEquals(
                "PUT /v1/nodes/ls/local: 503 overloaded after 0 ms, trace " + TRACE
                        + "; 50 lines like this were left out before it",
                lines.get(100));
    }

    @Test
    void aHeaderThatIsGivenTwiceIsIgnored() {
        MultiMap headers = MultiMap.caseInsensitiveMultiMap();
        headers.add("traceparent", HEADER).add("traceparent", HEADER);
        assertNull(TracedRequest.of(HttpMethod.GET, "/v1/cell", Headers.of(headers), log));
        assertNull(TracedRequest.of(HttpMethod.GET, "/v1/cell", new Headers(), log));
    }
}
