package io.lockservice.server.http.channel;

import io.lockservice.api.Problem;
import io.lockservice.server.admission.Caller;
import io.lockservice.server.http.exchange.Route;
import io.lockservice.server.http.request.Headers;
import io.lockservice.server.http.request.Target;
import io.lockservice.server.http.transport.OwnConnection;
import io.lockservice.server.http.transport.RequestTransport;
import io.lockservice.share.FairLimiter;
import io.vertx.core.http.HttpMethod;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A request on a channel. Threading: the event loop of the channel. */
final class ChannelRequest implements RequestTransport {
    private static final HttpMethod NO_METHOD = HttpMethod.valueOf("NONE");

    /** The objects of an open request, here and in the replica, without its texts. */
    private static final int OPEN_BYTES = 1_400;

    private final Channel channel;
    private final Message.Part message;
    private final Route route;
    private final FairLimiter.Part room;
    private final long startNanos;
    private final ReplyHeaders headers = new ReplyHeaders();
    private @Nullable IncomingBody arriving;
    private @Nullable Runnable gone;
    private boolean over;

    /** What it has of the channel's own memory, instead of {@link #room}. */
    private long ownBytes;

    /**
     * A request that has just arrived.
     *
     * @param arriving its body, or null if {@code message} contains the whole body
     * @param room for its memory, still empty
     */
    ChannelRequest(
            Channel channel,
            Message.Part message,
            Route route,
            @Nullable IncomingBody arriving,
            FairLimiter.Part room,
            long startNanos) {
        this.channel = channel;
        this.message = message;
        this.route = route;
        this.arriving = arriving;
        this.room = room;
        this.startNanos = startNanos;
    }

    long id() {
        return message.id();
    }

    Route route() {
        return route;
    }

    boolean isKeepAlive() {
        return isKeepAlive(message, route);
    }

    /** The client decides by the exact path whether a message counts against its window, and both sides must agree. */
    static boolean isKeepAlive(Message.Part message, Route route) {
        Target target = message.target();
        return route.is(Route.Trait.KEEP_ALIVE) && target != null && target.query() == null;
    }

    long startNanos() {
        return startNanos;
    }

    /** Takes memory for the request, which came in a message of {@code messageBytes}. Returns false if there is none. */
    boolean takeRoom(int messageBytes) {
        long bytes = OPEN_BYTES + 2L * messageBytes;
        if (!isKeepAlive() && channel.takeOwnRoom(bytes)) {
            ownBytes = bytes;
            return true;
        }
        return room.take(bytes, route.is(Route.Trait.URGENT));
    }

    /** Gives back the memory of the request and of its body. */
    void giveRoom() {
        channel.giveOwnRoom(ownBytes);
        ownBytes = 0;
        room.giveAll();
        discardBody();
    }

    /** Ends the request without a reply, because the client no longer waits for one. */
    void leave() {
        over = true;
        Runnable told = gone;
        if (told != null) {
            gone = null;
            told.run();
        }
    }

    // The request

    @Override
    public boolean isDrained() {
        return channel.isDrained();
    }

    @Override
    public HttpMethod method() {
        HttpMethod method = message.method();
        return method == null ? NO_METHOD : method;
    }

    @Override
    public Target target() {
        Target target = message.target();
        return target == null ? new Target("/v1", null) : target;
    }

    @Override
    public Headers headers() {
        return message.headers();
    }

    @Override
    public Caller caller() {
        return channel.caller();
    }

    @Override
    public long orderingKey() {
        return channel.orderingKey();
    }

    @Override
    public boolean mayWait() {
        return !isKeepAlive() || !room.isOfReserve();
    }

    @Override
    public long bodyBytes() {
        return arriving == null ? message.body().length : -1;
    }

    @Override
    public void readBody(int limitBytes, Consumer<byte[]> whole, Consumer<Problem> refused) {
        IncomingBody coming = arriving;
        if (coming != null) {
            coming.read(limitBytes, whole, refused);
        } else if (message.body().length > limitBytes) {
            refused.accept(RequestTransport.tooLarge(limitBytes));
        } else {
            whole.accept(message.body());
        }
    }

    @Override
    public void discardBody() {
        IncomingBody coming = arriving;
        if (coming != null) {
            coming.discard();
        }
    }

    // The reply

    @Override
    public void header(CharSequence name, String value) {
        headers.add(name.toString(), value);
    }

    @Override
    public void dropHeaders() {
        headers.clear();
    }

    @Override
    public void state(long revision, long epoch, int replica) {
        headers.state(revision, epoch, replica);
    }

    @Override
    public void cellId(String id) {
        headers.cellId(id);
    }

    @Override
    public void reply(int status, @Nullable Body body) {
        if (!over) {
            over = true;
            gone = null;
            channel.reply(this, status, headers, method().equals(HttpMethod.HEAD) ? null : body);
        }
    }

    @Override
    public boolean hasRoomForInterim(int bytes) {
        return !over && channel.hasRoomForInterim(bytes);
    }

    @Override
    public void interim(Body body) {
        channel.interim(this, headers, body);
        headers.clear();
    }

    @Override
    public boolean isOver() {
        return over;
    }

    @Override
    public void whenGone(Runnable then) {
        gone = then;
    }

    @Override
    public @Nullable OwnConnection own() {
        return null;
    }
}
