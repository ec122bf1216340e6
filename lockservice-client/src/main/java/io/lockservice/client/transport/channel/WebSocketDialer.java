package io.lockservice.client.transport.channel;

import io.lockservice.client.protocol.Paths;
import io.lockservice.client.transport.Address;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxException;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.ClientWebSocket;
import io.vertx.core.http.WebSocketClient;
import io.vertx.core.http.WebSocketClientOptions;
import io.vertx.core.http.WebSocketConnectOptions;
import io.vertx.core.http.WebSocketFrame;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Opens WebSockets with Vert.x. Handlers run on the context that called {@link #dial}, which is the loop's. */
final class WebSocketDialer implements Dialer {
    private static final String SUBPROTOCOL = "lockservice.v1";
    private static final String PATH = Paths.CHANNEL;
    private static final int CLOSING_SECONDS = 1;

    private final ChannelLoop loop;
    private final ChannelSettings settings;
    private final WebSocketClient client;

    WebSocketDialer(Vertx vertx, ChannelLoop loop, ChannelSettings settings) {
        this.loop = loop;
        this.settings = settings;
        this.client = vertx.createWebSocketClient(new WebSocketClientOptions()
                .setConnectTimeout((int) settings.longestOpeningMs())
                .setClosingTimeout(CLOSING_SECONDS)
                .setTcpNoDelay(true));
    }

    @Override
    public void dial(Address address, @Nullable String authorization, Wire.Listener listener) {
        ClientWebSocket socket = client.webSocket();
        Frames frames = new Frames(listener);
        socket.frameHandler(frame -> loop.execute(() -> frames.onFrame(frame)));
        socket.exceptionHandler(cause -> loop.execute(() -> onException(cause, listener)));
        socket.closeHandler(_ -> loop.execute(() -> closed(socket, listener)));
        socket.connect(options(address, authorization))
                .onComplete((opened, failure) -> loop.execute(() -> {
                    if (failure != null) {
                        failed(failure, listener);
                    } else {
                        opened(socket, listener);
                    }
                }));
    }

    private WebSocketConnectOptions options(Address address, @Nullable String authorization) {
        WebSocketConnectOptions options = new WebSocketConnectOptions();
        options.setHost(address.host()).setPort(address.port()).setSsl(address.tls());
        // An absolute URI, because Vert.x would otherwise leave out the brackets of an IPv6 address.
        options.setURI(address + PATH);
        options.addSubProtocol(SUBPROTOCOL);
        options.putHeader("Lockservice-Notices", "drain");
        options.putHeader("Lockservice-Headers", "common");
        options.putHeader("Lockservice-Chunks", "binary");
        // Only browsers send an origin.
        options.setAllowOriginHeader(false);
        // The channel's own timeout must fire first and report a silent replica. This timeout would look like a
        // rejection.
        options.setTimeout(2 * settings.longestOpeningMs());
        if (address.tls()) {
            // End the handshake when the channel gives up, so that a replica spends no time on a connection that nobody
            // will use.
            options.setSslOptions(settings.tls()
                    .options()
                    .setSslHandshakeTimeout(settings.longestOpeningMs())
                    .setSslHandshakeTimeoutUnit(TimeUnit.MILLISECONDS));
        }
        if (authorization != null) {
            options.putHeader("Authorization", authorization);
        }
        return options;
    }

    @Override
    public Future<Void> close() {
        return client.close();
    }

    private static void opened(ClientWebSocket socket, Wire.Listener listener) {
        if (SUBPROTOCOL.equals(socket.subProtocol())) {
            listener.opened(new Socket(socket));
        } else {
            socket.close();
            listener.notOffered("it did not agree to " + SUBPROTOCOL);
        }
    }

    /**
     * These exception types mean that the network has failed. Any other failure is a response from the server at the
     * address.
     */
    private static void failed(Throwable failure, Wire.Listener listener) {
        if (failure instanceof IOException || failure instanceof TimeoutException) {
            listener.unreachable(failure);
        } else {
            listener.notOffered(String.valueOf(failure.getMessage()));
        }
    }

    /** Reports invalid frames. Broken connections are reported by the close handler. */
    private static void onException(Throwable cause, Wire.Listener listener) {
        if (!(cause instanceof IOException) && !(cause instanceof VertxException)) {
            listener.protocolViolation(String.valueOf(cause.getMessage()));
        }
    }

    private static void closed(ClientWebSocket socket, Wire.Listener listener) {
        Short status = socket.closeStatusCode();
        listener.closed(status == null ? 0 : status, socket.closeReason());
    }

    /** Assembles messages from frames. */
    private static final class Frames {
        private final Wire.Listener listener;
        private @Nullable Buffer partial;
        private boolean isBinary;

        Frames(Wire.Listener listener) {
            this.listener = listener;
        }

        void onFrame(WebSocketFrame frame) {
            listener.frameReceived();
            if (frame.isText() || frame.isBinary()) {
                isBinary = frame.isBinary();
                partial = frame.binaryData();
            } else if (frame.isContinuation() && partial != null) {
                partial = partial.copy().appendBuffer(frame.binaryData());
            } else {
                return;
            }
            Buffer message = partial;
            if (message.length() > ClientChannel.MAX_MESSAGE_BYTES) {
                partial = null;
                listener.protocolViolation("a message of more than " + ClientChannel.MAX_MESSAGE_BYTES + " bytes");
            } else if (frame.isFinal()) {
                partial = null;
                if (isBinary) {
                    listener.binaryMessage(message);
                } else {
                    listener.message(message);
                }
            }
        }
    }

    private record Socket(ClientWebSocket socket) implements Wire {
        private static final Buffer NOTHING = Buffer.buffer();

        @Override
        public void text(String message) {
            // A failed write closes the connection, and the listener learns of that.
            socket.writeFinalTextFrame(message);
        }

        @Override
        public void binary(Buffer message) {
            socket.writeFinalBinaryFrame(message);
        }

        @Override
        public void ping() {
            socket.writePing(NOTHING);
        }

        @Override
        public void close(int status, String reason) {
            socket.close((short) status, reason);
        }
    }
}
