package io.lockservice.server.security;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSocketFactory;

/**
 * TLS sockets that are closed at a deadline. {@code HttpURLConnection} limits only the time of each read, so a server that sends
 * slowly could hold it for ever. This factory makes no connections itself. The JDK then hands it a plain socket, whose close never blocks.
 */
final class ExpiringSockets extends SSLSocketFactory {
    private final SSLSocketFactory tls;
    private final long deadlineNanos;

    ExpiringSockets(SSLSocketFactory tls, Duration lifetime) {
        this.tls = tls;
        this.deadlineNanos = System.nanoTime() + lifetime.toNanos();
    }

    boolean haveExpired() {
        return System.nanoTime() - deadlineNanos >= 0;
    }

    @Override
    public Socket createSocket(Socket plain, String host, int port, boolean autoClose) throws IOException {
        CompletableFuture.delayedExecutor(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS, Runnable::run)
                .execute(() -> close(plain));
        return tls.createSocket(plain, host, port, autoClose);
    }

    @Override
    public Socket createSocket(String host, int port) throws IOException {
        throw new IOException("TLS needs a connected socket");
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress localHost, int localPort) throws IOException {
        throw new IOException("TLS needs a connected socket");
    }

    @Override
    public Socket createSocket(InetAddress host, int port) throws IOException {
        throw new IOException("TLS needs a connected socket");
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress localHost, int localPort) throws IOException {
        throw new IOException("TLS needs a connected socket");
    }

    @Override
    public String[] getDefaultCipherSuites() {
        return tls.getDefaultCipherSuites();
    }

    @Override
    public String[] getSupportedCipherSuites() {
        return tls.getSupportedCipherSuites();
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException broken) {
            // Its reader fails too, and reports that.
        }
    }
}
