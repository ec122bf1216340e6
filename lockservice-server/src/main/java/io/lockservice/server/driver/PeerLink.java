package io.lockservice.server.driver;

import io.lockservice.log.Configuration;
import io.lockservice.replica.CellId;
import io.lockservice.replica.Message;

/** What the driver needs from the bus. */
public interface PeerLink {
    /** Queues a message for a peer. Never blocks, and may lose the message. */
    void send(int to, Message message);

    /** Sets the peers and their addresses. */
    void members(Configuration configuration);

    /** Sets the id of the cell, which goes with all later messages. */
    void cellId(CellId id);

    /** Sends the messages queued since the last flush. Called at the end of each step. */
    void flush();
}
