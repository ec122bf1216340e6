package io.lockservice.client.transport.channel;

import io.lockservice.client.ClientFixture;
import io.lockservice.client.transport.Address;
import io.lockservice.client.transport.Call;
import io.lockservice.client.transport.Lane;
import io.lockservice.client.transport.Response;
import io.lockservice.client.virtual.ScriptedNetwork;
import io.lockservice.client.virtual.VirtualTime;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import java.net.ConnectException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** One address in front of the replicas of a {@link ScriptedNetwork}. Each channel stays with the replica whose turn it was. */
final class VirtualProxy implements Dialer {
    /** A replica to which no connection opens. */
    static final String UNREACHABLE = "http://gone:1";

    /** A replica that refuses connections. */
    static final String REFUSING = "http://stopped:1";

    /** The replicas of the next channels. The last one gets all further channels. If there is none, each address is a replica. */
    final Deque<String> turns = new ArrayDeque<>();

    int dialled;
    int open;
    long openingMs = 1;
    private final VirtualTime.Machine machine;
    private final ScriptedNetwork network;
    private final List<Line> lines = new ArrayList<>();

    VirtualProxy(ClientFixture fixture) {
        this.machine = fixture.time.machine();
        this.network = fixture.network;
    }

    @Override
    public void dial(Address address, @Nullable String authorization, Wire.Listener listener) {
        dialled++;
        String replica =
                turns.size() > 1 ? turns.remove() : Objects.requireNonNullElse(turns.peek(), address.toString());
        if (replica.equals(REFUSING)) {
            machine.after(1, () -> listener.unreachable(new ConnectException("refused")));
        } else if (!replica.equals(UNREACHABLE)) {
            machine.after(openingMs, new Line(Address.parse(replica), listener)::begin);
        }
    }

    @Override
    public Future<Void> close() {
        return Future.succeededFuture();
    }

    /** The replicas of all channels ask their client to leave. */
    void drain() {
        lines.forEach(each -> machine.execute(() -> each.say(JsonObject.of("drain", true))));
    }

    /** All channels break. */
    void disconnect() {
        lines.forEach(each -> each.listener.closed(1006, null));
    }

    private final class Line implements Wire {
        private final Address replica;
        private final Listener listener;

        Line(Address replica, Listener listener) {
            this.replica = replica;
            this.listener = listener;
        }

        void begin() {
            open++;
            lines.add(this);
            listener.opened(this);
            say(JsonObject.of("hello", JsonObject.of("windowBytes", 1 << 24, "maxRequests", 4_096)));
        }

        @Override
        public void text(String message) {
            JsonObject request = new JsonObject(message);
            if (!request.containsKey("method")) {
                return;
            }
            Map<String, String> headers = new HashMap<>(Map.of("Content-Type", "application/json"));
            request.getJsonObject("headers", new JsonObject())
                    .forEach(each -> headers.put(each.getKey(), each.getValue().toString()));
            Buffer body =
                    request.containsKey("body") ? request.getJsonObject("body").toBuffer() : null;
            HttpMethod method = HttpMethod.valueOf(request.getString("method"));
            network.send(new Call(replica, Lane.CALL, method, request.getString("path"), headers, body, 60_000))
                    .onSuccess(response -> reply(request.getLong("id"), response));
        }

        @Override
        public void binary(Buffer message) {
            throw new AssertionError("the hello did not allow binary messages");
        }

        private void reply(long id, Response response) {
            JsonObject headers = new JsonObject();
            response.headers().forEach(each -> headers.put(each.getKey(), each.getValue()));
            say(JsonObject.of(
                    "id",
                    id,
                    "status",
                    response.status(),
                    "headers",
                    headers,
                    "body",
                    new JsonObject(response.body())));
        }

        private void say(JsonObject message) {
            listener.frameReceived();
            listener.message(message.toBuffer());
        }

        /** Even a replica that hangs answers, as a proxy may do for it. So no ping helps the client. */
        @Override
        public void ping() {
            machine.after(1, listener::frameReceived);
        }

        @Override
        public void close(int status, String reason) {
            open--;
        }
    }
}
