package io.lockservice.server.zookeeper;

import io.vertx.core.buffer.Buffer;

/** A client that has a session, as the parts that serve it see it. */
interface Client {
    Guest guest();

    Logins logins();

    /** Adds a frame to what {@link #flush} sends. */
    void send(Buffer frame);

    /** Sends the frames, as soon as it is certain that the session lives. */
    void flush();
}
