package io.lockservice.client.transport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.IOException;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

final class JsonTreeTest {
    private static final byte[] TEXT = """
             {"a": [1, -2147483649, 9223372036854775808, 1.5, 1e400, -0, true, false, null, "é\\n", [], {}],
              "twice": 1, "inner": {"": {"b": [[2]]}}, "twice": "last"} 7
            """.getBytes(UTF_8);

    private final ObjectMapper mapper = new ObjectMapper();

    @Test
    void everyPieceOfATextIsReadAsTheMapperReadsIt() {
        for (int from = 0; from < TEXT.length; from++) {
            for (int to = from; to <= TEXT.length; to++) {
                byte[] piece = Arrays.copyOfRange(TEXT, from, to);
                assertEquals(byMapper(piece), JsonTree.read(piece), () -> new String(piece, UTF_8));
            }
        }
    }

    @Test
    void aTextThatIsNestedTooDeeplyIsNoJson() {
        String text = "[".repeat(100_000) + "]".repeat(100_000);
        assertTrue(JsonTree.read(text.getBytes(UTF_8)).isMissingNode());
    }

    private JsonNode byMapper(byte[] text) {
        try {
            return mapper.readTree(text);
        } catch (IOException e) {
            return MissingNode.getInstance();
        }
    }
}
