package io.lockservice.server.http.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;

class JsonBufferTest {
    private final JsonBuffer buffer = new JsonBuffer();

    @Test
    void eachObjectStandsAlone() {
        for (int length : new int[] {10, 1, 2 << 20, 10_000, 0}) {
            String text = "x".repeat(length);
            assertEquals(
                    "{\"a\":\"" + text + "\"}",
                    buffer.object(json -> json.writeStringField("a", text)).toString());
        }
    }

    @Test
    void anObjectThatFailedLeavesNothingInTheNextOne() {
        buffer.object(json -> {});
        assertThrows(
                IllegalStateException.class,
                () -> buffer.object(json -> {
                    json.writeObjectFieldStart("secret");
                    throw new IllegalStateException();
                }));
        assertEquals("{}", buffer.object(json -> {}).toString());
    }
}
