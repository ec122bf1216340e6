package io.lockservice.server.registry;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.lockservice.api.Content;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients can write anything into the registry's files, and replicas of all versions must read the same from them. */
final class FileJsonTest {
    private static final ObjectMapper MAPPER = new ObjectMapper();

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"address\":\"é\\n\",\"tags\":[\"a\",[],{}],\"metadata\":{\"\":null,\"b\":true,\"c\":false}}",
                "[0,-1,2147483648,9223372036854775808,1.0,-0.0,1e400,1E-2]",
                "{\"port\":1,\"port\":{\"a\":2}} and more",
                " 80 ",
                "\"text\"",
                "null",
                "{\"a\":1]",
                "[1,}",
                "{a:1}"
            })
    void readsATextAndEachOfItsBeginningsAsAnObjectMapperDoes(String text) {
        for (int end = 0; end <= text.length(); end++) {
            byte[] bytes = text.substring(0, end).getBytes(UTF_8);
            assertEquals(byMapper(bytes), FileJson.read(new Content(bytes)), text.substring(0, end));
        }
    }

    @Test
    void aTextThatIsNestedTooDeeplyHasNoFields() {
        assertTrue(FileJson.read(nested(1_000)).isArray());
        assertTrue(FileJson.read(nested(100_000)).isMissingNode());
    }

    private static Content nested(int depth) {
        return new Content(("[".repeat(depth) + "]".repeat(depth)).getBytes(UTF_8));
    }

    private static JsonNode byMapper(byte[] bytes) {
        try {
            return MAPPER.readTree(bytes);
        } catch (IOException noJson) {
            return MissingNode.getInstance();
        }
    }
}
