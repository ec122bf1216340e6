package io.lockservice.comparison.result;

/** The kinds of measured values. */
public enum Figure {
    PER_SECOND("per second", true),
    /** Stands in for the rate where CPU time cannot be limited. */
    CALCULATED_PER_SECOND("calculated per second", true),
    P50_MS("p50 ms", false),
    P99_MS("p99 ms", false),
    LONGEST_MS("longest ms", false),
    /** Operations of the busiest client for each one of the slowest. */
    UNFAIRNESS("max/min", false),
    FAILURES("failures", false),
    /** CPU time of all servers for one operation. */
    SERVER_CPU_MS("server CPU ms", false),
    /** CPU time of the leader's replica loop for one operation. Only a cell has it. */
    LOOP_CPU_MS("loop CPU ms", false),
    /** CPU time of the clients for one operation. */
    CLIENT_CPU_MS("client CPU ms", false),
    SERVER_CORES("cores used by servers", false),
    COMPILER_CORES("of these by compilers", false),
    BUSIEST_CORES("by the busiest server", false),
    CLIENT_CORES("by clients", false),
    /** Processes that have nothing to do with the measurement. */
    OTHER_CORES("by others", false),
    /** The compilers' part in the CPU time of servers and clients. Only figures that should be warm have it. */
    COMPILING_PERCENT("% compiling", false),
    SECONDS("s", false),
    SLOWEST_SECONDS("s for the slowest client", false),
    LEADER_CHANGES("changes of leader", false),
    LOST_SESSIONS("lost sessions", false),
    SERVER_CPU_SECONDS("server CPU s", false),
    /** For one session or file. */
    MEMORY_KIB("KiB of memory", false),
    /** Of one server. */
    RESIDENT_MB("resident MB", false),
    /** The part of the resident memory that no file backs, so the kernel can neither share nor drop it. */
    PRIVATE_MB("private MB", false),
    /** Time in which the disk stores a block of 4 KiB. */
    SYNC_MS("sync ms", false),
    /** The usual time of an operation, divided by that of a sync. */
    SYNCS("syncs", false),
    /** This and the following ones are shares of a profile, see {@link Cost}. */
    COMPILERS_PERCENT("compilers", false),
    COLLECTOR_PERCENT("garbage collection", false),
    CHECKPOINTS_PERCENT("checkpoints", false),
    DISK_PERCENT("journal syncs", false),
    SOCKETS_PERCENT("sockets", false),
    WAKING_PERCENT("waking threads", false),
    CLIENT_PERCENT("client", false),
    REPLICA_PERCENT("log and state", false),
    SERVER_PERCENT("rest of the server", false);

    private final String label;
    private final boolean isMoreBetter;

    Figure(String label, boolean isMoreBetter) {
        this.label = label;
        this.isMoreBetter = isMoreBetter;
    }

    /** Whether a large number is good. */
    public boolean isMoreBetter() {
        return isMoreBetter;
    }

    /** Whether a report shows the worst turn. A median would hide harm that only one turn did. */
    public boolean showsWorstTurn() {
        return this == FAILURES || this == LONGEST_MS || this == LEADER_CHANGES || this == LOST_SESSIONS;
    }

    @Override
    public String toString() {
        return label;
    }
}
