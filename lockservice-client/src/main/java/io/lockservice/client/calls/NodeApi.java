package io.lockservice.client.calls;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockservice.api.Content;
import io.lockservice.api.NodeKind;
import io.lockservice.api.Stat;
import io.lockservice.client.protocol.NodeJson;
import io.lockservice.client.protocol.Paths;
import io.lockservice.client.transport.Response;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/** The calls for files, directories, handles and transactions. */
public final class NodeApi {
    private NodeApi() {}

    /**
     * A node. In its JSON, the fields of {@code stat} are on the same level as the other fields.
     *
     * @param content null for a directory, or if the content was not requested
     * @param readable false if the caller may read neither the node's content nor its descendants
     */
    public record Node(Stat stat, @Nullable Content content, boolean readable) {
        /** Returns the content, or an empty array if there is none. The caller must not modify the array. */
        public byte[] bytes() {
            return (content == null ? Content.EMPTY : content).bytes();
        }

        /** Returns the content as UTF-8 text. */
        public String text() {
            return new String(bytes(), StandardCharsets.UTF_8);
        }

        static Node read(JsonNode json) {
            return new Node(
                    Records.stat(json),
                    NodeJson.content(json),
                    json.path("readable").asBoolean(true));
        }
    }

    public record Children(Stat stat, List<Stat> children, String next) implements Page {}

    public record Descendants(Stat stat, List<Node> descendants, String next) implements Page {}

    /** A node with its original JSON, for printing. */
    public record Entry(Stat stat, @Nullable String modifiedAt, boolean readable, JsonNode json) {
        static Entry read(JsonNode json) {
            return new Entry(
                    Records.stat(json),
                    json.path("modifiedAt").asText(null),
                    json.path("readable").asBoolean(true),
                    json);
        }
    }

    public record Entries(List<Entry> entries, String next) implements Page {}

    public record OpenedHandle(String handle, boolean created, Stat stat) {}

    /**
     * The node that {@link #openHandle} creates if none exists. If {@code must} is set, the call fails if the node
     * exists.
     */
    public record NewNode(boolean must, NodeKind kind, boolean ephemeral, Content content) {}

    /** {@code succeeded} says whether all guards held. */
    public record Outcome(boolean succeeded, List<Result> results) {}

    /**
     * The result of one operation of a transaction. It contains a stat (with the content after a read), a grant, or
     * nothing.
     */
    public record Result(
            @Nullable Stat stat,
            @Nullable Content content,
            String name,
            String mode,
            String sequencer,
            long token,
            long instance,
            boolean released) {}

    public static ApiCall<Stat> writeFile(String name, byte[] content, boolean parents, boolean ephemeral) {
        return ApiCall.of(put(name, Buffer.buffer(content), parents, ephemeral), Stat.class);
    }

    /** Writes a file and creates its parent directories. The result is only the new entity tag. */
    public static ApiCall<String> writeFileForTag(String name, Buffer content, boolean ephemeral) {
        return new ApiCall<>(
                put(name, content, true, ephemeral).header("Prefer", "return=minimal"), NodeApi::writtenTag);
    }

    private static ApiRequest put(String name, Buffer content, boolean parents, boolean ephemeral) {
        String path = Paths.query(Paths.file(name), parents ? "parents=true" : "", ephemeral ? "ephemeral=true" : "");
        return ApiRequest.put(path).withBody(content);
    }

    /** A response over plain HTTP contains the whole stat. */
    private static String writtenTag(Response response) {
        String tag = response.header("ETag");
        if (tag != null && response.body().length() == 0) {
            return tag;
        }
        Stat stat = Records.read(response.json(), Stat.class);
        return NodeJson.entityTag(stat.instance(), stat.contentGeneration());
    }

    public static ApiCall<Buffer> readFile(String name) {
        return new ApiCall<>(ApiRequest.get(Paths.file(name)), Response::body);
    }

    public static ApiCall<Stat> makeDirectory(String name, boolean parents, boolean ephemeral) {
        JsonObject body = JsonObject.of("ephemeral", ephemeral, "parents", parents);
        return ApiCall.of(ApiRequest.put(Paths.node(name)).json(body), Stat.class);
    }

    public static ApiCall<Node> getNode(String name, boolean content) {
        return ApiCall.of(ApiRequest.get(Paths.node(name)), Node.class).query("content", content);
    }

    public static ApiCall<Stat> getStat(String name) {
        return ApiCall.of(ApiRequest.get(Paths.node(name)), Stat.class);
    }

    public static ApiCall<Children> listChildren(String name) {
        return ApiCall.of(ApiRequest.get(Paths.node(name)), Children.class).query("children", true);
    }

    /**
     * Lists the descendants at any depth. If {@code contains} is not empty, it lists only those whose name contains
     * that text.
     */
    public static ApiCall<Descendants> listDescendants(String name, boolean content, String contains) {
        return ApiCall.of(ApiRequest.get(Paths.node(name)), Descendants.class)
                .query("descendants", true)
                .query("content", content)
                .query("contains", contains);
    }

    public static ApiCall<Entry> getEntry(String name) {
        return new ApiCall<>(getStat(name).operation(), response -> Entry.read(response.json()));
    }

    /** Lists the children, or all descendants, for printing. */
    public static ApiCall<Entries> listEntries(String name, boolean recursive) {
        String list = recursive ? "descendants" : "children";
        return untyped(Paths.node(name), list)
                .query(list, true)
                .map(page ->
                        new Entries(page.entries().stream().map(Entry::read).toList(), page.next()));
    }

    public static ApiCall<Void> deleteNode(String name, boolean recursive) {
        return ApiCall.done(ApiRequest.delete(Paths.node(name))).query("recursive", recursive);
    }

    public static ApiCall<OpenedHandle> openHandle(
            String name, List<String> modes, List<String> events, long lockDelayMs, @Nullable NewNode create) {
        JsonObject body = JsonObject.of("name", name, "modes", new JsonArray(modes));
        if (!events.isEmpty()) {
            body.put("events", new JsonArray(events));
        }
        if (lockDelayMs > 0) {
            body.put("lockDelayMs", lockDelayMs);
        }
        if (create != null) {
            JsonObject made = JsonObject.of(
                    "must", create.must(), "kind", create.kind().label(), "ephemeral", create.ephemeral());
            if (create.content().length() > 0) {
                made.put(
                        "contentBase64",
                        Base64.getEncoder().encodeToString(create.content().bytes()));
            }
            body.put("create", made);
        }
        return ApiCall.of(ApiRequest.post(Paths.HANDLES).json(body), OpenedHandle.class)
                .map(opened -> {
                    if (opened.handle().isEmpty()) {
                        throw Records.lacks("handle");
                    }
                    return opened;
                });
    }

    public static ApiCall<Void> closeHandle(String id) {
        return ApiCall.done(ApiRequest.delete(Paths.handle(id)));
    }

    /** Runs a transaction. If {@code writes} is false, the transaction only reads and needs no idempotency key. */
    public static ApiCall<Outcome> runTransaction(JsonObject body, boolean writes) {
        ApiRequest post = writes ? ApiRequest.post(Paths.TRANSACTIONS) : ApiRequest.query(Paths.TRANSACTIONS);
        return ApiCall.of(post.json(body), Outcome.class);
    }

    /** A page of any list. */
    public record Untyped(List<JsonNode> entries, String next) implements Page {}

    /** Reads the list {@code field} from {@code path}, and returns the JSON of each entry. */
    private static ApiCall<Untyped> untyped(String path, String field) {
        return new ApiCall<>(ApiRequest.get(path), response -> {
            JsonNode page = response.json();
            List<JsonNode> entries = new ArrayList<>();
            page.path(field).forEach(entries::add);
            return new Untyped(entries, page.path("next").asText(""));
        });
    }
}
