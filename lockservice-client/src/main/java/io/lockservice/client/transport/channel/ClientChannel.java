package io.lockservice.client.transport.channel;

import io.lockservice.client.credentials.TlsFailure;
import io.lockservice.client.transport.Address;
import io.lockservice.client.transport.Call;
import io.lockservice.client.transport.NotSentException;
import io.lockservice.client.transport.Push;
import io.lockservice.client.transport.Response;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * One channel and the calls on it. This class must be used only on the client's event loop.
 *
 * <p>Calls that are made before the replica's hello message wait for it briefly. After that, they go to another
 * replica, while the channel continues to open for later calls.
 *
 * <p>When the channel ends, all its calls end immediately. A call of which nothing was written fails with
 * {@link NotSentException}, or is sent over HTTP if the replica does not support channels.
 *
 * <p>A channel that does not react to a ping is <em>retired</em>. It accepts no new calls, and stays open only for the
 * calls whose responses may be delayed by a slow link.
 */
final class ClientChannel implements Wire.Listener {
    /** Maximum size of a message. A text message is measured in UTF-8. */
    static final int MAX_MESSAGE_BYTES = 32 * 1024;

    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final int PING_TIMEOUT_DIVISOR = 4;
    private static final int ROUND_TRIPS_TO_OPEN = 3;
    private static final int CREDIT_DIVISOR = 4;
    private static final int GOING_AWAY = 1001;

    private final Address address;
    private final ChannelLoop loop;
    private final ChannelSettings settings;
    private final Owner owner;
    private final Map<Long, ChannelCall> exchanges = new LinkedHashMap<>();
    private final IncomingReader reader = new IncomingReader();
    private final long startNanos;
    private final long openUntilNanos;
    private Runnable cancelOpenTimer;
    private Runnable cancelActivityTimer = () -> {};
    private @Nullable Runnable cancelPingTimer;
    private @Nullable Wire wire;
    private @Nullable OutboundQueue outbox;
    private long lastNumber;
    private long lastReceivedNanos;
    private long usedNanos;

    /**
     * How long opening the channel took. The value is lowered if a fast response shows that the process was slow rather
     * than the network.
     */
    private long openingMs;

    private int creditAtBytes;
    private int owedBytes;
    private boolean hasBinaryChunks;
    private boolean isRetired;
    private boolean isEnded;

    /** The object that opened the channel. */
    interface Owner {
        /** Reports that a channel has received the replica's hello message. */
        void opened(ClientChannel ready);

        /** Reports that a channel is about to deliver a successful response. Stale reads are not reported. */
        void served(ClientChannel serving);

        /** Reports that a channel leads to a cell other than the one that {@code rejected} names. */
        void rejectedCellId(Call rejected);

        /**
         * Reports that a channel has ended. If {@code atFault} is set, the owner must not open another channel to this
         * replica for a while.
         */
        void ended(ClientChannel channel, boolean atFault, String why);

        /** Reports that a channel appears to be dead, so that further calls need a new one. */
        void retired(ClientChannel silent);

        /** Reports that the replica is shutting down, and has asked the client to leave this channel. */
        void draining(ClientChannel old);

        /** Sends a call over HTTP instead. No part of the call has been sent on the channel. */
        void sendOverHttp(Call call, Promise<Response> promise);
    }

    ClientChannel(Address address, ChannelLoop loop, ChannelSettings settings, Owner owner) {
        this.address = address;
        this.loop = loop;
        this.settings = settings;
        this.owner = owner;
        this.lastReceivedNanos = loop.nanoTime();
        this.startNanos = lastReceivedNanos;
        this.usedNanos = lastReceivedNanos;
        this.openUntilNanos = lastReceivedNanos + TimeUnit.MILLISECONDS.toNanos(settings.longestOpeningMs());
        this.cancelOpenTimer = loop.later(settings.openTimeoutMs(), this::onOpenTimeout);
    }

    void send(Call call, RequestMessages messages, Promise<Response> promise) {
        // The lowest bit of the ID marks keep-alives, whose responses do not count towards the window. That information
        // is needed even after a timeout has removed the call.
        lastNumber++;
        long id = lastNumber * 2 + (messages.isKeepAlive() ? 1 : 0);
        ChannelCall exchange = new ChannelCall(id, call, messages, promise, loop.nanoTime());
        exchanges.put(id, exchange);
        exchange.timer(loop.later(call.timeoutMs(), () -> onTimeout(exchange)));
        if (outbox != null) {
            outbox.add(exchange);
        }
        Push push = call.push();
        if (push != null) {
            push.end().onFailure(why -> loop.execute(() -> onCancelled(id, why)));
        }
    }

    private void onCancelled(long id, Throwable why) {
        ChannelCall exchange = exchanges.get(id);
        if (exchange != null) {
            cancel(exchange);
            exchange.promise().fail(why);
        }
    }

    /**
     * Ends this channel unless a response may still arrive on it. The calls that wait for it to open are moved to
     * {@code other}.
     */
    void replaceWith(ClientChannel other) {
        if (outbox == null || exchanges.isEmpty()) {
            List<ChannelCall> waiting = List.copyOf(exchanges.values());
            exchanges.clear();
            end("was replaced", false);
            for (ChannelCall each : waiting) {
                each.stopTimer();
                other.send(each.withRemainingTimeout(loop.nanoTime()), each.messages(), each.promise());
            }
        }
    }

    /** Closes the channel. Calls in progress fail. */
    void close() {
        end("was closed by this client", false);
    }

    @Override
    public void opened(Wire opened) {
        if (isEnded) {
            opened.close(Wire.NORMAL, "");
        } else {
            wire = opened;
            openingMs = TimeUnit.NANOSECONDS.toMillis(loop.nanoTime() - startNanos);
            cancelOpenTimer.run();
            // If the connection opens but no hello message arrives, a proxy may be buffering the messages.
            String late = "sent no hello within " + settings.openTimeoutMs() + " ms";
            cancelOpenTimer = loop.later(settings.openTimeoutMs(), () -> end(late, true));
        }
    }

    /**
     * Lets the waiting calls try another replica, while this connection continues to open. On a busy machine, every
     * connection may take this long, so a client that always started over would never connect.
     */
    private void onOpenTimeout() {
        String late = "did not open a channel within " + settings.openTimeoutMs() + " ms";
        if (loop.nanoTime() - openUntilNanos >= 0) {
            end(late, false);
            return;
        }
        cancelOpenTimer = loop.later(settings.openTimeoutMs(), this::onOpenTimeout);
        failAll(false, new TimeoutException(address + " " + late));
    }

    @Override
    public void unreachable(Throwable cause) {
        end("cannot be reached: " + TlsFailure.message(cause), false);
    }

    @Override
    public void notOffered(String why) {
        end("offers no channel: " + why, true);
    }

    @Override
    public void closed(int status, @Nullable String reason) {
        boolean isProtocolError = status >= 1002 && status <= 1010 && status != 1005 && status != 1006;
        boolean beforeHello = wire != null && outbox == null && status != GOING_AWAY;
        wire = null;
        String how = status + (reason == null ? "" : ": " + reason);
        end("closed the channel (" + how + ")", isProtocolError || beforeHello);
    }

    @Override
    public void protocolViolation(String what) {
        end("sent " + what, true);
    }

    @Override
    public void frameReceived() {
        lastReceivedNanos = loop.nanoTime();
        if (cancelPingTimer != null) {
            cancelPingTimer.run();
            cancelPingTimer = null;
        }
    }

    @Override
    public void message(Buffer utf8) {
        if (isEnded) {
            return;
        }
        try {
            switch (reader.read(utf8)) {
                case Incoming.Reply reply -> reply(reply, utf8.length());
                case Incoming.Credit credit -> credit(credit);
                case Incoming.Hello hello -> hello(hello);
                case Incoming.Drain _ -> owner.draining(this);
                case Incoming.Problem problem -> end("has a problem: " + problem.detail(), true);
            }
        } catch (ProtocolException e) {
            protocolViolation(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public void binaryMessage(Buffer message) {
        if (isEnded) {
            return;
        }
        try {
            if (!hasBinaryChunks) {
                throw new ProtocolException("bytes where text was due");
            }
            reply(BinaryChunk.read(message), message.length());
        } catch (ProtocolException e) {
            protocolViolation(String.valueOf(e.getMessage()));
        }
    }

    private void hello(Incoming.Hello hello) throws ProtocolException {
        if (outbox != null || wire == null) {
            throw new ProtocolException("a second hello");
        }
        cancelOpenTimer.run();
        OutboundQueue opened = new OutboundQueue(wire, hello, settings.maxWaitingCalls());
        outbox = opened;
        hasBinaryChunks = hello.binaryChunks();
        // Leave room for a whole message in the window, or both sides could wait for each other.
        creditAtBytes = Math.min(hello.windowBytes() / CREDIT_DIVISOR, hello.windowBytes() - MAX_MESSAGE_BYTES);
        checkActivity();
        exchanges.values().forEach(exchange -> {
            exchange.queued(loop.nanoTime());
            if (exchange.messages().isKeepAlive()) {
                opened.add(exchange);
            }
        });
        exchanges.values().forEach(exchange -> {
            if (!exchange.messages().isKeepAlive()) {
                opened.add(exchange);
            }
        });
        owner.opened(this);
    }

    private void credit(Incoming.Credit credit) throws ProtocolException {
        if (outbox == null || credit.bytes() <= 0) {
            throw new ProtocolException("credit that is not positive");
        }
        outbox.credit(credit.bytes());
    }

    private void reply(Incoming.Reply reply, int bytes) throws ProtocolException {
        if (outbox == null || wire == null || reply.id() < 2 || reply.id() / 2 > lastNumber) {
            throw new ProtocolException("a response to request " + reply.id() + ", which does not exist");
        }
        ChannelCall exchange = exchanges.get(reply.id());
        returnCredit(reply.id() % 2 == 1 ? 0 : bytes, wire);
        Response response = exchange == null ? null : exchange.addPart(reply);
        if (exchange != null && response != null) {
            long tookMs = TimeUnit.NANOSECONDS.toMillis(lastReceivedNanos - exchange.queuedNanos());
            openingMs = Math.min(openingMs, ROUND_TRIPS_TO_OPEN * tookMs);
            if (exchange.messages().isComplete()) {
                remove(exchange);
            } else {
                // The request was rejected before it was completely sent. Cancel it, so that the replica does not wait
                // for the rest.
                cancel(exchange);
            }
            if (response.succeeded() && !Call.isStale(exchange.call().path())) {
                owner.served(this);
            } else if (response.rejectsCellId()) {
                owner.rejectedCellId(exchange.call());
            }
            exchange.promise().complete(response);
        } else if (exchange != null && exchange.isTooLong()) {
            cancel(exchange);
            exchange.promise().fail(new ChannelBrokenException(address + " sent a response that is too long"));
        }
    }

    /**
     * Returns flow-control credit for bytes that were read. They are processed in the same loop iteration, so they
     * never accumulate here.
     */
    private void returnCredit(int bytes, Wire to) {
        owedBytes += bytes;
        if (owedBytes > creditAtBytes) {
            to.text(notice("credit", owedBytes));
            owedBytes = 0;
        }
    }

    private static String notice(String field, long value) {
        return "{\"" + field + "\":" + value + "}";
    }

    private void onTimeout(ChannelCall exchange) {
        TimeoutException late = new TimeoutException(
                address + " did not respond within " + exchange.call().timeoutMs() + " ms");
        boolean written = exchange.messages().isBegun();
        cancel(exchange);
        if (lastReceivedNanos - exchange.queuedNanos() <= 0) {
            ping();
        }
        exchange.promise()
                .fail(written ? late : new NotSentException("no capacity on the channel to " + address, late));
    }

    private void cancel(ChannelCall exchange) {
        if (exchange.messages().isBegun() && wire != null) {
            wire.text(notice("cancel", exchange.id()));
        }
        remove(exchange);
    }

    private void remove(ChannelCall exchange) {
        usedNanos = loop.nanoTime();
        exchanges.remove(exchange.id());
        exchange.stopTimer();
        if (outbox != null) {
            outbox.finished(exchange);
        }
        if (isRetired && exchanges.isEmpty()) {
            end("was replaced", false);
        }
    }

    /** Periodically checks whether the channel is still in use, and whether the replica still responds. */
    private void checkActivity() {
        long nowNanos = loop.nanoTime();
        if (exchanges.isEmpty() && nowNanos - usedNanos >= IDLE_NANOS) {
            end("was not used for 30 s", false);
            return;
        }
        if (!exchanges.isEmpty() && isSilent()) {
            ping();
        }
        cancelActivityTimer = loop.later(settings.attemptTimeoutMs(), this::checkActivity);
    }

    private boolean isSilent() {
        return loop.nanoTime() - lastReceivedNanos >= TimeUnit.MILLISECONDS.toNanos(settings.attemptTimeoutMs());
    }

    /**
     * Sends a ping to a replica that has been silent for too long, and retires the channel if nothing arrives. The
     * timeout depends on how long opening the channel took, which shows the speed of the link.
     */
    private void ping() {
        if (wire != null && cancelPingTimer == null && !isRetired && !isEnded) {
            wire.ping();
            long withinMs = Math.max(Math.max(1, settings.attemptTimeoutMs() / PING_TIMEOUT_DIVISOR), 2 * openingMs);
            cancelPingTimer = loop.later(withinMs, () -> retire("gave no sign of life within " + withinMs + " ms"));
        }
    }

    /**
     * Fails all calls except the ordinary calls that are already being sent. On a slow link, the ping may be queued
     * behind their bodies.
     */
    void retire(String why) {
        List<ChannelCall> others = exchanges.values().stream()
                .filter(each ->
                        !each.expectsImmediateResponse() || !each.messages().isBegun())
                .toList();
        if (others.size() == exchanges.size()) {
            end(why, false);
            return;
        }
        isRetired = true;
        owner.retired(this);
        others.forEach(this::cancel);
        ChannelBrokenException broken = new ChannelBrokenException(address + " " + why);
        others.forEach(each -> failOver(each, false, broken));
    }

    private void end(String why, boolean atFault) {
        if (isEnded) {
            return;
        }
        isEnded = true;
        cancelOpenTimer.run();
        cancelActivityTimer.run();
        if (cancelPingTimer != null) {
            cancelPingTimer.run();
        }
        if (wire != null) {
            wire.close(atFault ? Wire.PROTOCOL_ERROR : Wire.NORMAL, "");
        }
        // Notify the owner before failing the calls, so that their retries do not use this channel again.
        owner.ended(this, atFault, why);
        failAll(atFault, new ChannelBrokenException(address + " " + why));
    }

    private void failAll(boolean useHttp, Exception cause) {
        List<ChannelCall> all = List.copyOf(exchanges.values());
        exchanges.clear();
        all.forEach(exchange -> failOver(exchange, useHttp, cause));
    }

    private void failOver(ChannelCall exchange, boolean useHttp, Exception cause) {
        exchange.stopTimer();
        if (exchange.messages().isBegun()) {
            exchange.promise().fail(cause);
        } else if (useHttp) {
            owner.sendOverHttp(exchange.withRemainingTimeout(loop.nanoTime()), exchange.promise());
        } else {
            exchange.promise().fail(new NotSentException(String.valueOf(cause.getMessage()), cause));
        }
    }
}
