package io.lockservice.client.txn;

/** When the cell deletes a file that {@link Step#create} has made. */
public enum Lifetime {
    /** Never. */
    PERMANENT("permanent"),
    /** When the session that commits the transaction has ended: the file is ephemeral. */
    SESSION("session"),
    /** A while after its last child was deleted. */
    UNTIL_EMPTY("until-empty");

    final String label;

    Lifetime(String label) {
        this.label = label;
    }
}
