package io.lockservice.server;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/** Ports of 127.0.0.1 at which a health check passes or fails. They stay taken until this is closed. */
final class CheckedPorts implements AutoCloseable {
    private static final InetSocketAddress ANY_PORT = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    private final List<Closeable> open = new ArrayList<>();

    /** A port that answers {@code /health} with this status. */
    int answering(int status) throws IOException {
        Backend backend = new Backend("backend", "127.0.0.1");
        backend.health = status;
        open.add(backend::close);
        return backend.port();
    }

    /** A port that refuses connections. */
    int refusing() throws IOException {
        Socket socket = new Socket();
        open.add(socket);
        socket.bind(ANY_PORT);
        return socket.getLocalPort();
    }

    /** A port that never answers. */
    int silent() throws IOException {
        ServerSocket socket = new ServerSocket();
        open.add(socket);
        socket.bind(ANY_PORT);
        return socket.getLocalPort();
    }

    @Override
    public void close() throws IOException {
        for (Closeable each : open) {
            each.close();
        }
    }
}
