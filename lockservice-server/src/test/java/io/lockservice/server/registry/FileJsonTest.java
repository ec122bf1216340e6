package io.lockservice.server.registry;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.Content;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.MissingNode;

/** Clients can write anything into the registry's files, and replicas of all versions must read the same from them. */
final class FileJsonTest {
    private static final ObjectMapper MAPPER =
            JsonMapper.builderWithJackson2Defaults().build();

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

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"a": "text"} | text   | text   | -1
            {"a": " 80"}  | ' 80'  | ' 80'  | 80
            {"a": "8.9"}  | 8.9    | 8.9    | 8
            {"a": 80}     | 80     | 80     | 80
            {"a": 1.5e2}  | 150.0  | 150.0  | 150
            {"a": true}   | true   | true   | 1
            {"a": null}   | null   | ''     | -1
            {"a": [1]}    | ''     | ''     | -1
            {"a": {}}     | ''     | ''     | -1
            {}            | ''     | ''     | -1
            {"a": 1       | ''     | ''     | -1
            """)
    void anyValueIsConverted(String file, String text, String textOrEmpty, long number) {
        JsonNode value = FileJson.read(new Content(file.getBytes(UTF_8))).path("a");
        assertEquals(text, FileJson.text(value));
        assertEquals(textOrEmpty, FileJson.textOrEmpty(value));
        assertEquals(number, FileJson.number(value, -1));
    }

    /** Replicas of two releases must write the same bytes for the same registration. */
    @Test
    void theEscapesAreFixed() {
        Content written = FileJson.write(json -> json.writeStringProperty("a", "/ä😀"));
        assertEquals("{\"a\":\"/ä\\uD83D\\uDE00\"}", new String(written.bytes(), UTF_8));
    }

    private static Content nested(int depth) {
        return new Content(("[".repeat(depth) + "]".repeat(depth)).getBytes(UTF_8));
    }

    private static JsonNode byMapper(byte[] bytes) {
        try {
            return MAPPER.readTree(bytes);
        } catch (JacksonException noJson) {
            return MissingNode.getInstance();
        }
    }
}
