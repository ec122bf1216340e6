package io.lockservice.cell.table;

import io.lockservice.api.Name;

/**
 * Learns of every change of a node, so that a view of the state can stay equal to it. Events are not enough for that: some changes have
 * none, such as a file that loses its owner. The methods run in the middle of a command, so they must not read the state.
 */
public interface NodeObserver {
    /** Ignores everything. */
    NodeObserver NONE = new NodeObserver() {
        @Override
        public void changed(Name name, boolean hasOtherAcl) {}

        @Override
        public void replaced() {}
    };

    /** A node was created, changed or removed. A transaction that fails may still undo that. */
    void changed(Name name, boolean hasOtherAcl);

    /** The session that owns this ephemeral node has expired, so the node is about to be removed. */
    default void expired(Name name) {}

    /** The state of a checkpoint has replaced all nodes. */
    void replaced();
}
