package io.lockservice.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.lockservice.api.Request;
import io.lockservice.server.ScriptedReplica;
import io.lockservice.server.admission.Limit;
import io.lockservice.server.channel.ChannelClient;
import io.lockservice.server.channel.WebSocketWire;
import io.lockservice.server.http.channel.ChannelSettings;
import io.lockservice.share.Tenant;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** At the limits of a channel, a program can still keep and release what it holds. */
@Timeout(60)
final class ChannelOverloadTest {
    private final HttpApiFixture server = new HttpApiFixture();
    private final ScriptedReplica replica = server.replica;
    private final ChannelClient channel = new ChannelClient(server.url());

    @BeforeEach
    void letRequestsWait() {
        replica.keepSilent();
    }

    @AfterEach
    void close() {
        channel.close();
        server.close();
    }

    @Test
    void aFullChannelHasALimitedReserveForReleases() {
        int most = ChannelSettings.DEFAULT.maxRequests();
        for (int i = 0; i < most; i++) {
            read();
        }
        assertEquals("503 overloaded", channel.get("/v1/cell").outcome());
        for (int i = 0; i < most / 8; i++) {
            release();
        }
        assertEquals(
                "503 overloaded",
                channel.send("DELETE", "/v1/sessions/s1", null).outcome());
    }

    @Test
    void twoSmallRequestsNeedNoSharedMemoryAndAReleaseHasTheReserve() {
        Limit memory = Limit.CHANNEL_REQUEST_BYTES;
        server.onLoop(() -> server.admission()
                .share(memory, Tenant.UNKNOWN)
                .force(server.admission().size(memory)));
        long first = read();
        read();
        assertEquals("503 overloaded", channel.get("/v1/cell").outcome());
        release();

        channel.text("{\"cancel\":" + first + "}");
        read();
        assertEquals("503 overloaded", channel.get("/v1/cell").outcome());
    }

    /** The first 50 requests use up the work of one iteration. The others fit into one read, so they wait together. */
    @Test
    void aKeepAliveAndAReleasePassTheNewSessionsThatWait() throws IOException {
        for (int i = 0; i < 50; i++) {
            channel.beginKeepAlive("s1");
            replica.next();
        }
        for (int id = 100; id < 110; id++) {
            write(id, "POST", "/v1/sessions");
        }
        write(110, "POST", "/v1/sessions/s1/keepalive");
        write(111, "DELETE", "/v1/sessions/s2");
        channel.wire().flush();

        assertInstanceOf(Request.CloseSession.class, next());
        assertInstanceOf(Request.KeepAlive.class, next());
    }

    private void write(int id, String method, String path) throws IOException {
        String message = "{\"id\":%d,\"method\":\"%s\",\"path\":\"%s\"}".formatted(id, method, path);
        channel.wire().write(WebSocketWire.TEXT, true, message.getBytes(StandardCharsets.UTF_8));
    }

    private long read() {
        long id = channel.begin("GET", "/v1/cell", null);
        assertInstanceOf(Request.GetCell.class, next());
        return id;
    }

    private void release() {
        channel.begin("DELETE", "/v1/sessions/s1", null);
        assertInstanceOf(Request.CloseSession.class, next());
    }

    private Request next() {
        return replica.next().call().request();
    }
}
