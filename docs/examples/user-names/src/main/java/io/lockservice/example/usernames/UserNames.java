package io.lockservice.example.usernames;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockservice.api.ProblemCode;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.LockServiceException;
import io.lockservice.client.Operation;
import io.lockservice.client.Problems;
import io.lockservice.client.transport.Response;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Locale;
import java.util.Objects;

/**
 * Each user name is a file that contains its owner. Conditional writes decide all races, without a lock or a session. If an
 * answer is lost, the client repeats the write with the same idempotency key, so the winner never mistakes itself for a loser.
 */
public final class UserNames {
    private static final String LOCAL_CELL = "http://127.0.0.1:7301,http://127.0.0.1:7302,http://127.0.0.1:7303";
    private static final String USAGE =
            "usage: user-names.jar take OWNER NAME | give OWNER NAME NEW-OWNER | rename OWNER NAME NEW-NAME";

    private final LockServiceClient client;

    public UserNames(LockServiceClient client) {
        this.client = client;
    }

    public static void main(String[] arguments) {
        boolean isDone = false;
        try (LockServiceClient client = LockServiceClient.connect(
                System.getenv().getOrDefault("LOCKSERVICE_CELL", LOCAL_CELL).split(","))) {
            isDone = new UserNames(client).run(arguments);
            System.out.println(isDone ? "done" : "refused: a name belongs to somebody else");
        } catch (IllegalArgumentException | LockServiceException failure) {
            System.err.println(failure.getMessage());
            System.exit(2);
        }
        System.exit(isDone ? 0 : 1);
    }

    private boolean run(String[] words) {
        if (words.length == 3 && words[0].equals("take")) {
            return take(words[1], words[2]);
        } else if (words.length == 4 && words[0].equals("give")) {
            return give(words[1], words[2], words[3]);
        } else if (words.length == 4 && words[0].equals("rename")) {
            return rename(words[1], words[2], words[3]);
        }
        throw new IllegalArgumentException(USAGE);
    }

    /** Insert if absent. Returns false if the name is taken. */
    public boolean take(String owner, String name) {
        return writeIf("If-None-Match", "*", name, owner);
    }

    /** Change if unchanged. The ETag also differs if the name was deleted and taken again since the read. */
    public boolean give(String owner, String name, String newOwner) {
        Response read = client.execute(Operation.get("/v1/files" + file(name))).await();
        return read.body().toString().equals(owner)
                && writeIf("If-Match", Objects.requireNonNull(read.header("ETag")), name, newOwner);
    }

    /** Conditions on two files need a transaction with guards. The owner never has both names, or neither. */
    public boolean rename(String owner, String name, String newName) {
        JsonNode old = client.execute(Operation.get("/v1/nodes" + file(name) + "?content=true"))
                .await()
                .json();
        if (!old.path("content").asText().equals(owner)) {
            return false;
        }
        JsonObject isUnchanged = JsonObject.of("name", file(name))
                .put("instance", old.path("instance").asLong())
                .put("contentGeneration", old.path("contentGeneration").asLong());
        JsonObject isFree = JsonObject.of("name", file(newName), "exists", false);
        JsonArray move = JsonArray.of(
                JsonObject.of("op", "write", "name", file(newName), "content", owner),
                JsonObject.of("op", "delete", "name", file(name)));
        JsonObject transaction = JsonObject.of("guards", JsonArray.of(isUnchanged, isFree), "then", move);
        Response answer =
                client.execute(Operation.post("/v1/txn").json(transaction)).await();
        return answer.json().path("succeeded").asBoolean();
    }

    private boolean writeIf(String condition, String value, String name, String owner) {
        Operation write =
                Operation.put("/v1/files" + file(name) + "?parents=true").withBody(Buffer.buffer(owner));
        try {
            client.execute(write.header(condition, value)).await();
            return true;
        } catch (LockServiceException failure) {
            if (Problems.isCode(failure, ProblemCode.GENERATION_MISMATCH)) {
                return false;
            }
            // No answer is not the same as a refusal: the write may have happened.
            throw failure;
        }
    }

    /** Names come from users, so they must not be able to name another file. Upper and lower case are the same name. */
    private static String file(String name) {
        if (!name.matches("[A-Za-z0-9_-]{1,32}")) {
            throw new IllegalArgumentException("a name has 1 to 32 letters, digits, '_' or '-', unlike '" + name + "'");
        }
        return "/ls/local/examples/user-names/" + name.toLowerCase(Locale.ROOT);
    }
}
