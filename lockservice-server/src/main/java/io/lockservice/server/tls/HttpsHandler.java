package io.lockservice.server.tls;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.BiConsumer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/** TLS on one connection of the HTTP port. A client that speaks HTTP without TLS gets a readable response. */
final class HttpsHandler extends SslHandler {
    private final byte[] toPlainHttp;
    private final Semaphore handshakes;
    private final BiConsumer<String, String> onFailure;
    private boolean isFirst = true;
    private boolean isPlain;

    HttpsHandler(
            SSLEngine engine,
            Executor executor,
            byte[] toPlainHttp,
            Semaphore handshakes,
            BiConsumer<String, String> onFailure) {
        super(engine, executor);
        this.toPlainHttp = toPlainHttp;
        this.handshakes = handshakes;
        this.onFailure = onFailure;
    }

    /** The HTTP server counts a connection only after its handshake, so this limits the others. */
    @Override
    public void handlerAdded(ChannelHandlerContext context) throws Exception {
        super.handlerAdded(context);
        // A channel that is closed may no longer know its peer.
        String address = context.channel().remoteAddress() instanceof InetSocketAddress peer
                ? peer.getHostString() + ":" + peer.getPort()
                : "";
        if (handshakes.tryAcquire()) {
            handshakeFuture().addListener(ended -> {
                handshakes.release();
                // A probe that only opens the port and closes it again is no failure.
                if (!ended.isSuccess() && !isFirst) {
                    onFailure.accept(address, explain(ended.cause()));
                }
            });
        } else {
            onFailure.accept(address, "too many connections are in their TLS handshake; raise http.maxConnections");
            ChannelFuture unused = context.close();
        }
    }

    /** Netty's message about a client without TLS quotes its bytes, which may have a password. */
    private String explain(Throwable cause) {
        return isPlain || cause instanceof NotSslRecordException
                ? ""
                : "its TLS handshake has failed: " + (cause.getMessage() == null ? "it has left" : cause.getMessage())
                        + "; the client needs a valid certificate of tls.authority, must trust that authority, and must use a host name that is in tls.certificate";
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) throws SSLException {
        if (isFirst && in.isReadable()) {
            isFirst = false;
            // HTTP and four-letter words start with a letter, TLS with a number that is not a letter.
            byte first = in.getByte(in.readerIndex());
            isPlain = (first >= 'A' && first <= 'Z') || (first >= 'a' && first <= 'z');
            if (isPlain) {
                ChannelFuture unused = context.writeAndFlush(Unpooled.wrappedBuffer(toPlainHttp))
                        .addListener(ChannelFutureListener.CLOSE);
            }
        }
        if (isPlain) {
            in.skipBytes(in.readableBytes());
        } else {
            super.decode(context, in, out);
        }
    }
}
