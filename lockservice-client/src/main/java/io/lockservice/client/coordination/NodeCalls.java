package io.lockservice.client.coordination;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockservice.api.Content;
import io.lockservice.api.ProblemCode;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Loop;
import io.lockservice.client.Operation;
import io.lockservice.client.OutcomeUnknownException;
import io.lockservice.client.Problems;
import io.lockservice.client.Session;
import io.lockservice.client.engine.Outcomes;
import io.lockservice.client.internal.Finality;
import io.lockservice.client.protocol.NodeJson;
import io.lockservice.client.protocol.Paths;
import io.lockservice.client.transport.Response;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** Reads and writes nodes for the recipes in this package. */
final class NodeCalls {
    /** Default time to wait for an unknown outcome. */
    static final Duration SETTLING = Duration.ofMinutes(1);

    private NodeCalls() {}

    /**
     * A node as it was read.
     *
     * @param name the full name, with the cell's real name
     * @param owner the session that owns an ephemeral node, otherwise empty
     * @param instance larger than that of any earlier node with this name
     * @param generation increases with every write of this instance
     * @param content empty in a listing
     */
    record Node(String name, String owner, long instance, long generation, Buffer content) {
        /** The last component of the name. */
        String component() {
            return name.substring(name.lastIndexOf('/') + 1);
        }

        String entityTag() {
            return NodeJson.entityTag(instance, generation);
        }
    }

    /** A component that no other program chooses. It follows from a key of the client, so that a seed repeats it in tests. */
    static String uniqueName(LockServiceClient client) {
        return UUID.nameUUIDFromBytes(client.newIdempotencyKey().getBytes(StandardCharsets.UTF_8))
                .toString();
    }

    /** Reads a node and its content. Empty if it does not exist. */
    static Future<Optional<Node>> read(LockServiceClient client, String name) {
        return client.execute(Operation.get(Paths.node(name) + "?content=true"))
                .map(response -> Optional.of(parsed(response.json())))
                .recover(Outcomes.orIf(ProblemCode.NO_SUCH_NODE, Optional.empty()));
    }

    /** Lists the nodes in a directory, without content. Empty if the directory does not exist. */
    static Future<List<Node>> children(LockServiceClient client, String directory) {
        return page(client, Paths.node(directory) + "?children=true", "", new ArrayList<>())
                .recover(Outcomes.orIf(ProblemCode.NO_SUCH_NODE, List.of()));
    }

    private static Future<List<Node>> page(LockServiceClient client, String path, String after, List<Node> before) {
        Operation list = Operation.get(Paths.query(path, Paths.parameter("after", after)));
        return client.execute(list).compose(response -> {
            JsonNode body = response.json();
            body.path("children").forEach(child -> before.add(parsed(child)));
            String next = body.path("next").asText("");
            return next.isEmpty() ? Future.succeededFuture(before) : page(client, path, next, before);
        });
    }

    /**
     * Deletes a node; succeeds if it does not exist. Completes only when the outcome is known, because a delayed duplicate of the
     * request could delete a node that was created in the meantime.
     */
    static Future<Void> delete(LockServiceClient client, String name) {
        return settled(client.loop(), client::execute, Operation.delete(Paths.node(name)), SETTLING)
                .<Void>mapEmpty()
                .recover(Outcomes.orIf(ProblemCode.NO_SUCH_NODE, null));
    }

    private static Operation transaction(JsonArray guards, JsonArray then) {
        return Operation.post(Paths.TRANSACTIONS)
                .json(new JsonObject().put("guards", guards).put("then", then));
    }

    /**
     * Deletes this instance of a node, but never a later one with the same name. Retries until the instance is
     * known to be gone.
     */
    static Future<Void> deleteAtLast(Session session, String name, long instance) {
        JsonArray guards = new JsonArray().add(guard(name, instance));
        JsonArray then =
                new JsonArray().add(new JsonObject().put("op", "delete").put("name", name));
        return session.client()
                .retries()
                .giveBack(
                        "the node " + name,
                        session::execute,
                        transaction(guards, then),
                        Set.of(ProblemCode.NO_SUCH_NODE))
                .done();
    }

    static JsonObject guard(String name, long instance) {
        return new JsonObject().put("name", name).put("instance", instance);
    }

    static JsonObject guard(String name, boolean exists) {
        return new JsonObject().put("name", name).put("exists", exists);
    }

    /** Parses a node's JSON, with its content if that is included. */
    static Node parsed(JsonNode json) {
        Content content = NodeJson.content(json);
        return new Node(
                json.path("name").asText(),
                json.path("owner").asText(""),
                json.path("instance").asLong(),
                json.path("contentGeneration").asLong(),
                content == null ? Buffer.buffer() : Buffer.buffer(content.bytes()));
    }

    /** Same as {@code settled(..., within)}, for as long as the cell is sure to remember the write. */
    static Future<Response> settled(Loop loop, Function<Operation, Future<Response>> run, Operation write) {
        return settled(loop, run, write, Operation.REPEATABLE);
    }

    /**
     * Sends a write. If its outcome is unknown, retries it with the same idempotency key until the outcome is known, so that it
     * takes effect at most once. Call it on the event loop.
     *
     * @param within how long to retry, including time during which the machine was suspended; then the future fails with
     *     the {@link OutcomeUnknownException}
     */
    static Future<Response> settled(
            Loop loop, Function<Operation, Future<Response>> run, Operation write, Duration within) {
        long endNanos = loop.elapsedNanos() + within.toNanos();
        return run.apply(write)
                .recover(failure -> failure instanceof OutcomeUnknownException unknown
                        ? settled(run, write.settling(unknown), unknown, () -> loop.elapsedNanos() - endNanos >= 0)
                        : Future.failedFuture(failure));
    }

    /**
     * Retries until the outcome of the first attempt is known. A retry that had no effect does not reveal it, and neither does
     * the end of this client.
     */
    private static Future<Response> settled(
            Function<Operation, Future<Response>> run,
            Operation again,
            OutcomeUnknownException unknown,
            BooleanSupplier isOver) {
        return Outcomes.untilDefinite(Future.failedFuture(unknown), () -> run.apply(again), isOver)
                .recover(failure -> Future.failedFuture(
                        Finality.of(failure).settles() && !Problems.isCode(failure, Finality.CLIENT_CLOSED)
                                ? failure
                                : unknown));
    }
}
