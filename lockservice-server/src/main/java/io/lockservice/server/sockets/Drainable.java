package io.lockservice.server.sockets;

/** A connection that a replica moves to another replica during its graceful shutdown. Threading: the replica's event loop. */
public interface Drainable {
    /**
     * Asks the client to leave, or closes the connection if the client does not understand such a request. The replica calls this
     * repeatedly, from the time when this connection is due to be drained until it has closed.
     *
     * @return whether the replica should still wait for this connection
     */
    boolean drain();
}
