package io.lockservice.server;

import io.lockservice.log.Configuration;
import io.lockservice.replica.CellId;
import io.lockservice.replica.Message;
import io.lockservice.server.bus.ReplicaBus;
import io.lockservice.server.driver.PeerLink;
import io.lockservice.server.storage.DataDirectory;
import io.lockservice.server.storage.DataDirectoryException;
import io.lockservice.server.storage.StoredCellId;
import io.lockservice.text.FileFailure;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.concurrent.Executors;

/**
 * Stores the members and the id of the cell on disk whenever they change. If the data of this replica is damaged at its next
 * start, it must know whether other replicas have the same data, and their addresses.
 */
record MemberSavingPeerLink(ReplicaBus bus, DataDirectory directory) implements PeerLink {
    private static final Logger LOG = System.getLogger(MemberSavingPeerLink.class.getName());

    @Override
    public void send(int to, Message message) {
        bus.send(to, message);
    }

    @Override
    public void members(Configuration configuration) {
        bus.members(configuration);
        bus.vertx().executeBlocking(Executors.callable(() -> remember(configuration)));
    }

    /** Stores the members. Blocks. A failure is only logged, because the replica can run without this record. */
    void remember(Configuration configuration) {
        try {
            directory.remember(configuration);
        } catch (DataDirectoryException unwritten) {
            LOG.log(Level.WARNING, "could not store the members of the cell: {0}", unwritten.getMessage());
        }
    }

    @Override
    public void cellId(CellId id) {
        bus.cellId(id);
        if (id.isKnown()) {
            LOG.log(
                    Level.INFO,
                    "replica {0}: the id of the cell is {1}",
                    directory.identity().replicaId(),
                    id);
            bus.vertx().executeBlocking(Executors.callable(() -> store(id)));
        }
    }

    /** Blocks. A failure is only logged, because the next process gets the id from the other members. */
    private void store(CellId id) {
        try {
            StoredCellId.write(directory.path(), id);
        } catch (IOException unwritten) {
            LOG.log(Level.WARNING, "could not store the id of the cell: {0}", FileFailure.reason(unwritten));
        }
    }

    @Override
    public void flush() {
        bus.flush();
    }
}
