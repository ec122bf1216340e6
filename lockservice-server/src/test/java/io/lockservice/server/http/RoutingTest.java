package io.lockservice.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.ProblemCode;
import io.lockservice.server.channel.ChannelClient;
import io.lockservice.server.http.exchange.Route;
import io.lockservice.server.http.request.Target;
import io.vertx.core.http.HttpMethod;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Vert.x Web routes HTTP, and channels use the table without it. Both must find the same route. */
final class RoutingTest extends ResourceTest {
    @Test
    void noRateCountsADeleteWithoutARoute() {
        for (String path : List.of("/v1/cell", "/v1/nothing")) {
            assertTrue(
                    server.api()
                            .routes()
                            .find(HttpMethod.DELETE, Target.parse(path))
                            .is(Route.Trait.URGENT),
                    path);
            assertFalse(
                    server.api()
                            .routes()
                            .find(HttpMethod.PUT, Target.parse(path))
                            .is(Route.Trait.URGENT),
                    path);
        }
    }

    @Test
    void httpAndChannelsGiveTheSameAnswerForOddPaths() {
        replica.refuse(ProblemCode.NO_LEADER);
        try (ChannelClient channel = new ChannelClient(server.url())) {
            for (Route row : server.api().routes().rows()) {
                String path = row.path().replace("{name}", "ls/local/a").replaceAll("\\{\\w+}", "1");
                if (!path.startsWith("/v1/") || row.is(Route.Trait.OWN_CONNECTION)) {
                    continue;
                }
                String method = row.method().name();
                for (String odd : List.of(
                        path + "/",
                        path + "/%zz",
                        path + "/x/..",
                        path + "?a=%zz",
                        "/" + path,
                        path.replace("/v1", "/v%31"))) {
                    Wire.Response expected = server.send(method, odd, "");
                    var reply = channel.send(method, odd, null);
                    assertEquals(4, expected.status() / 100, method + " " + odd);
                    assertEquals(
                            expected.json().getString("detail"), reply.json().getString("detail"), method + " " + odd);
                }
            }
        }
        assertEquals(0, replica.calls());
    }
}
