package io.lockservice.replica.peers;

import java.util.Map;
import java.util.TreeMap;

/**
 * The version that each replica runs, according to its last message since this process started. What the cell does
 * is decided by its {@link io.lockservice.cell.command.ClusterVersion}.
 */
public final class Versions {
    /** The version of a replica that has sent nothing yet. */
    public static final int UNKNOWN = 0;

    private final int self;
    private final Map<Integer, Told> told = new TreeMap<>();

    private record Told(long dataIncarnation, int version) {}

    /** Replica {@code self} runs {@code own}. No version of another replica is known at first. */
    public Versions(int self, long dataIncarnation, int own) {
        this.self = self;
        told(self, dataIncarnation, own);
    }

    /** Replica {@code from} runs {@code version}, on the data with this incarnation. */
    public void told(int from, long dataIncarnation, int version) {
        if (of(from) != version || !isOn(from, dataIncarnation)) {
            told.put(from, new Told(dataIncarnation, version));
        }
    }

    /** Whether the last message of {@code replica} came from the data with this incarnation. */
    public boolean isOn(int replica, long dataIncarnation) {
        Told last = told.get(replica);
        return last != null && last.dataIncarnation() == dataIncarnation;
    }

    /** The version of this replica. */
    public int own() {
        return of(self);
    }

    /** The version of {@code replica}, or {@link #UNKNOWN}. */
    public int of(int replica) {
        Told last = told.get(replica);
        return last == null ? UNKNOWN : last.version();
    }
}
