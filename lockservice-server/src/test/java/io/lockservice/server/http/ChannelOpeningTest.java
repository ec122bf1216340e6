package io.lockservice.server.http;

import static io.lockservice.settings.Setting.HTTP_MAX_CONNECTIONS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.process.Waiting;
import io.lockservice.server.channel.ChannelClient;
import io.lockservice.server.channel.WebSocketWire;
import io.lockservice.server.http.HttpSettings.Timeouts;
import io.lockservice.server.http.channel.ChannelSettings;
import io.lockservice.settings.Settings;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Opening a channel, checking whether its client is alive, and closing it. */
@Timeout(60)
@Tag("long")
final class ChannelOpeningTest extends ResourceTest {
    private static final int PING_AFTER_MS = 60;
    private static final int SILENT_MS = 150;
    private static final List<String> HANDSHAKE = List.of(
            "Upgrade: websocket",
            "Connection: keep-alive, Upgrade",
            "Sec-WebSocket-Version: 13",
            "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==",
            "Sec-WebSocket-Protocol: other, lockservice.v1");

    /** A valid handshake with {@code header}, which replaces the header of the same name if there is one. */
    private static String[] with(String header) {
        String name = header.substring(0, header.indexOf(':') + 1);
        List<String> headers = new ArrayList<>(HANDSHAKE);
        headers.removeIf(each -> each.startsWith(name));
        if (!header.equals(name)) {
            headers.add(header);
        }
        return headers.toArray(String[]::new);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "Upgrade:                               | 426 upgrade-required",
                "Upgrade: h2c                           | 426 upgrade-required",
                "Connection: close                      | 426 upgrade-required",
                "Sec-WebSocket-Version: 8               | 426 upgrade-required",
                "Sec-WebSocket-Version:                 | 426 upgrade-required",
                "Sec-WebSocket-Protocol:                | 400 bad-request header:Sec-WebSocket-Protocol",
                "Sec-WebSocket-Protocol: lockservice.v2 | 400 bad-request header:Sec-WebSocket-Protocol",
                "Sec-WebSocket-Key: short               | 400 bad-request header:Sec-WebSocket-Key",
                "Sec-WebSocket-Key:                     | 400 bad-request header:Sec-WebSocket-Key",
                "Origin: http://elsewhere               | 403 permission-denied",
                "Origin: null                           | 403 permission-denied",
                "Transfer-Encoding: chunked             | 400 bad-request header:Transfer-Encoding",
                "Content-Length: 3                      | 400 bad-request body",
                "Origin: http://localhost               | 101",
                "Origin: https://LOCALHOST              | 101",
                "X-Nothing: new                         | 101"
            })
    void refusesInvalidHandshakes(String header, String outcome) throws IOException {
        try (WebSocketWire wire = new WebSocketWire(server.url())) {
            List<String> head = wire.handshake(with(header));
            String status = head.get(0).split(" ", -1)[1];
            if (status.equals("101")) {
                assertEquals(outcome, status);
                assertEquals("lockservice.v1", value(head, "Sec-WebSocket-Protocol"));
                return;
            }
            JsonObject problem = new JsonObject(wire.body(Integer.parseInt(value(head, "Content-Length"))));
            String said = status + " " + problem.getString("code") + " " + problem.getString("field", "");
            assertEquals(outcome, said.strip());
            if (status.equals("426")) {
                assertTrue(
                        !value(head, "Upgrade").isEmpty()
                                || value(head, "Sec-WebSocket-Version").equals("13"),
                        head.toString());
            }
        }
    }

    private static String value(List<String> head, String name) {
        return head.stream()
                .filter(line -> line.toLowerCase(Locale.ROOT).startsWith(name.toLowerCase(Locale.ROOT) + ":"))
                .map(line -> line.substring(name.length() + 1).strip())
                .findFirst()
                .orElse("");
    }

    @Test
    void otherRequestsWorkBesideAChannel() {
        assertEquals(404, server.get("/v1/channel/x").status());
        assertEquals(404, server.get("/v1/channels").status());
        assertEquals(400, server.get("/v1/channel?x=1").status());
        assertEquals(405, server.send("POST", "/v1/channel", "").status());
        assertEquals(426, server.get("/v1/channel").status());
        assertTrue(server.get("/problems/upgrade-required").text().contains("WebSocket"));
    }

    @Test
    void aStoppingReplicaClosesItsChannels() {
        try (ChannelClient channel = new ChannelClient(server.url())) {
            replica.keepSilent();
            channel.begin("GET", "/v1/cell", null);
            replica.next();
            Thread stopping = new Thread(server::stop);
            stopping.start();
            assertEquals(1001, channel.closeCode());
        }
    }

    @Test
    void aClientThatDoesNotReadDoesNotPreventTheStop() throws Exception {
        try (WebSocketWire wire = new WebSocketWire(server.url())) {
            wire.open();
            server.stop();
        }
    }

    @Test
    void aChannelIsCountedWhileItIsOpen() {
        try (ChannelClient channel = new ChannelClient(server.url())) {
            assertEquals(1, server.metric("lockservice_http_channels"));
            channel.get("/v1/cell?nonsense=1");
            assertEquals(
                    1, server.metric("lockservice_http_requests_seconds_count", "kind=\"read\"", "status=\"4xx\""));
        }
        Waiting.until("the channel is closed", () -> server.metric("lockservice_http_channels") == 0);
        assertEquals(0, server.metric("lockservice_http_channel_refused_total"));
    }

    @Test
    void cancelsTheRequestsOfAClosedChannel() throws Exception {
        replica.keepSilent();
        try (ChannelClient channel = new ChannelClient(server.url())) {
            channel.beginKeepAlive("s1");
            replica.next();
        }
        replica.awaitGone();
        Waiting.until(
                "the write is given up",
                () -> server.metric("lockservice_http_requests_seconds_count", "kind=\"write\"", "status=\"none\"")
                        == 1);
    }

    @Test
    void anOpenChannelIsOneConnectionAndIsNotIdle() throws Exception {
        try (HttpApiFixture small =
                new HttpApiFixture(Settings.DEFAULT.with(HTTP_MAX_CONNECTIONS, 1), new Timeouts(200, 50))) {
            try (ChannelClient channel = new ChannelClient(small.url())) {
                try (Wire second = small.connect()) {
                    second.send(Wire.request("GET", "/v1/whoami", new byte[0]));
                    assertEquals(503, second.read().status(), "there is room for one connection");
                }
                Waiting.await("the idle channel stays open")
                        .during(Duration.ofMillis(400))
                        .until(() -> small.metric("lockservice_http_channels") == 1);
                assertEquals(200, channel.get("/health/live").status());
            }
            Waiting.until("the channel is closed", () -> small.metric("lockservice_http_channels") == 0);
            assertEquals(200, small.get("/health/live").status(), "the place is free again");
        }
    }

    @Test
    void keepsAChannelThatAnswersPings() {
        try (HttpApiFixture quick = quick();
                ChannelClient channel = new ChannelClient(quick.url())) {
            // Each of these is a ping, which the client answers.
            for (int i = 0; i < 5; i++) {
                assertTrue(channel.receive());
            }
            assertEquals(200, channel.get("/health/live").status());
        }
    }

    @Test
    void closesAChannelThatDoesNotAnswerPings() throws Exception {
        try (HttpApiFixture quick = quick();
                WebSocketWire wire = new WebSocketWire(quick.url())) {
            wire.open();
            assertTrue(wire.read().text().startsWith("{\"hello\""));
            assertEquals(WebSocketWire.PING, wire.read().opcode());
            WebSocketWire.Frame close = wire.read();
            assertEquals(WebSocketWire.CLOSE, close.opcode(), "one ping is enough");
            assertEquals(1008, close.closeCode());
            assertTrue(wire.isAtEnd());
            Waiting.until("the channel is closed", () -> quick.metric("lockservice_http_channels") == 0);
        }
    }

    private static HttpApiFixture quick() {
        return new HttpApiFixture(
                Settings.DEFAULT,
                new Timeouts(80, 150_000),
                new ChannelSettings(256 << 10, 1_024, 4L << 20, PING_AFTER_MS, SILENT_MS));
    }
}
