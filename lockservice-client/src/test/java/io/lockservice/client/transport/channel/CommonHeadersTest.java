package io.lockservice.client.transport.channel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.lockservice.client.transport.Address;
import io.lockservice.client.transport.Call;
import io.lockservice.client.transport.Headers;
import io.lockservice.client.transport.Lane;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Which headers of a request the client leaves out because the replica remembers them. */
class CommonHeadersTest {
    private static final Headers CELL = Headers.NONE.with(Call.CELL_ID, "c");
    private static final Headers SESSION = CELL.with("Lockservice-Session", "s");
    private static final String FIRST = "{'common':{'Lockservice-Cell-Id':'c'}}";
    private static final String SAME = "{'common':true}";

    private RequestWriter writer = new RequestWriter(new Incoming.Hello(1 << 18, 1_024, true, false));

    @Test
    void headersAreSentAgainOnlyIfTheyHaveChanged() {
        assertEquals(
                "{'common':{'Lockservice-Session':'s','Lockservice-Cell-Id':'c'},'headers':{'Idempotency-Key':'1'}}",
                sent(SESSION.with("Idempotency-Key", "1")));
        assertEquals("{'common':true,'headers':{'Idempotency-Key':'2'}}", sent(SESSION.with("Idempotency-Key", "2")));
        assertEquals(FIRST, sent(CELL));
        assertEquals(SAME, sent(CELL));
    }

    @Test
    void otherRequestsNeitherUseNorReplaceTheRememberedHeaders() {
        String tooLong = "x".repeat(512);
        assertEquals(FIRST, sent(CELL));
        assertEquals("{}", sent(Headers.NONE));
        assertEquals(
                "{'headers':{'Lockservice-Cell-Id':'c','Lockservice-Session':'s'}}",
                sent("/v1/sessions/s/keepalive", SESSION));
        assertEquals(
                "{'headers':{'Lockservice-Cell-Id':'c','Prefer':'" + tooLong + "'}}",
                sent(CELL.with("Prefer", tooLong)));
        assertEquals(SAME, sent(CELL));
    }

    @Test
    void aMessageThatHadNoRoomIsNotRemembered() {
        assertNull(messages("/", CELL).next(2, 10, writer));
        assertEquals("{}", sent(Headers.NONE));
        assertEquals(FIRST, sent(CELL));
    }

    @Test
    void anOlderReplicaGetsAllHeadersEveryTime() {
        writer = new RequestWriter(new Incoming.Hello(1 << 18, 1_024, false, false));
        assertEquals("{'headers':{'Lockservice-Cell-Id':'c'}}", sent(CELL));
        assertEquals("{'headers':{'Lockservice-Cell-Id':'c'}}", sent(CELL));
    }

    private String sent(Headers headers) {
        return sent("/", headers);
    }

    /** Returns the fields of the message that contain headers. */
    private String sent(String path, Headers headers) {
        JsonObject message =
                new JsonObject(Objects.requireNonNull(messages(path, headers).next(2, Long.MAX_VALUE, writer)));
        message.fieldNames().removeIf(each -> !each.equals("common") && !each.equals("headers"));
        return message.encode().replace('"', '\'');
    }

    private static RequestMessages messages(String path, Headers headers) {
        Call call = new Call(Address.parse("http://a:1"), Lane.CALL, HttpMethod.POST, path, headers, null, 3_000);
        return Objects.requireNonNull(RequestMessages.of(call, null));
    }
}
