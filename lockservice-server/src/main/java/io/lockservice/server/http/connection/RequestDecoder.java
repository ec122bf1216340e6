package io.lockservice.server.http.connection;

import io.lockservice.share.FairLimiter;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.util.AsciiString;
import io.vertx.core.http.Http1ServerConfig;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.impl.http1.VertxHttpRequestDecoder;
import io.vertx.core.net.impl.ConnectionBase;
import java.util.ArrayDeque;
import java.util.List;

/**
 * Vert.x's decoder, with a limit for the memory of requests that the server has not seen yet: those with incomplete headers, and those
 * that wait behind another one. 16 KiB of short headers take half a megabyte. Such a request cannot be answered, so its connection is
 * closed if there is no room.
 *
 * <p>Threading: one event loop.
 */
final class RequestDecoder extends VertxHttpRequestDecoder {
    /** The objects of one request, without its headers. */
    private static final int REQUEST_BYTES = 1 << 10;

    private final FairLimiter.Part room;

    /** The value of {@link #decodedBytes} at the start of each request that the server has not seen. */
    private final ArrayDeque<Long> starts = new ArrayDeque<>(1);

    /** The memory of all that was ever decoded, and of the part that was passed on to Vert.x. */
    private long decodedBytes;

    private long passedBytes;

    RequestDecoder(Http1ServerConfig limits, FairLimiter.Part room) {
        super(limits);
        this.room = room;
    }

    /** Replaces the decoder of a connection that has not read anything yet. */
    static RequestDecoder install(HttpConnection connection, Http1ServerConfig limits, FairLimiter.Part room) {
        RequestDecoder decoder = new RequestDecoder(limits, room);
        ((ConnectionBase) connection)
                .channel()
                .pipeline()
                .replace(VertxHttpRequestDecoder.class, "httpDecoder", decoder);
        return decoder;
    }

    /** The server has got the oldest request, and counts its memory from now on. */
    void seen() {
        starts.poll();
        room.give(Math.max(0, room.amount() - neededBytes()));
    }

    @Override
    protected HttpMessage createMessage(String[] firstLine) {
        starts.add(passedBytes);
        decodedBytes += REQUEST_BYTES;
        return super.createMessage(firstLine);
    }

    @Override
    protected AsciiString splitHeaderName(byte[] line, int start, int length) {
        decodedBytes += BodyReader.HEADER_BYTES;
        return super.splitHeaderName(line, start, length);
    }

    @Override
    protected void decode(ChannelHandlerContext netty, ByteBuf in, List<Object> out) throws Exception {
        int readable = in.readableBytes();
        super.decode(netty, in, out);
        decodedBytes += readable - in.readableBytes();
        if (!out.isEmpty()) {
            passedBytes = decodedBytes;
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext netty, Object bytes) throws Exception {
        super.channelRead(netty, bytes);
        room.giveAll();
        int needed = netty.isRemoved() ? 0 : neededBytes();
        if (needed > 0 && !room.take(needed)) {
            // Not through Vert.x, which would wait for a client that does not read.
            var _ = netty.close();
        }
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext netty) throws Exception {
        room.giveAll();
        super.handlerRemoved0(netty);
    }

    private int neededBytes() {
        long bytes = decodedBytes - (starts.isEmpty() ? passedBytes : starts.getFirst()) + actualReadableBytes();
        return (int) Math.max(0, bytes - BodyReader.SHORT_HEAD_BYTES);
    }
}
