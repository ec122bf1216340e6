package io.lockservice.server.http.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.share.FairLimiter;
import io.lockservice.share.Tenant;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.vertx.core.http.Http1ServerConfig;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RequestDecoderTest {
    private static final String GET = "GET / HTTP/1.1\r\n";
    private static final String CHUNKED = "PUT / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n";
    private static final String HEADERS = "a:b\r\n".repeat(500);

    private final FairLimiter room = new FairLimiter(100_000);
    private final RequestDecoder decoder = new RequestDecoder(new Http1ServerConfig(), room.part(Tenant.UNKNOWN));
    private final EmbeddedChannel connection = new EmbeddedChannel(decoder);

    @ParameterizedTest
    @ValueSource(strings = {GET, CHUNKED, GET + "\r\n" + GET})
    void incompleteHeadersTakeRoomAndCloseAConnectionThatFindsNone(String start) {
        send(connection, start + HEADERS);
        long taken = room.used();
        assertTrue(taken > 50_000 && connection.isOpen());

        EmbeddedChannel second =
                new EmbeddedChannel(new RequestDecoder(new Http1ServerConfig(), room.part(Tenant.UNKNOWN)));
        send(second, start + HEADERS);
        assertFalse(second.isOpen());
        assertEquals(taken, room.used());

        connection.finishAndReleaseAll();
        assertEquals(0, room.used());
    }

    @Test
    void pipelinedRequestsTakeRoomUntilTheServerSeesThem() {
        send(connection, (GET + "\r\n").repeat(50));
        assertTrue(room.used() > 40_000);
        for (int n = 0; n < 50; n++) {
            decoder.seen();
        }
        assertEquals(0, room.used());
    }

    @Test
    void aUsualRequestNeedsNoRoom() {
        assertTrue(room.part(Tenant.UNKNOWN).take(100_000));
        send(connection, "PUT / HTTP/1.1\r\nHost: localhost\r\nContent-Le");
        send(connection, "ngth: 100000\r\n\r\n");
        decoder.seen();
        send(connection, "x".repeat(50_000));
        assertTrue(connection.isOpen());
        connection.finishAndReleaseAll();
    }

    private static void send(EmbeddedChannel to, String text) {
        to.writeInbound(Unpooled.copiedBuffer(text, StandardCharsets.US_ASCII));
    }
}
