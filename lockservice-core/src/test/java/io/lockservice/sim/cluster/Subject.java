package io.lockservice.sim.cluster;

import io.lockservice.log.Configuration;
import io.lockservice.replica.CellId;
import io.lockservice.replica.Effect;
import io.lockservice.replica.Input;
import io.lockservice.replica.Message;
import io.lockservice.replica.ReplicaSettings;
import io.lockservice.replica.ReplicaStatus;
import java.util.List;

/** What a host runs: the production replica, or a simpler one in tests of the simulator. */
public interface Subject {
    /** Executes one step and returns its effects in order. */
    List<Effect> step(List<Input> inputs, long nowNanos);

    /** When it needs the next step, even without an input. */
    long dueNanos();

    /** The status of the replica. */
    ReplicaStatus status();

    /** The members of the cell, as far as this replica knows. */
    default Configuration configuration() {
        throw new UnsupportedOperationException("this subject knows no cell");
    }

    /** The id of its cell, as far as it knows one. */
    default CellId cellId() {
        return CellId.NONE;
    }

    /** Whether a message may become an input. */
    default boolean admits(Network.Sender from, Message message) {
        return true;
    }

    /** The digest of the applied state. */
    long digest();

    /** Whether it would answer a linearizable read now without asking other replicas. */
    boolean holdsLease(long nowNanos);

    /** Starts subjects. */
    interface Starter {
        /** Starts a subject with the data {@code found}. */
        Subject start(ReplicaSettings settings, Disk.Found found, long nowNanos);
    }
}
