package io.lockservice.client.transport.channel;

import io.lockservice.client.credentials.TlsFailure;
import io.lockservice.client.transport.Address;
import io.lockservice.client.transport.Call;
import io.lockservice.client.transport.NotSentException;
import io.lockservice.client.transport.Push;
import io.lockservice.client.transport.Response;
import io.vertx.core.Promise;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A channel and the calls on it. Calls made before the replica's hello message wait for it, but not for long: then they go to
 * another replica, and the opening continues for later calls. When the channel ends, all its calls end at once. If nothing of a
 * call was written, it fails with {@link NotSentException}, or is sent by HTTP if the replica does not support the channel.
 * A channel without a sign of life takes no new calls, and stays open only for those whose replies may be on a slow way. Confined to the
 * loop.
 */
final class ClientChannel implements Wire.Listener {
    /** Maximum size of a message in UTF-8. */
    static final int MAX_MESSAGE_BYTES = 32 * 1024;

    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final int LIFE_SIGN_SHARE = 4;
    private static final int ROUND_TRIPS_TO_OPEN = 3;
    private static final int CREDIT_SHARE = 4;
    private static final int GOING_AWAY = 1001;

    private final Address address;
    private final ChannelLoop loop;
    private final ChannelSettings settings;
    private final Owner owner;
    private final Map<Long, ChannelCall> exchanges = new LinkedHashMap<>();
    private final long startNanos;
    private final long openUntilNanos;
    private Runnable forgetOpening;
    private Runnable forgetLook = () -> {};
    private @Nullable Runnable forgetLifeSign;
    private @Nullable Wire wire;
    private @Nullable OutboundQueue outbox;
    private long lastNumber;
    private long heardNanos;
    private long usedNanos;

    /** How long the opening took, or less if a reply has shown that the process was slow and not the line. */
    private long openingMs;

    private int creditAtBytes;
    private int owedBytes;
    private boolean isRetired;
    private boolean over;

    /** The object that opened the channel. */
    interface Owner {
        /** A channel has got the replica's hello message. */
        void opened(ClientChannel ready);

        /** A channel has got a successful reply, and is about to pass it on. A stale read does not count. */
        void served(ClientChannel serving);

        /** A channel has ended. If {@code atFault} is set, do not open another one to this replica for a while. */
        void over(ClientChannel ended, boolean atFault, String why);

        /** A channel seems dead, so further calls need another. */
        void retired(ClientChannel silent);

        /** The replica shuts down, and asks the client to leave this channel. */
        void draining(ClientChannel old);

        /** Sends a call in another way. Nothing of it was sent on the channel. */
        void otherwise(Call call, Promise<Response> promise);
    }

    ClientChannel(Address address, ChannelLoop loop, ChannelSettings settings, Owner owner) {
        this.address = address;
        this.loop = loop;
        this.settings = settings;
        this.owner = owner;
        this.heardNanos = loop.nanoTime();
        this.startNanos = heardNanos;
        this.usedNanos = heardNanos;
        this.openUntilNanos = heardNanos + TimeUnit.MILLISECONDS.toNanos(settings.longestOpeningMs());
        this.forgetOpening = loop.later(settings.openTimeoutMs(), this::openingTakesLong);
    }

    void send(Call call, RequestMessages messages, Promise<Response> promise) {
        // The lowest bit marks keep-alives, whose replies do not count towards the window. It is needed even after a
        // timeout, when the call is gone.
        lastNumber++;
        long id = lastNumber * 2 + (messages.isKeepAlive() ? 1 : 0);
        ChannelCall exchange = new ChannelCall(call, messages, promise, loop.nanoTime());
        exchanges.put(id, exchange);
        exchange.timer(loop.later(call.timeoutMs(), () -> givenUp(id, exchange)));
        if (outbox != null) {
            outbox.add(id, exchange);
        }
        Push push = call.push();
        if (push != null) {
            push.end().onFailure(why -> loop.execute(() -> unwanted(id, why)));
        }
    }

    private void unwanted(long id, Throwable why) {
        ChannelCall exchange = exchanges.get(id);
        if (exchange != null) {
            cancel(id, exchange);
            exchange.promise().fail(why);
        }
    }

    /** Ends this channel unless a reply may still come on it. The calls that wait for its opening go to {@code other}. */
    void giveWayTo(ClientChannel other) {
        if (outbox == null || exchanges.isEmpty()) {
            List<ChannelCall> waiting = List.copyOf(exchanges.values());
            exchanges.clear();
            end("was replaced", false);
            for (ChannelCall each : waiting) {
                each.stopTimer();
                other.send(each.rest(loop.nanoTime()), each.messages(), each.promise());
            }
        }
    }

    /** Closes the channel. Calls in progress fail. */
    void close() {
        end("was closed by this client", false);
    }

    @Override
    public void opened(Wire opened) {
        if (over) {
            opened.close(Wire.NORMAL, "");
        } else {
            wire = opened;
            openingMs = TimeUnit.NANOSECONDS.toMillis(loop.nanoTime() - startNanos);
            forgetOpening.run();
            // If there is a connection but no hello message, a proxy may hold back the messages.
            String late = "sent no hello within " + settings.openTimeoutMs() + " ms";
            forgetOpening = loop.later(settings.openTimeoutMs(), () -> end(late, true));
        }
    }

    /**
     * Lets the waiting calls try another replica. The attempt to open this connection continues. On a busy machine every
     * connection may take this long, so a client that gave up and began again each time would never have one.
     */
    private void openingTakesLong() {
        String late = "did not open a channel within " + settings.openTimeoutMs() + " ms";
        if (loop.nanoTime() - openUntilNanos >= 0) {
            end(late, false);
            return;
        }
        forgetOpening = loop.later(settings.openTimeoutMs(), this::openingTakesLong);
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
        boolean saysWeAreWrong = status >= 1002 && status <= 1010 && status != 1005 && status != 1006;
        boolean beforeHello = wire != null && outbox == null && status != GOING_AWAY;
        wire = null;
        String how = status + (reason == null ? "" : ": " + reason);
        end("closed the channel (" + how + ")", saysWeAreWrong || beforeHello);
    }

    @Override
    public void garbled(String what) {
        end("sent " + what, true);
    }

    @Override
    public void heard() {
        heardNanos = loop.nanoTime();
        if (forgetLifeSign != null) {
            forgetLifeSign.run();
            forgetLifeSign = null;
        }
    }

    @Override
    public void message(byte[] utf8) {
        if (over) {
            return;
        }
        try {
            switch (IncomingReader.read(utf8)) {
                case Incoming.Reply reply -> reply(reply, utf8.length);
                case Incoming.Credit credit -> credit(credit);
                case Incoming.Hello hello -> hello(hello);
                case Incoming.Drain _ -> owner.draining(this);
                case Incoming.Problem problem -> end("has a problem: " + problem.detail(), true);
            }
        } catch (ProtocolException e) {
            garbled(String.valueOf(e.getMessage()));
        }
    }

    private void hello(Incoming.Hello hello) throws ProtocolException {
        if (outbox != null || wire == null) {
            throw new ProtocolException("a second hello");
        }
        forgetOpening.run();
        OutboundQueue opened = new OutboundQueue(wire, hello, settings.maxWaitingCalls());
        outbox = opened;
        // Leave room for a whole message in the window, or both sides could wait for each other.
        creditAtBytes = Math.min(hello.windowBytes() / CREDIT_SHARE, hello.windowBytes() - MAX_MESSAGE_BYTES);
        checkActivity();
        exchanges.forEach((id, exchange) -> {
            exchange.queued(loop.nanoTime());
            if (exchange.messages().isKeepAlive()) {
                opened.add(id, exchange);
            }
        });
        exchanges.forEach((id, exchange) -> {
            if (!exchange.messages().isKeepAlive()) {
                opened.add(id, exchange);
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
        owe(reply.id() % 2 == 1 ? 0 : bytes, wire);
        Response response = exchange == null ? null : exchange.take(reply);
        if (exchange != null && response != null) {
            long tookMs = TimeUnit.NANOSECONDS.toMillis(loop.nanoTime() - exchange.queuedNanos());
            openingMs = Math.min(openingMs, ROUND_TRIPS_TO_OPEN * tookMs);
            if (exchange.messages().isComplete()) {
                forget(reply.id(), exchange);
            } else {
                // Refused before the whole request was sent, so the replica need not wait for the rest.
                cancel(reply.id(), exchange);
            }
            if (response.succeeded() && !Call.isStale(exchange.call().path())) {
                owner.served(this);
            }
            exchange.promise().complete(response);
        } else if (exchange != null && exchange.isTooLong()) {
            cancel(reply.id(), exchange);
            exchange.promise().fail(new ChannelBrokenException(address + " sent a response that is too long"));
        }
    }

    /** Returns credit for bytes that were read. They are processed in the same loop iteration, so nothing piles up here. */
    private void owe(int bytes, Wire to) {
        owedBytes += bytes;
        if (owedBytes > creditAtBytes) {
            to.text(notice("credit", owedBytes));
            owedBytes = 0;
        }
    }

    private static String notice(String field, long value) {
        return "{\"" + field + "\":" + value + "}";
    }

    private void givenUp(long id, ChannelCall exchange) {
        TimeoutException late = new TimeoutException(
                address + " did not respond within " + exchange.call().timeoutMs() + " ms");
        boolean written = exchange.messages().isBegun();
        cancel(id, exchange);
        if (heardNanos - exchange.queuedNanos() <= 0) {
            doubt();
        }
        exchange.promise()
                .fail(written ? late : new NotSentException("no capacity on the channel to " + address, late));
    }

    private void cancel(long id, ChannelCall exchange) {
        if (exchange.messages().isBegun() && wire != null) {
            wire.text(notice("cancel", id));
        }
        forget(id, exchange);
    }

    private void forget(long id, ChannelCall exchange) {
        usedNanos = loop.nanoTime();
        exchanges.remove(id);
        exchange.stopTimer();
        if (outbox != null) {
            outbox.finished(id, exchange);
        }
        if (isRetired && exchanges.isEmpty()) {
            end("was replaced", false);
        }
    }

    /** Checks regularly whether the channel is still in use, and whether the replica still answers. */
    private void checkActivity() {
        long nowNanos = loop.nanoTime();
        if (exchanges.isEmpty() && nowNanos - usedNanos >= IDLE_NANOS) {
            end("was not used for 30 s", false);
            return;
        }
        if (!exchanges.isEmpty() && isSilent()) {
            doubt();
        }
        forgetLook = loop.later(settings.attemptTimeoutMs(), this::checkActivity);
    }

    private boolean isSilent() {
        return loop.nanoTime() - heardNanos >= TimeUnit.MILLISECONDS.toNanos(settings.attemptTimeoutMs());
    }

    /**
     * The replica has been silent for too long: sends a ping, and retires the channel if nothing comes back. The opening has shown how
     * slow the line is.
     */
    private void doubt() {
        if (wire != null && forgetLifeSign == null && !isRetired && !over) {
            wire.ping();
            long withinMs = Math.max(Math.max(1, settings.attemptTimeoutMs() / LIFE_SIGN_SHARE), 2 * openingMs);
            forgetLifeSign = loop.later(withinMs, () -> retire("gave no sign of life within " + withinMs + " ms"));
        }
    }

    /** Keeps only the prompt calls that are under way. On a thin line, the ping may wait behind their bodies. */
    void retire(String why) {
        Map<Long, ChannelCall> others = new LinkedHashMap<>(exchanges);
        others.values().removeIf(each -> each.isPrompt() && each.messages().isBegun());
        if (others.size() == exchanges.size()) {
            end(why, false);
            return;
        }
        isRetired = true;
        owner.retired(this);
        others.forEach(this::cancel);
        ChannelBrokenException broken = new ChannelBrokenException(address + " " + why);
        others.values().forEach(each -> failOver(each, false, broken));
    }

    private void end(String why, boolean atFault) {
        if (over) {
            return;
        }
        over = true;
        forgetOpening.run();
        forgetLook.run();
        if (forgetLifeSign != null) {
            forgetLifeSign.run();
        }
        if (wire != null) {
            wire.close(atFault ? Wire.PROTOCOL_ERROR : Wire.NORMAL, "");
        }
        // Before the calls fail, because their retries must not end up on this channel again.
        owner.over(this, atFault, why);
        failAll(atFault, new ChannelBrokenException(address + " " + why));
    }

    private void failAll(boolean otherwise, Exception cause) {
        List<ChannelCall> all = List.copyOf(exchanges.values());
        exchanges.clear();
        all.forEach(exchange -> failOver(exchange, otherwise, cause));
    }

    private void failOver(ChannelCall exchange, boolean otherwise, Exception cause) {
        exchange.stopTimer();
        if (exchange.messages().isBegun()) {
            exchange.promise().fail(cause);
        } else if (otherwise) {
            owner.otherwise(exchange.rest(loop.nanoTime()), exchange.promise());
        } else {
            exchange.promise().fail(new NotSentException(String.valueOf(cause.getMessage()), cause));
        }
    }
}
