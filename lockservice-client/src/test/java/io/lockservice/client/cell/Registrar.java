package io.lockservice.client.cell;

import static io.lockservice.process.Waiting.result;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Operation;
import io.lockservice.client.Session;
import io.lockservice.client.SessionOptions;
import io.lockservice.client.protocol.Paths;
import io.lockservice.client.testkit.LockServiceCell;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/** Changes the instances of the service {@code web}, as their programs and an operator do. They are all on loopback. */
public final class Registrar {
    private final LockServiceCell cell;
    private final LockServiceClient client;
    private final Map<String, Session> sessions = new HashMap<>();

    public Registrar(LockServiceCell cell) {
        this.cell = cell;
        this.client = cell.client();
    }

    /** Registers an instance in a new session, as a program does that has just started. */
    public void add(String id, int port, JsonObject more) {
        Session session = cell.session(client, SessionOptions.named(id));
        sessions.put(id, session);
        result(session.execute(Operation.put(Paths.instance("web", id))
                .json(JsonObject.of("address", "127.0.0.1", "port", port).mergeIn(more))));
    }

    /** Lets the lease of an instance run out. */
    public void expire(String id) {
        cell.expire(Objects.requireNonNull(sessions.remove(id)));
    }

    public void drain(String id) {
        send(Operation.put(Paths.instance("web", id) + "/drain").json(JsonObject.of("reason", "restart")));
    }

    public void undoDrain(String id) {
        send(Operation.delete(Paths.instance("web", id) + "/drain"));
    }

    public void remove(String id) {
        send(Operation.delete(Paths.instance("web", id)));
    }

    private void send(Operation operation) {
        result(client.execute(operation));
    }
}
