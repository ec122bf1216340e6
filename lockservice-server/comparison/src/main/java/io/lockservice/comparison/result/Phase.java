package io.lockservice.comparison.result;

/** How long the servers and the clients have run. */
public enum Phase {
    /** Both have just started, and everything so far counts. */
    FIRST_MINUTE("first minute"),
    /** Both have been under load for a while. */
    WARM("warm");

    private final String label;

    Phase(String label) {
        this.label = label;
    }

    @Override
    public String toString() {
        return label;
    }
}
