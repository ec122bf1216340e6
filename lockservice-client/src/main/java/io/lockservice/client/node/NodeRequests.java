package io.lockservice.client.node;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockservice.api.Content;
import io.lockservice.api.Name;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.ProblemException;
import io.lockservice.api.Stat;
import io.lockservice.client.LockServiceException;
import io.lockservice.client.Operation;
import io.lockservice.client.Problems;
import io.lockservice.client.protocol.NodeJson;
import io.lockservice.client.protocol.Paths;
import io.lockservice.client.transport.Response;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import org.jspecify.annotations.Nullable;

/** The HTTP API's requests about one node, by its name or through a handle, and how to read the answers. */
record NodeRequests(Name name, @Nullable String handle) {

    /**
     * Parses a node's name.
     *
     * @throws LockServiceException {@code bad-name} or {@code wrong-cell}
     */
    static Name name(String text, String cell) {
        try {
            return Name.parse(text, cell);
        } catch (ProblemException e) {
            throw Problems.of(e);
        }
    }

    String lock() {
        return path(Paths.lock(name.path()));
    }

    private String path(String path, String... parameters) {
        return Paths.query(Paths.query(path, parameters), Paths.parameter("handle", handle == null ? "" : handle));
    }

    Operation get(Seen.Part part, boolean cache, String after) {
        return Operation.get(path(
                Paths.node(name.path()),
                part == Seen.Part.CONTENT ? "content=true" : "",
                part == Seen.Part.CHILDREN ? "children=true" : "",
                cache ? "cache=true" : "",
                Paths.parameter("after", after)));
    }

    Operation write(byte[] content, boolean parents, boolean ephemeral) {
        return Operation.put(
                        path(Paths.file(name.path()), parents ? "parents=true" : "", ephemeral ? "ephemeral=true" : ""))
                .withBody(Buffer.buffer(content));
    }

    Operation delete(boolean recursive) {
        return Operation.delete(path(Paths.node(name.path()), recursive ? "recursive=true" : ""));
    }

    Operation makeDirectory(boolean ephemeral, boolean parents) {
        return Operation.put(path(Paths.node(name.path())))
                .json(new JsonObject().put("ephemeral", ephemeral).put("parents", parents));
    }

    Operation getAcl() {
        return Operation.get(path(Paths.acl(name.path())));
    }

    Operation setAcl(Acl acl, @Nullable Long generation) {
        JsonObject body = new JsonObject()
                .put("read", acl.read())
                .put("write", acl.write())
                .put("change", acl.change());
        return Operation.put(path(Paths.acl(name.path())))
                .json(generation == null ? body : body.put("aclGeneration", generation));
    }

    /** Adds an entity tag, so that the cell refuses the write unless the file has exactly this version. */
    static Operation ifAt(Operation write, long instance, long contentGeneration) {
        return write.header("If-Match", NodeJson.entityTag(instance, contentGeneration));
    }

    static Stat stat(Response response) {
        return stat(response.json());
    }

    static Stat stat(JsonNode json) {
        Stat stat = NodeJson.stat(json);
        if (stat == null) {
            throw new LockServiceException("bad-answer", "the cell's answer has no metadata of a node");
        }
        return stat;
    }

    static Acl acl(Response response) {
        JsonNode json = response.json();
        return new Acl(
                json.path("read").asText(null),
                json.path("write").asText(null),
                json.path("change").asText(null),
                json.path("aclGeneration").asLong());
    }

    static Seen.Node node(Response response, Seen.Part part) {
        JsonNode json = response.json();
        Content content = part == Seen.Part.CONTENT ? NodeJson.content(json) : null;
        return new Seen.Node(stat(json), content);
    }

    static Contents contents(Seen.Node node) {
        if (node.content() == null) {
            throw new LockServiceException(
                    ProblemCode.NOT_A_FILE.label(),
                    "'" + node.stat().name() + "' is a directory and has no content; list it instead");
        }
        return new Contents(node.stat(), node.content());
    }
}
