package io.lockservice.client.txn;

/** When the cell deletes a file that {@link Step#create} has made. */
public enum Lifetime {
    /** The cell never deletes the file by itself. */
    PERMANENT("permanent"),
    /** The cell deletes the file when the session that commits the transaction has ended: the file is ephemeral. */
    SESSION("session"),
    /**
     * The cell deletes the file some time after its last child is deleted, like a container znode in ZooKeeper. Files from
     * {@link Step#create} can have children, unless they are ephemeral.
     */
    UNTIL_EMPTY("until-empty");

    final String label;

    Lifetime(String label) {
        this.label = label;
    }
}
