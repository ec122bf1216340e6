package io.lockservice.client.transport.channel;

import io.lockservice.client.transport.Call;
import io.lockservice.client.transport.Lane;
import io.lockservice.client.transport.Push;
import io.lockservice.client.transport.Response;
import io.vertx.core.MultiMap;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A call in progress: what is still to be sent, and what has arrived of the reply. Confined to the loop. */
final class ChannelCall {
    private static final int MAX_REPLY_BYTES = 16 * 1024 * 1024;
    private static final int INTERIM = 102;
    private static final int FIRST_REFUSAL = 400;

    private final Call call;
    private final RequestMessages messages;
    private final Promise<Response> promise;
    private final long startNanos;
    private long queuedNanos;
    private Runnable forgetTimer = () -> {};
    private Incoming.@Nullable Reply first;
    private Buffer body = Buffer.buffer(0);

    ChannelCall(Call call, RequestMessages messages, Promise<Response> promise, long startNanos) {
        this.call = call;
        this.messages = messages;
        this.promise = promise;
        this.startNanos = startNanos;
        this.queuedNanos = startNanos;
    }

    Call call() {
        return call;
    }

    RequestMessages messages() {
        return messages;
    }

    /** Completes with the reply or the failure. */
    Promise<Response> promise() {
        return promise;
    }

    /** The channel is open. From now on the call waits only for flow control or for its reply. */
    void queued(long nowNanos) {
        queuedNanos = nowNanos;
    }

    long queuedNanos() {
        return queuedNanos;
    }

    /** The same call with the rest of its timeout. */
    Call rest(long nowNanos) {
        long goneMs = TimeUnit.NANOSECONDS.toMillis(nowNanos - startNanos);
        return new Call(
                call.address(),
                call.lane(),
                call.method(),
                call.path(),
                call.headers(),
                call.body(),
                Math.max(1, call.timeoutMs() - goneMs),
                call.push());
    }

    /** Whether the replica usually answers at once. */
    boolean isPrompt() {
        return call.lane() == Lane.CALL;
    }

    boolean waits() {
        return call.lane() == Lane.WAIT;
    }

    void timer(Runnable forget) {
        forgetTimer = forget;
    }

    void stopTimer() {
        forgetTimer.run();
    }

    /** Adds a part of the reply. Returns the whole reply after its last part, else null. Passes an interim reply on. */
    @Nullable
    Response take(Incoming.Reply chunk) throws ProtocolException {
        boolean asAgreed = (first == null) == (chunk.status() > 0) && messages.isBegun();
        if (!asAgreed) {
            throw new ProtocolException("parts of the response in the wrong order, to request " + chunk.id());
        }
        Push push = call.push();
        if (push != null && chunk.status() == INTERIM && chunk.body() != null) {
            push.replies().accept(new Response(INTERIM, headers(chunk), chunk.body(), true));
            return null;
        }
        if (push != null && chunk.more()) {
            push.progress().run();
        }
        Incoming.Reply head = first == null ? chunk : first;
        first = head;
        if (chunk.body() != null) {
            body = body.length() == 0 ? chunk.body() : body.appendBuffer(chunk.body());
        }
        return chunk.more() ? null : new Response(head.status(), headers(head), body, true);
    }

    /** Whether the reply is longer than any reply of a cell. */
    boolean isTooLong() {
        return body.length() > MAX_REPLY_BYTES;
    }

    /** Adds the content type of a JSON body, which the replica sends only by HTTP. */
    private static MultiMap headers(Incoming.Reply head) {
        MultiMap headers = MultiMap.caseInsensitiveMultiMap();
        headers.addAll(head.headers());
        if (head.isJson() && !headers.contains("Content-Type")) {
            boolean isProblem = head.status() >= FIRST_REFUSAL;
            headers.add("Content-Type", isProblem ? "application/problem+json" : "application/json");
        }
        return headers;
    }
}
