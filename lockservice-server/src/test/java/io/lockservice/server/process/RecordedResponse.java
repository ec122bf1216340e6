package io.lockservice.server.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The response of an earlier release to a GET request.
 *
 * @param etag empty if the response had none
 * @param body hexadecimal for a file, and otherwise the JSON text
 */
record RecordedResponse(String path, int status, String etag, String body) {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String FILE = "responses.json";

    /** The fields that depend on the current time or on the cell's current revision, and the text of errors. */
    private static final Set<String> VOLATILE =
            Set.of("revision", "remainingMs", "heldMs", "waitedMs", "detail", "title");

    static RecordedResponse of(String path, HttpResponse<byte[]> response) throws IOException {
        boolean isFile = path.startsWith("/v1/files/") && response.statusCode() == 200;
        return new RecordedResponse(
                path,
                response.statusCode(),
                isFile ? response.headers().firstValue("ETag").orElse("") : "",
                isFile
                        ? HexFormat.of().formatHex(response.body())
                        : JSON.readTree(response.body()).toString());
    }

    static void write(List<RecordedResponse> all, Path directory) throws IOException {
        JSON.writeValue(directory.resolve(FILE).toFile(), all);
    }

    static List<RecordedResponse> read(Path directory) throws IOException {
        return List.of(JSON.readValue(directory.resolve(FILE).toFile(), RecordedResponse[].class));
    }

    boolean isFile() {
        return path.startsWith("/v1/files/") && status == 200;
    }

    JsonNode json() throws IOException {
        return JSON.readTree(body);
    }

    /** Checks that {@code now} says everything that this response said. It may have additional fields. */
    void assertKeptIn(RecordedResponse now) throws IOException {
        assertEquals(status, now.status, () -> path + ": " + now.body);
        if (isFile()) {
            assertEquals(this, now);
        } else {
            assertKept(json(), now.json(), path + " ");
        }
    }

    private static void assertKept(JsonNode then, JsonNode now, String place) {
        if (then.isObject()) {
            assertTrue(now.isObject(), place);
            for (Map.Entry<String, JsonNode> field : then.properties()) {
                if (!VOLATILE.contains(field.getKey())) {
                    assertKept(field.getValue(), now.path(field.getKey()), place + "/" + field.getKey());
                }
            }
        } else if (then.isArray()) {
            assertEquals(then.size(), now.size(), place);
            for (int i = 0; i < then.size(); i++) {
                assertKept(then.get(i), now.path(i), place + "/" + i);
            }
        } else {
            assertEquals(then, now, place);
        }
    }
}
