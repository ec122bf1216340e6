package io.lockservice.client.transport.channel;

import io.lockservice.client.transport.Call;
import io.lockservice.client.transport.Lane;
import io.lockservice.client.transport.Push;
import io.lockservice.client.transport.Response;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A call in progress on a channel. It holds the messages that remain to be sent, and the parts of the response that
 * have arrived. This class must be used only on the client's event loop.
 */
final class ChannelCall {
    private static final int MAX_REPLY_BYTES = 16 * 1024 * 1024;
    private static final int INTERIM = 102;

    private final long id;
    private final Call call;
    private final RequestMessages messages;
    private final Promise<Response> promise;
    private final long startNanos;
    private long queuedNanos;
    private Runnable cancelTimer = () -> {};
    private Incoming.@Nullable Reply first;
    private @Nullable Buffer body;

    ChannelCall(long id, Call call, RequestMessages messages, Promise<Response> promise, long startNanos) {
        this.id = id;
        this.call = call;
        this.messages = messages;
        this.promise = promise;
        this.startNanos = startNanos;
        this.queuedNanos = startNanos;
    }

    long id() {
        return id;
    }

    Call call() {
        return call;
    }

    RequestMessages messages() {
        return messages;
    }

    /** Returns the promise that completes with the response or the failure. */
    Promise<Response> promise() {
        return promise;
    }

    /** Records that the channel is open. From now on, the call waits only for flow control or for its response. */
    void queued(long nowNanos) {
        queuedNanos = nowNanos;
    }

    long queuedNanos() {
        return queuedNanos;
    }

    /** Returns a copy of the call with its remaining timeout. */
    Call withRemainingTimeout(long nowNanos) {
        long elapsedMs = TimeUnit.NANOSECONDS.toMillis(nowNanos - startNanos);
        return call.with(Math.max(1, call.timeoutMs() - elapsedMs), call.push());
    }

    /** Returns whether the replica normally responds to this call immediately. */
    boolean expectsImmediateResponse() {
        return call.lane() == Lane.CALL;
    }

    boolean waits() {
        return call.lane() == Lane.WAIT;
    }

    void timer(Runnable cancel) {
        cancelTimer = cancel;
    }

    void stopTimer() {
        cancelTimer.run();
    }

    /**
     * Adds a part of the response. Returns the whole response after its last part, and null otherwise. An interim
     * response is passed to the caller directly.
     */
    @Nullable
    Response addPart(Incoming.Reply chunk) throws ProtocolException {
        boolean isInOrder = (first == null) == (chunk.status() > 0) && messages.isBegun();
        if (!isInOrder) {
            throw new ProtocolException("parts of the response in the wrong order, to request " + chunk.id());
        }
        Push push = call.push();
        if (push != null && chunk.status() == INTERIM && chunk.body() != null) {
            push.replies().accept(Response.onChannel(INTERIM, chunk.headers(), chunk.body(), chunk.json()));
            return null;
        }
        if (push != null && chunk.more()) {
            push.progress().run();
        }
        Incoming.Reply head = first == null ? chunk : first;
        first = head;
        if (body == null) {
            body = Objects.requireNonNullElseGet(chunk.body(), () -> Buffer.buffer(0));
        } else if (chunk.body() != null) {
            body.appendBuffer(chunk.body());
        }
        return chunk.more() ? null : Response.onChannel(head.status(), head.headers(), body, head.json());
    }

    /** Returns whether the response is longer than any response that a cell sends. */
    boolean isTooLong() {
        return body != null && body.length() > MAX_REPLY_BYTES;
    }
}
