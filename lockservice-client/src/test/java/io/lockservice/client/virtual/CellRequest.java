package io.lockservice.client.virtual;

import io.lockservice.api.Problem;
import io.lockservice.client.transport.Call;
import io.lockservice.client.transport.Response;
import io.lockservice.server.admission.Caller;
import io.lockservice.server.http.transport.OwnConnection;
import io.lockservice.server.http.transport.RequestTransport;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import java.io.IOException;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One copy of a client's call, as the server's resources see it. */
public final class CellRequest implements RequestTransport {
    private final Call call;
    private final Caller caller;
    private final Context loop;
    private final MultiMap headers = MultiMap.caseInsensitiveMultiMap();
    private final MultiMap replyHeaders = MultiMap.caseInsensitiveMultiMap();
    private final byte[] body;
    private final Promise<Response> reply = Promise.promise();
    private Runnable gone = () -> {};
    private @Nullable Consumer<Response> interim;

    CellRequest(Call call, Caller caller, Context loop) {
        this.caller = caller;
        this.call = call;
        this.loop = loop;
        this.body = call.body() == null ? new byte[0] : call.body().getBytes();
        headers.addAll(call.headers());
    }

    /** Fails if the connection ends first. */
    public Future<Response> answer() {
        return reply.future();
    }

    /** The request has come over a channel, which has interim replies. */
    public void onInterim(Consumer<Response> action) {
        interim = action;
    }

    /** The connection has ended. */
    public void leave() {
        if (reply.tryFail(new IOException("the connection was closed"))) {
            gone.run();
        }
    }

    @Override
    public HttpMethod method() {
        return call.method();
    }

    @Override
    public String target() {
        return call.path();
    }

    @Override
    public MultiMap headers() {
        return headers;
    }

    @Override
    public Caller caller() {
        return caller;
    }

    @Override
    public long bodyBytes() {
        return body.length;
    }

    @Override
    public void readBody(int limitBytes, Consumer<byte[]> whole, Consumer<Problem> refused) {
        whole.accept(body);
    }

    @Override
    public void discardBody() {}

    @Override
    public void header(CharSequence name, String value) {
        replyHeaders.add(name, value);
    }

    @Override
    public void state(long revision, long epoch, int replica) {
        header(REVISION, Long.toString(revision));
        header(EPOCH, Long.toString(epoch));
        header(REPLICA, Integer.toString(replica));
    }

    @Override
    public void reply(int status, @Nullable Body content) {
        if (content != null) {
            header("Content-Type", content.type());
        }
        reply.tryComplete(new Response(status, replyHeaders, content == null ? Buffer.buffer() : content.bytes()));
    }

    @Override
    public boolean hasRoomForInterim(int bytes) {
        return interim != null && !isOver();
    }

    @Override
    public void interim(Body content) {
        MultiMap sent = MultiMap.caseInsensitiveMultiMap().addAll(replyHeaders);
        replyHeaders.clear();
        Objects.requireNonNull(interim).accept(new Response(102, sent, content.bytes(), true));
    }

    @Override
    public boolean isOver() {
        return reply.future().isComplete();
    }

    @Override
    public void whenGone(Runnable action) {
        gone = action;
    }

    @Override
    public Context loop() {
        return loop;
    }

    @Override
    public @Nullable OwnConnection own() {
        return null;
    }
}
