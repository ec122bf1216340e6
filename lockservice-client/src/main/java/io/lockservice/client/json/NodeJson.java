package io.lockservice.client.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockservice.api.Content;
import io.lockservice.api.Stat;
import org.jspecify.annotations.Nullable;

/** Parses nodes from the JSON of the cell's HTTP API, for programs that send their own operations. */
public final class NodeJson {
    private NodeJson() {}

    /** Parses a node's stat. Returns null if {@code json} does not contain one. */
    public static @Nullable Stat stat(JsonNode json) {
        return io.lockservice.client.protocol.NodeJson.stat(json);
    }

    /** Parses a file's content from {@code content} or {@code contentBase64}. Returns null if both are missing. */
    public static @Nullable Content content(JsonNode json) {
        return io.lockservice.client.protocol.NodeJson.content(json);
    }
}
