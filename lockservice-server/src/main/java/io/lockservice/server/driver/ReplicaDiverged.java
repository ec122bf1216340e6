package io.lockservice.server.driver;

/** The replica has stopped because its state differs from that of the majority. Its files are undamaged. */
public final class ReplicaDiverged extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final long slot;

    ReplicaDiverged(String reason, long slot) {
        super(reason
                + "; this replica stops, and the others continue. Start it again: it keeps its log and its vote, and copies the"
                + " state of the others.");
        this.slot = slot;
    }

    /** The last applied slot. */
    public long slot() {
        return slot;
    }
}
