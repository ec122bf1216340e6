package io.lockservice.server.http.transport;

import io.vertx.core.Future;
import io.vertx.core.http.ServerWebSocket;

/** Replies that need a connection of their own. Threading: one event loop. */
public interface OwnConnection {
    /** Begins a streamed reply, with the headers added so far. */
    ReplyStream stream(String type);

    /** Sends a file as fast as the client reads it. Completes when the file is sent or the client has disconnected. */
    Future<Void> sendFile(String path, String type);

    /** Sends {@code 100 Continue}, so that the client and its proxies see that the reply is still to come. */
    void sendInterim();

    /** Closes the connection at once. The client gets nothing of what still waits to be sent. */
    void cutOff();

    /** Upgrades the connection to a WebSocket (RFC 6455). If this fails, the client has already got a reply. */
    Future<ServerWebSocket> toWebSocket();

    /** Call this when that WebSocket has become a channel. The returned action must run when the channel has closed. */
    Runnable becameChannel();
}
