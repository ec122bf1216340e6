package io.lockservice.server.tls;

import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ForkJoinPool;
import java.util.function.Predicate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/**
 * TLS on one connection between replicas, which ends when the other's certificate is revoked. A trust manager could not do that: it
 * sees neither open connections nor resumed sessions.
 */
final class BusHandler extends SslHandler {
    private static final int HANDSHAKE_TIMEOUT_MS = 2_000;

    private final Predicate<List<X509Certificate>> isRevoked;
    private final Set<Runnable> checks;

    /** While the connection is open, {@code checks} has a task that asks {@code isRevoked} again. Any thread may run it. */
    BusHandler(SSLEngine engine, Predicate<List<X509Certificate>> isRevoked, Set<Runnable> checks) {
        // Signatures take milliseconds, and the event loop also runs the replica, so another thread makes them.
        super(engine, ForkJoinPool.commonPool());
        this.isRevoked = isRevoked;
        this.checks = checks;
        setHandshakeTimeoutMillis(HANDSHAKE_TIMEOUT_MS);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) throws Exception {
        context.pipeline().addAfter(context.name(), null, new Gate());
        super.handlerAdded(context);
    }

    /** Gets what was decrypted. */
    private final class Gate extends ChannelInboundHandlerAdapter {
        private boolean isShut;

        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            // This listener runs before the first byte passes in either direction.
            Future<?> unused = handshakeFuture().addListener(ended -> {
                if (ended.isSuccess()) {
                    Runnable again = () -> context.executor().execute(() -> check(context));
                    checks.add(again);
                    context.channel().closeFuture().addListener(closed -> checks.remove(again));
                    check(context);
                }
            });
        }

        private void check(ChannelHandlerContext context) {
            if (!isShut && isRevoked.test(CommonName.chainOfPeer(engine().getSession()))) {
                isShut = true;
                context.fireExceptionCaught(new SSLException(
                        "the certificate of '" + CommonName.ofPeer(engine().getSession()) + "' was revoked"));
                ChannelFuture unused = context.close();
            }
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            if (isShut) {
                ReferenceCountUtil.release(message);
            } else {
                context.fireChannelRead(message);
            }
        }
    }
}
