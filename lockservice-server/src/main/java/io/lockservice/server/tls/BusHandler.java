package io.lockservice.server.tls;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ForkJoinPool;
import java.util.function.Function;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * TLS on one connection between replicas, which ends when the other's certificate is no longer accepted. A trust manager could not do
 * that: it sees neither open connections nor resumed sessions.
 */
final class BusHandler extends SslHandler {
    private static final int HANDSHAKE_TIMEOUT_MS = 2_000;

    private final Function<List<X509Certificate>, @Nullable String> whyEnded;
    private final Set<Runnable> checks;

    /** While the connection is open, {@code checks} has a task that asks {@code whyEnded} again. Any thread may run it. */
    BusHandler(SSLEngine engine, Function<List<X509Certificate>, @Nullable String> whyEnded, Set<Runnable> checks) {
        // Signatures take milliseconds, and the event loop also runs the replica, so another thread makes them.
        super(engine, ForkJoinPool.commonPool());
        this.whyEnded = whyEnded;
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
        private List<X509Certificate> chain = List.of();
        private boolean isShut;

        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            // This listener runs before the first byte passes in either direction.
            var _ = handshakeFuture().addListener(ended -> {
                if (ended.isSuccess()) {
                    chain = CommonName.chainOfPeer(engine().getSession());
                    Runnable again = () -> context.executor().execute(() -> check(context));
                    checks.add(again);
                    context.channel().closeFuture().addListener(_ -> checks.remove(again));
                    check(context);
                }
            });
        }

        private void check(ChannelHandlerContext context) {
            @Nullable String why = isShut ? null : whyEnded.apply(chain);
            if (why != null) {
                isShut = true;
                // The next connection would resume the session, and never see the other's new certificate.
                engine().getSession().invalidate();
                context.fireExceptionCaught(new SSLException(
                        "the certificate of '" + CommonName.ofPeer(engine().getSession()) + "' " + why));
                var _ = context.close();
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
