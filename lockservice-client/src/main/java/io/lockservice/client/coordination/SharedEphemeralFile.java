package io.lockservice.client.coordination;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockservice.api.NodeKind;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Stat;
import io.lockservice.client.LockServiceException;
import io.lockservice.client.Operation;
import io.lockservice.client.Session;
import io.lockservice.client.protocol.NodeJson;
import io.lockservice.client.protocol.Paths;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;

/**
 * A file that several sessions keep, each with a shared lock. The cell deletes it when the last of them releases its lock or ends, and with
 * it the directories that were made for it. An ordinary ephemeral file has one owner, and its directories stay for ever.
 */
final class SharedEphemeralFile {
    private SharedEphemeralFile() {}

    /** What {@link #keep} has done. */
    enum Outcome {
        CREATED,
        JOINED,
        /** The file is permanent, so nobody has to keep it. */
        NOTHING
    }

    /** A file as it was read. */
    record Found(Stat stat, String content) {
        /** Fails for a directory. */
        static Found of(JsonNode stat, JsonNode content) {
            Stat parsed = Objects.requireNonNull(NodeJson.stat(stat), "the cell's answer has no stat");
            if (parsed.kind() == NodeKind.DIRECTORY) {
                throw new LockServiceException(
                        ProblemCode.NOT_A_FILE.label(), "'" + parsed.name() + "' is a directory; use another name");
            }
            return new Found(parsed, content.asText(""));
        }
    }

    /**
     * Creates the file and keeps it, or keeps the one that exists. Call it on the event loop.
     *
     * @param check throws if the file that exists does not fit. The session has not kept it then, not even for a moment, so
     *     callers that are refused again and again do not prolong its life
     * @param settling how long to find out an unknown outcome
     */
    static Future<Outcome> keep(
            Session session, String name, String content, Consumer<Found> check, Duration settling) {
        JsonObject creation = transaction(NodeCalls.guard(name, false), creation(name, content))
                .put("else", JsonArray.of(JsonObject.of("op", "read", "name", name)));
        return transact(session, creation, settling).compose(answer -> {
            if (answer.path("succeeded").asBoolean()) {
                return Future.succeededFuture(Outcome.CREATED);
            }
            JsonNode read = answer.path("results").path(0);
            Found found = Found.of(read.path("stat"), read.path("content"));
            check.accept(found);
            if (!found.stat().ephemeral()) {
                return Future.succeededFuture(Outcome.NOTHING);
            }
            JsonObject joining = transaction(NodeCalls.guard(name, found.stat().instance()), JsonArray.of(hold(name)));
            return transact(session, joining, settling)
                    .compose(joined -> joined.path("succeeded").asBoolean()
                            ? Future.succeededFuture(Outcome.JOINED)
                            : keep(session, name, content, check, settling));
        });
    }

    /** The operations of a transaction that create the file and keep it. */
    static JsonArray creation(String name, String content) {
        return JsonArray.of(
                hold(name), JsonObject.of("op", "write", "name", name, "content", content, "ephemeral", true));
    }

    /** Stops keeping the file. */
    static Future<Void> letGo(Session session, String name) {
        return session.client()
                .retries()
                .giveBack(
                        "the file " + name,
                        session::execute,
                        Operation.delete(Paths.lock(name)),
                        Set.of(ProblemCode.NOT_HELD, ProblemCode.NO_SUCH_NODE))
                .done();
    }

    /** The operation of a transaction that keeps the file. */
    static JsonObject hold(String name) {
        return JsonObject.of("op", "acquire", "name", name, "mode", "shared");
    }

    private static JsonObject transaction(JsonObject guard, JsonArray then) {
        return new JsonObject().put("guards", JsonArray.of(guard)).put("then", then);
    }

    private static Future<JsonNode> transact(Session session, JsonObject transaction, Duration settling) {
        Operation write = Operation.post(Paths.TRANSACTIONS).json(transaction);
        return NodeCalls.settled(session.client().loop(), session::execute, write, settling)
                .map(response -> response.json());
    }
}
