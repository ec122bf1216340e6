package io.lockservice.client.virtual;

import io.lockservice.api.ClientCall;
import io.lockservice.api.HandleId;
import io.lockservice.api.HandleMode;
import io.lockservice.api.Request;
import io.lockservice.api.event.Event;
import io.lockservice.client.transport.Address;
import io.lockservice.client.transport.Call;
import io.lockservice.client.transport.Lane;
import io.lockservice.client.transport.NotSentException;
import io.lockservice.client.transport.Push;
import io.lockservice.client.transport.Response;
import io.lockservice.client.transport.Transport;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import java.net.ConnectException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Carries the calls of all clients to one {@link Cell}, whatever their address. A test decides what happens to them in flight. */
public final class ScriptedNetwork implements Transport {
    private final VirtualTime.Machine time;
    private final Cell cell;
    private final List<Call> calls = new ArrayList<>();
    private final Map<Address, ReplicaMode> replicas = new HashMap<>();
    private final Map<Lane, ReplicaMode> lanes = new EnumMap<>(Lane.class);
    private final Map<String, BiConsumer<Call, JsonObject>> requestEdits = new HashMap<>();
    private final Map<String, BiConsumer<Call, JsonObject>> replyEdits = new HashMap<>();
    private final Map<String, JsonObject> forgedEvents = new HashMap<>();
    private ReplicaMode others = ReplicaMode.UP;
    private Function<Call, @Nullable Response> proxy = call -> null;
    private long proxyTimeoutMs = Long.MAX_VALUE;
    private long latencyMs = 1;
    private boolean isChannel;

    public ScriptedNetwork(VirtualTime time, Cell cell) {
        this.time = time.machine();
        this.cell = cell;
    }

    /** Sets the mode of every address. At first it is {@link ReplicaMode#UP}. */
    public void all(ReplicaMode mode) {
        replicas.clear();
        others = mode;
    }

    public void replica(String url, ReplicaMode mode) {
        replicas.put(Address.parse(url), mode);
    }

    /** Sets the mode for the calls on one lane. It takes precedence over the mode of their address. */
    public void lane(Lane lane, ReplicaMode mode) {
        lanes.put(lane, mode);
    }

    /** Restarts the replica, which begins a new epoch, and lets the cell report this address for its leader. */
    public void leader(String url) {
        Address leader = Address.parse(url);
        editReplies(
                "/v1/sessions",
                reply -> reply.getJsonObject("leader", new JsonObject()).put("url", url));
        editReplies(
                "/v1/cell",
                reply -> reply.getJsonArray("replicas")
                        .getJsonObject(0)
                        .put("host", leader.host())
                        .put("http", leader.port()));
        cell.restart();
    }

    /** From now on replies come over a channel, and not by HTTP. */
    public void useChannel() {
        isChannel = true;
    }

    /** Sets how long a request takes to reach the cell. A reply takes no time. */
    public void latencyMs(long value) {
        latencyMs = value;
    }

    /** Everything sent so far, also what got no reply, but for the request that always waits for the members. */
    public List<Call> calls() {
        return calls;
    }

    /** The calls with this method to paths with this prefix. */
    public List<Call> calls(HttpMethod method, String path) {
        return calls.stream().filter(call -> is(call, method, path)).toList();
    }

    /** Puts a proxy in front of the cell. If the proxy returns a reply, the cell does not see the call. */
    public void proxy(Function<Call, @Nullable Response> value) {
        proxy = value;
    }

    /** Sets how long the proxy waits for the cell's reply before it answers with 504. */
    public void proxyGivesUpAfterMs(long value) {
        proxyTimeoutMs = value;
    }

    /** Lets the proxy answer the next {@code count} calls with this method and path prefix, with this status. */
    public void proxyRefuses(int count, int status, HttpMethod method, String path) {
        AtomicInteger left = new AtomicInteger(count);
        proxy(call -> is(call, method, path) && left.getAndDecrement() > 0 ? page(status) : null);
    }

    /** Changes the JSON of each request whose path contains {@code part}, before the cell reads it. */
    public void editRequests(String part, Consumer<JsonObject> edit) {
        requestEdits.put(part, (call, json) -> edit.accept(json));
    }

    /** Changes the JSON of each successful reply to a request whose path contains {@code part}. */
    public void editReplies(String part, Consumer<JsonObject> edit) {
        editRepliesTo(part, (call, json) -> edit.accept(json));
    }

    /** The same for a change that depends on the request. */
    public void editRepliesTo(String part, BiConsumer<Call, JsonObject> edit) {
        replyEdits.put(part, edit);
    }

    /** Sends a session an event that the cell has no reason for. It is later than the creation of any node. */
    public void forgeEvent(String session, String type, String name) {
        forgeEvent(session, type, name, Integer.MAX_VALUE);
    }

    /** The event replaces a real one about a file of its own, so the cell numbers it and accepts its acknowledgement. */
    public void forgeEvent(String session, String type, String name, long revision) {
        String id = "forged" + forgedEvents.size();
        String file = Cell.ROOT + "/" + id;
        forgedEvents.put(file, JsonObject.of("type", type, "name", name, "revision", revision));
        editReplies("/keepalive", this::replaceEvents);
        cell.write(file, "");
        cell.operate(ClientCall.of(
                new Request.OpenHandle(
                        new HandleId(session, id),
                        Cell.name(file),
                        List.of(HandleMode.READ),
                        List.of(Event.Type.CONTENT_CHANGED),
                        null,
                        0),
                session));
        cell.write(file, "");
    }

    private void replaceEvents(JsonObject reply) {
        for (Object each : reply.getJsonArray("events")) {
            JsonObject event = (JsonObject) each;
            event.mergeIn(forgedEvents.getOrDefault(event.getString("name"), new JsonObject()));
        }
    }

    /** A refusal in the cell's name. */
    public static Response refusal(int status, String code) {
        JsonObject problem = JsonObject.of("status", status, "code", code, "detail", "the test says so");
        return new Response(
                status, MultiMap.caseInsensitiveMultiMap().set("Lockservice-Replica", "1"), problem.toBuffer());
    }

    /** A reply of a proxy or another web server. */
    public static Response page(int status) {
        MultiMap headers = MultiMap.caseInsensitiveMultiMap().set("Content-Type", "text/html");
        return new Response(status, headers, Buffer.buffer("<html>Please log in</html>"));
    }

    @Override
    public Future<Response> send(Call call) {
        Response ofProxy = proxy.apply(call);
        if (call.lane() != Lane.MEMBERS) {
            calls.add(call);
        }
        Promise<Response> result = Promise.promise();
        ReplicaMode mode = mode(call);
        Response early = ofProxy == null ? mode.refusal() : ofProxy;
        if (early != null) {
            time.after(latencyMs, () -> result.tryComplete(early));
        } else if (mode == ReplicaMode.REFUSING) {
            time.after(0, () -> result.tryFail(new NotSentException("refused", new ConnectException("refused"))));
        } else if (mode != ReplicaMode.SILENT) {
            time.after(latencyMs, () -> arrive(call, mode == ReplicaMode.DEAF ? Promise.promise() : result));
        }
        if (proxyTimeoutMs != Long.MAX_VALUE) {
            time.after(proxyTimeoutMs, () -> result.tryComplete(page(504)));
        }
        return result.future();
    }

    @Override
    public Future<Void> close() {
        return Future.succeededFuture();
    }

    private ReplicaMode mode(Call call) {
        return lanes.getOrDefault(call.lane(), replicas.getOrDefault(call.address(), others));
    }

    /** A reply that took time meets the mode that its replica has by then. */
    private void arrive(Call call, Promise<Response> result) {
        CellRequest request = Objects.requireNonNull(cell.handle(ClientCall.ANONYMOUS, edited(call)), "the cell runs");
        Push push = call.push();
        if (push != null && isChannel) {
            request.onInterim(reply -> {
                if (mode(call) == ReplicaMode.UP) {
                    push.replies().accept(reply);
                } else {
                    // A channel loses no message and then goes on.
                    request.leave();
                }
            });
        }
        request.answer().onComplete((response, failure) -> {
            ReplicaMode mode = mode(call);
            if (response == null || mode == ReplicaMode.REFUSING) {
                result.tryFail(new ConnectException("reset"));
            } else if (mode != ReplicaMode.SILENT && mode != ReplicaMode.DEAF) {
                result.tryComplete(
                        new Response(response.status(), response.headers(), edited(call, response), isChannel));
            }
        });
    }

    private Call edited(Call call) {
        Buffer body = call.body() == null ? null : edited(call, call.body(), requestEdits);
        return new Call(
                call.address(), call.lane(), call.method(), call.path(), call.headers(), body, call.timeoutMs());
    }

    private Buffer edited(Call call, Response response) {
        return response.succeeded() && response.body().length() > 0
                ? edited(call, response.body(), replyEdits)
                : response.body();
    }

    private static Buffer edited(Call call, Buffer body, Map<String, BiConsumer<Call, JsonObject>> edits) {
        Buffer result = body;
        for (Map.Entry<String, BiConsumer<Call, JsonObject>> edit : edits.entrySet()) {
            if (call.path().contains(edit.getKey())) {
                JsonObject json = new JsonObject(result);
                edit.getValue().accept(call, json);
                result = json.toBuffer();
            }
        }
        return result;
    }

    private static boolean is(Call call, HttpMethod method, String path) {
        return call.method().equals(method) && call.path().startsWith(path);
    }
}
