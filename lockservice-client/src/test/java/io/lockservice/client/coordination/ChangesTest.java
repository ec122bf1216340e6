package io.lockservice.client.coordination;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.client.ClientFixture;
import io.lockservice.client.transport.Call;
import io.lockservice.client.transport.Response;
import io.vertx.core.MultiMap;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A revision of one cell means nothing in another one, even with the same name, the same addresses and a larger revision. */
class ChangesTest {
    private final ClientFixture fixture = new ClientFixture();
    private final Changes changes = new Changes(fixture.client(), "/ls/local/x");
    private @Nullable String data = "a1,b2,c3";
    private long revision = 100;

    @BeforeEach
    void answerEvents() {
        fixture.network.proxy(this::events);
    }

    private @Nullable Response events(Call call) {
        if (!call.path().startsWith("/v1/events")) {
            return null;
        }
        MultiMap headers = MultiMap.caseInsensitiveMultiMap()
                .set("Lockservice-Replica", "1")
                .set("Lockservice-Revision", Long.toString(revision));
        if (data != null) {
            headers.set("Lockservice-Data", data);
        }
        JsonObject page = new JsonObject().put("events", new JsonArray()).put("revision", revision);
        return new Response(200, headers, page.toBuffer());
    }

    private boolean isEverything() {
        return !fixture.now(changes.next(20_000)).complete();
    }

    private String lastPath() {
        List<Call> calls = fixture.network.calls();
        return calls.getLast().path();
    }

    @Test
    void replacingReplicasDoesNotInterruptAWatch() {
        assertTrue(isEverything());
        for (String next : List.of("a1,b2,c3", "a1,b2,d4", "e5,b2,d4", "e5,f6,d4")) {
            data = next;
            revision++;
            assertFalse(isEverything(), next);
        }
        assertTrue(lastPath().endsWith("&since=103"), lastPath());
    }

    @Test
    void aRecreatedCellIsReadCompletely() {
        assertTrue(isEverything());
        data = "d4,e5,f6";
        revision = 5_000;
        assertTrue(isEverything(), "though it has come further than the old one");
        assertFalse(isEverything());
        data = "a7";
        revision = 3;
        assertTrue(isEverything());
        assertFalse(isEverything());
        assertTrue(lastPath().endsWith("&since=3"), lastPath());
    }

    @Test
    void withoutAnIdOfTheDataALowerRevisionShowsARecreatedCell() {
        data = null;
        assertTrue(isEverything());
        assertFalse(isEverything());
        revision = 99;
        assertTrue(isEverything());
        data = "a1";
        assertFalse(isEverything());
        assertEquals("a1", data);
    }
}
