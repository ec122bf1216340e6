package io.lockservice.client.soak;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A program that uses plain HTTP. It repeats no step. After an error of its keep-alives or its stream, it
 * reports that and goes on at the next replica. Confined to the loop of the fleet.
 */
final class HttpProgram implements Program {
    private static final long KEEP_ALIVE_MS = PATIENCE.toMillis() / 3;
    private static final long PAUSE_MS = 100;

    private final String id;
    private final Vertx vertx;
    private final Consumer<String> errors;
    private final Map<String, InstanceStream.Event> events;
    private final Line calls;
    private final Line keepAlives;
    private final Line stream;
    private final Set<String> instances = ConcurrentHashMap.newKeySet();
    private final Promise<Void> listed = Promise.promise();
    private String session = "";
    private String sequencer = "";
    private boolean isStopped;

    HttpProgram(
            String id,
            Vertx vertx,
            Supplier<Line> lines,
            Map<String, InstanceStream.Event> events,
            Consumer<String> errors) {
        this.id = id;
        this.vertx = vertx;
        this.errors = errors;
        this.events = events;
        calls = lines.get();
        keepAlives = lines.get();
        stream = lines.get();
    }

    @Override
    public String id() {
        return id;
    }

    @Override
    public Future<?> connect() {
        return session.isEmpty()
                ? Future.all(calls.connect(), keepAlives.connect(), stream.connect())
                : calls.connect();
    }

    @Override
    public Future<?> start() {
        return send(HttpMethod.POST, "/v1/sessions", JsonObject.of("client", id, "leaseMs", PATIENCE.toMillis()))
                .compose(opened -> {
                    session = opened.getString("session");
                    vertx.setTimer(KEEP_ALIVE_MS, timer -> keepAlive());
                    return send(HttpMethod.PUT, "/v1/locks/ls/local/app/own/" + id, JsonObject.of());
                })
                .map(grant -> sequencer = grant.getString("sequencer"));
    }

    private void keepAlive() {
        if (!isStopped) {
            keepAlives
                    .ask(request(HttpMethod.POST, "/v1/sessions/" + session + "/keepalive"), "")
                    .onComplete(
                            renewed -> vertx.setTimer(KEEP_ALIVE_MS, timer -> keepAlive()),
                            failure -> moveOn(keepAlives, "a keep-alive: " + failure, this::keepAlive));
        }
    }

    private void moveOn(Line line, String error, Runnable again) {
        if (!isStopped) {
            errors.accept(error);
            line.moveOn();
            vertx.setTimer(error.contains("session-expired") ? KEEP_ALIVE_MS : PAUSE_MS, timer -> again.run());
        }
    }

    @Override
    public Future<?> register() {
        return send(
                HttpMethod.PUT,
                "/v1/services/" + SERVICE + "/" + id,
                JsonObject.of("address", "127.0.0.1", "port", 8080));
    }

    @Override
    public Future<?> follow() {
        RequestOptions request = request(HttpMethod.GET, "/v1/services/" + SERVICE + "?changes=true");
        stream.begin(request.putHeader("Accept", "text/event-stream"), "")
                .compose(reply -> reply.handler(new InstanceStream(events, this::hear))
                        .exceptionHandler(reported -> {})
                        .end())
                .onComplete(ended -> moveOn(stream, "a stream has ended: " + ended.cause(), this::follow));
        return listed.future();
    }

    private void hear(InstanceStream.Event event) {
        if (event.isWhole()) {
            instances.clear();
        }
        event.removed().forEach(instances::remove);
        instances.addAll(event.added());
        listed.tryComplete();
    }

    @Override
    public Set<String> instances() {
        return instances;
    }

    @Override
    public Future<?> reread(long revision, String expected) {
        return get("/v1/events?waitMs=40000&name=" + SETTING + "&since=" + revision)
                .compose(changed -> get("/v1/files" + SETTING))
                .expecting(
                        content -> content.toString(StandardCharsets.ISO_8859_1).equals(expected));
    }

    /** Only the names of the children have a tilde. Parsing all lists would take longer than serving them. */
    @Override
    public Future<Integer> list() {
        return get("/v1/nodes" + DIRECTORY + "?children=true")
                .map(page -> page.toString(StandardCharsets.ISO_8859_1).split("~", -1).length - 1);
    }

    @Override
    public Future<Integer> replica() {
        return get(OWN_STATUS).map(status -> status.toJsonObject().getInteger("replica"));
    }

    @Override
    public Future<Long> lock(String name) {
        return send(HttpMethod.PUT, "/v1/locks" + name, JsonObject.of("waitMs", 40_000))
                .compose(grant -> calls.ask(inSession(HttpMethod.DELETE, "/v1/locks" + name), "")
                        .map(grant.getLong("token")));
    }

    @Override
    public Future<?> stop() {
        isStopped = true;
        stream.close();
        keepAlives.close();
        return send(HttpMethod.POST, "/v1/sequencers/check", JsonObject.of("sequencer", sequencer))
                .compose(checked -> checked.getBoolean("valid")
                        ? calls.ask(request(HttpMethod.DELETE, "/v1/sessions/" + session), "")
                        : Future.failedFuture("its own lock is lost"))
                .andThen(ended -> calls.close());
    }

    private Future<Buffer> get(String target) {
        return calls.ask(request(HttpMethod.GET, target), "");
    }

    private Future<JsonObject> send(HttpMethod method, String target, JsonObject body) {
        return calls.ask(inSession(method, target).putHeader("Content-Type", "application/json"), body.encode())
                .map(Buffer::toJsonObject);
    }

    private RequestOptions inSession(HttpMethod method, String target) {
        return session.isEmpty()
                ? request(method, target)
                : request(method, target).putHeader("Lockservice-Session", session);
    }

    private static RequestOptions request(HttpMethod method, String target) {
        return new RequestOptions()
                .setMethod(method)
                .setURI(target)
                .putHeader("Lockservice-Timeout-Ms", Long.toString(PATIENCE.toMillis()));
    }
}
