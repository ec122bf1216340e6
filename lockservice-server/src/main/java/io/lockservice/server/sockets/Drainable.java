package io.lockservice.server.sockets;

/** A connection that a replica moves to another replica during its graceful shutdown. Threading: the replica's event loop. */
public interface Drainable {
    /**
     * Asks the client to leave, or closes the connection if the client does not understand such a request.
     *
     * @return whether the client was asked, and will close the connection itself
     */
    boolean drain();
}
