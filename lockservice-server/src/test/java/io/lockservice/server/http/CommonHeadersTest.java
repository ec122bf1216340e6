package io.lockservice.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.Answer;
import io.lockservice.api.Reply;
import io.lockservice.server.channel.WebSocketWire;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The field {@code common} of a channel's messages, which replaces headers that do not change. */
@Timeout(60)
final class CommonHeadersTest extends ResourceTest {
    private static final String CELL_ID = "00000000000000a1";
    private static final String IN_S1 = ",'common':{'Lockservice-Session':'s1'}";
    private static final String SAME = ",'common':true";

    private WebSocketWire wire;
    private long lastId;

    @BeforeEach
    void openChannel() throws IOException {
        replica.knowCell(0xa1, true);
        replica.keepSilent();
        wire = new WebSocketWire(server.url());
        wire.open("Lockservice-Headers: common");
        assertTrue(read().getJsonObject("hello").getBoolean("commonHeaders"));
    }

    @AfterEach
    void closeChannel() throws IOException {
        wire.close();
    }

    @Test
    void appliesThemOnlyToRequestsThatReferToThem() throws IOException {
        assertEquals("s1", sessionOf(IN_S1));
        assertNull(sessionOf(""));
        assertEquals("s2", sessionOf(",'headers':{'Lockservice-Session':'s2'}"));
        assertEquals("s1", sessionOf(SAME));
        assertEquals("s3", sessionOf(",'common':{'lockservice-session':'s3'}"));
        assertEquals("s3", sessionOf(SAME));
        assertNull(sessionOf(",'common':{}"));
    }

    @Test
    void remembersThoseOfARejectedRequest() throws IOException {
        assertEquals("unknown", rejectedField(",'unknown':1" + IN_S1));
        assertEquals("s1", sessionOf(SAME));
    }

    @Test
    void keepsThoseOfEachChannelApart() throws IOException {
        sessionOf(IN_S1);
        wire.close();
        openChannel();
        assertEquals("common", rejectedField(SAME));
    }

    @Test
    void rejectsAHeaderThatIsAlsoCommon() throws IOException {
        assertEquals("header:Lockservice-Session", rejectedField(",'headers':{'Lockservice-Session':'s2'}" + IN_S1));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"false", "7", "{'Authorization':'Bearer x'}", "{'Lockservice-Session':7}", "{'Accept':'LONG'}"})
    void forgetsThemAfterAnInvalidReplacement(String invalid) throws IOException {
        sessionOf(IN_S1);
        rejectedField(",'common':" + invalid.replace("LONG", "x".repeat(513)));
        assertEquals("common", rejectedField(SAME));
    }

    @Test
    void sendsTheEpochAgainWhenItChanges() throws IOException {
        JsonObject first = replyInEpoch(7);
        assertEquals(
                Set.of("Lockservice-Revision"), first.getJsonObject("headers").fieldNames());
        assertEquals(source(7), first.getJsonObject("common"));
        assertEquals(true, replyInEpoch(7).getValue("common"));
        assertEquals(source(8), replyInEpoch(8).getJsonObject("common"));
    }

    @Test
    void sendsAllHeadersToAClientThatHasNotAsked() throws IOException {
        wire.close();
        wire = new WebSocketWire(server.url());
        wire.open();
        read();
        replyInEpoch(7);
        JsonObject second = replyInEpoch(7);
        assertFalse(second.containsKey("common"));
        assertEquals(source(7).put("Lockservice-Revision", "42"), second.getJsonObject("headers"));
    }

    private static JsonObject source(long epoch) {
        return JsonObject.of(
                "Lockservice-Epoch", Long.toString(epoch), "Lockservice-Replica", "2", "Lockservice-Cell-Id", CELL_ID);
    }

    private JsonObject replyInEpoch(long epoch) throws IOException {
        send("");
        replica.next().answer().accept(new Answer(new Reply.Done(), 42, epoch, 2, 2));
        return read();
    }

    private @Nullable String sessionOf(String fields) throws IOException {
        send(fields);
        return replica.next().call().session();
    }

    private String rejectedField(String fields) throws IOException {
        send(fields);
        JsonObject reply = read();
        assertEquals(400, reply.getInteger("status"));
        return reply.getJsonObject("body").getString("field");
    }

    private void send(String fields) throws IOException {
        String message = "{'id':" + ++lastId + ",'method':'DELETE','path':'/v1/nodes/ls/local/a'" + fields + "}";
        wire.send(WebSocketWire.TEXT, true, message.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    }

    private JsonObject read() throws IOException {
        return new JsonObject(wire.read().text());
    }
}
