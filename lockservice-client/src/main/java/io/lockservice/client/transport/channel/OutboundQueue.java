package io.lockservice.client.transport.channel;

import io.vertx.core.buffer.Buffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.SequencedSet;

/**
 * Schedules the outgoing messages of one channel. Keep-alives are sent immediately. Other requests are sent in order,
 * within the replica's window and its maximum number of requests. Requests with long bodies are interleaved message by
 * message, so that they do not delay the others. An eighth of the request limit is reserved for calls that do not wait
 * at the cell. This class must be used only on the client's event loop.
 */
final class OutboundQueue {
    private static final int CALL_RESERVE_DIVISOR = 8;

    private final Wire wire;
    private final int windowBytes;
    private final int maxRequests;
    private final int maxWaits;
    private final RequestWriter writer;

    /** The requests that count as in progress and have messages left, in the order of their turns. */
    private final Deque<ChannelCall> sending = new ArrayDeque<>();

    // The requests that wait for a place among those in progress, with the oldest first. Their number has no limit,
    // and any of them can be cancelled, so removing one must not need a search.
    private final SequencedSet<ChannelCall> heldCalls = new LinkedHashSet<>();
    private final SequencedSet<ChannelCall> heldWaits = new LinkedHashSet<>();
    private long inFlightBytes;
    private int requests;
    private int waits;

    OutboundQueue(Wire wire, Incoming.Hello hello, int maxWaitingCalls) {
        this.wire = wire;
        this.writer = new RequestWriter(hello);
        this.windowBytes = hello.windowBytes();
        this.maxRequests = hello.maxRequests();
        int waitLimit = maxRequests - Math.max(1, maxRequests / CALL_RESERVE_DIVISOR);
        this.maxWaits = Math.max(1, Math.min(maxWaitingCalls, waitLimit));
    }

    /** Sends the request now, or as soon as flow control allows. */
    void add(ChannelCall exchange) {
        if (exchange.messages().isKeepAlive()) {
            wire.text(Objects.requireNonNull(exchange.messages().next(exchange.id(), Long.MAX_VALUE, writer)));
        } else {
            held(exchange).add(exchange);
            send();
        }
    }

    private SequencedSet<ChannelCall> held(ChannelCall exchange) {
        return exchange.waits() ? heldWaits : heldCalls;
    }

    /**
     * Removes a request that has completed or was cancelled. Its remaining messages are not sent, and another request
     * may take its place.
     */
    void finished(ChannelCall exchange) {
        RequestMessages messages = exchange.messages();
        if (messages.isKeepAlive() || (!messages.isBegun() && held(exchange).remove(exchange))) {
            return;
        }
        if (!messages.isComplete()) {
            sending.remove(exchange);
        }
        requests--;
        waits -= exchange.waits() ? 1 : 0;
        send();
    }

    /** Records that the replica has read this many more bytes. */
    void credit(long bytes) {
        inFlightBytes = Math.max(0, inFlightBytes - bytes);
        send();
    }

    private void send() {
        admit();
        while (!sending.isEmpty()) {
            ChannelCall exchange = sending.getFirst();
            RequestMessages messages = exchange.messages();
            if (messages.isBegun() && writer.hasBinaryChunks()) {
                Buffer chunk = messages.nextBinary(exchange.id(), windowBytes - inFlightBytes);
                if (chunk == null) {
                    return;
                }
                endTurn(chunk.length());
                wire.binary(chunk);
            } else {
                String text = messages.next(exchange.id(), windowBytes - inFlightBytes, writer);
                if (text == null) {
                    return;
                }
                endTurn(writer.messageBytes());
                wire.text(text);
            }
        }
    }

    /** Records that the first request is sending a message of this length, and lets the next request send one. */
    private void endTurn(int bytes) {
        inFlightBytes += bytes;
        ChannelCall exchange = sending.removeFirst();
        if (!exchange.messages().isComplete()) {
            sending.add(exchange);
        }
    }

    private void admit() {
        while (requests < maxRequests) {
            ChannelCall call = heldCalls.isEmpty() ? null : heldCalls.getFirst();
            ChannelCall wait = waits >= maxWaits || heldWaits.isEmpty() ? null : heldWaits.getFirst();
            ChannelCall next = wait == null || (call != null && call.id() < wait.id()) ? call : wait;
            if (next == null) {
                return;
            }
            held(next).remove(next);
            sending.add(next);
            requests++;
            waits += next.waits() ? 1 : 0;
        }
    }
}
