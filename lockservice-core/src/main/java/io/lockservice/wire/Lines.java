package io.lockservice.wire;

/** How the connections from the peers behave. A wait for a reply that may be large must allow for that. */
public interface Lines {
    /** Lines on which every reply comes at once. */
    Lines FAST = new Lines() {
        @Override
        public boolean isBusy(int peer) {
            return false;
        }

        @Override
        public long delayNanos(int peer) {
            return 0;
        }
    };

    /**
     * Whether {@code peer} has more to send to this replica than the line has carried so far. Then a missing reply is probably on its
     * way, and another peer would only send the same bytes. To ask the same peer again is harmless, because it drops the copy.
     */
    boolean isBusy(int peer);

    /** How much longer than {@code paxos.retransmitMs} a reply of {@code peer} may take. */
    long delayNanos(int peer);
}
