package io.lockservice.client.transport.channel;

import io.vertx.core.buffer.Buffer;
import org.jspecify.annotations.Nullable;

/** An open WebSocket. After it was closed, messages are dropped. */
interface Wire {
    /** Status of a normal close (RFC 6455, section 7.4.1). */
    int NORMAL = 1000;

    /** Status of a close because the other side violated the protocol. */
    int PROTOCOL_ERROR = 1002;

    /** Sends a text message. */
    void text(String message);

    /** Sends a binary message. */
    void binary(Buffer message);

    /** Sends a ping. */
    void ping();

    /** Sends the status and the reason, and closes the connection after a second at the latest. */
    void close(int status, String reason);

    /**
     * Receives the events of a connection on the loop. The first call is {@code opened}, {@code unreachable} or
     * {@code notOffered}.
     */
    interface Listener {
        /** The replica accepted the connection. */
        void opened(Wire wire);

        /** The replica cannot be reached. */
        void unreachable(Throwable cause);

        /** The connection was established, but the other side did not accept it as a channel. */
        void notOffered(String why);

        /** A frame of any kind arrived. */
        void frameReceived();

        /** A text message arrived. */
        void message(Buffer utf8);

        /** A binary message arrived. */
        void binaryMessage(Buffer message);

        /** Something arrived that the protocol does not allow. */
        void protocolViolation(String what);

        /** The connection was closed. */
        void closed(int status, @Nullable String reason);
    }
}
