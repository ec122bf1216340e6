package io.lockservice.server.tls;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ApplicationProtocolNegotiator;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.vertx.core.net.SSLEngineOptions;
import io.vertx.core.spi.tls.SslContextFactory;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSessionContext;

/**
 * Gives each new connection of an HTTP server the current certificates. Vert.x itself would keep those with which the server
 * was started.
 */
final class HttpsEngine extends SSLEngineOptions {
    private final Supplier<SslContext> current;
    private final byte[] toPlainHttp;
    private final Semaphore handshakes;
    private final BiConsumer<String, String> onFailure;

    /** {@code handshakes} limits how many connections may be in their handshake at the same time. */
    HttpsEngine(
            Supplier<SslContext> current,
            byte[] toPlainHttp,
            Semaphore handshakes,
            BiConsumer<String, String> onFailure) {
        this.current = current;
        this.toPlainHttp = toPlainHttp;
        this.handshakes = handshakes;
        this.onFailure = onFailure;
        // Signatures take milliseconds, and the event loop also runs the replica.
        setUseWorkerThread(true);
    }

    @Override
    public SSLEngineOptions copy() {
        return new HttpsEngine(current, toPlainHttp, handshakes, onFailure);
    }

    @Override
    public SslContextFactory sslContextFactory() {
        return Current::new;
    }

    private final class Current extends SslContext {
        @Override
        public boolean isClient() {
            return false;
        }

        @Override
        public List<String> cipherSuites() {
            return current.get().cipherSuites();
        }

        @Override
        @SuppressWarnings("deprecation") // Netty has no other type for this.
        public ApplicationProtocolNegotiator applicationProtocolNegotiator() {
            return current.get().applicationProtocolNegotiator();
        }

        @Override
        public SSLSessionContext sessionContext() {
            return current.get().sessionContext();
        }

        @Override
        public SSLEngine newEngine(ByteBufAllocator allocator) {
            return current.get().newEngine(allocator);
        }

        @Override
        public SSLEngine newEngine(ByteBufAllocator allocator, String peerHost, int peerPort) {
            return current.get().newEngine(allocator, peerHost, peerPort);
        }

        @Override
        protected SslHandler newHandler(ByteBufAllocator allocator, boolean startTls, Executor executor) {
            return new HttpsHandler(newEngine(allocator), executor, toPlainHttp, handshakes, onFailure);
        }

        @Override
        protected SslHandler newHandler(
                ByteBufAllocator allocator, String peerHost, int peerPort, boolean startTls, Executor executor) {
            return new HttpsHandler(
                    newEngine(allocator, peerHost, peerPort), executor, toPlainHttp, handshakes, onFailure);
        }
    }
}
