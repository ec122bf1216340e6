package io.lockservice.server.http.json;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lockservice.api.Content;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

final class NodeJsonTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** What JSON escapes, and the bytes at which the rules of UTF-8 change (RFC 3629, section 4). */
    private static final byte[] EDGES = HexFormat.of().parseHex("00225c7f808f909fa0bfc1c2dfe0e1edeef0f1f4f5");

    /** A character that starts with this byte or a higher one has four bytes. The others have at most three. */
    private static final int FIRST_OF_FOUR = 0xF0;

    @Test
    void contentIsTextExactlyIfItIsUtf8() throws IOException {
        checkWithAllEndings(new byte[0]);
    }

    @Test
    void textMayBeLongerThanTheBuffersOfTheGenerator() throws IOException {
        check("a\"\n\u0001é€\uD83D\uDD12".repeat(5_000).getBytes(StandardCharsets.UTF_8));
    }

    private static void checkWithAllEndings(byte[] start) throws IOException {
        check(start);
        if (start.length < 3 || (start.length == 3 && Byte.toUnsignedInt(start[0]) >= FIRST_OF_FOUR)) {
            for (byte each : EDGES) {
                byte[] longer = Arrays.copyOf(start, start.length + 1);
                longer[start.length] = each;
                checkWithAllEndings(longer);
            }
        }
    }

    private static void check(byte[] bytes) throws IOException {
        String text = new String(bytes, StandardCharsets.UTF_8);
        JsonNode written = JSON.readTree(JsonText.object(json -> NodeJson.content(json, new Content(bytes)))
                .getBytes());
        if (Arrays.equals(bytes, text.getBytes(StandardCharsets.UTF_8))) {
            assertEquals(
                    text,
                    written.path("content").textValue(),
                    () -> HexFormat.of().formatHex(bytes));
        } else {
            assertArrayEquals(
                    bytes,
                    written.path("contentBase64").binaryValue(),
                    () -> HexFormat.of().formatHex(bytes));
        }
    }
}
