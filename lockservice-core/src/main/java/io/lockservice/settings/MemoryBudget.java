package io.lockservice.settings;

/**
 * The division of a replica's heap. {@code MemoryBudgetTest} adds up all parts, so a new one must be taken from the others. All sizes are
 * bytes.
 *
 * <p>The core knows only the limit for the state, and a leader uses that of the smallest member. So the parts of the core follow that
 * limit, and those of the HTTP server follow the heap.
 */
public record MemoryBudget(long heapBytes) {
    /** What a connection with an open request takes. */
    public static final int CONNECTION_BYTES = 12 << 10;

    private static final long MIB = 1 << 20;
    private static final long MAX_BYTES = 64 * MIB;

    /** The limit for the state. In a small heap the program itself needs most of the memory. */
    public long stateBytes() {
        return Math.max(heapBytes / 8, (heapBytes - 96 * MIB) / 2);
    }

    /** For each of these: the log for peers, the log that cannot be applied yet, the lists of one step, and writes that wait for cache invalidations. */
    public static long bufferBytes(long stateBytes) {
        return part(stateBytes, MIB);
    }

    /** For the log that waits for the disk. With less, a healthy disk would seem to be behind. */
    public static long unsyncedBytes(long stateBytes) {
        return Math.max(8 * MIB, bufferBytes(stateBytes));
    }

    /** For the open calls of the gateway. */
    public static long callBytes(long stateBytes) {
        return part(stateBytes, 8 * MIB);
    }

    /** For the leader's records of cache entries. */
    public static long copyBytes(long stateBytes) {
        return Math.min(stateBytes / 4, MIB + stateBytes / 16);
    }

    private static long part(long stateBytes, long fixedBytes) {
        return Math.min(stateBytes / 4, fixedBytes + stateBytes / 32);
    }

    /** For the bodies and long headers of requests that are not answered yet. Reading a body takes up to twice its length. */
    public long bodyBytes() {
        return Math.min(MAX_BYTES, heapBytes / 64);
    }

    /** For replies that clients have not received yet. Replies that cannot be refused may take as much again. */
    public long replyBytes() {
        return Math.min(MAX_BYTES, heapBytes / 64);
    }

    /** For requests whose headers have not arrived in full, or that wait behind another one on their connection. */
    public long headBytes() {
        return heapBytes / 256;
    }

    /** For the open requests of all channels, without keep-alives. */
    public long channelRequestBytes() {
        return heapBytes / 64;
    }

    /** For the open keep-alives of all channels. */
    public long channelKeepAliveBytes() {
        return forClients(32, 8);
    }

    /** For watches that a replica keeps itself. A program can have one for each node, and depends on them like on its connection. They are not in the sum of all parts, because only a replica with a further port has them. */
    public long watchBytes() {
        return forClients(128, 8);
    }

    /** For the JSON of services that is kept for the next reply. */
    public long encodedServicesBytes() {
        return Math.min(8 * MIB, heapBytes / 256);
    }

    /** For each of these: the recent status changes of instances, and their departures. */
    public long statusHistoryBytes() {
        return Math.min(16 * MIB, heapBytes / 512);
    }

    /** How many connections may be open. */
    public int connections() {
        return (int) Math.min(Integer.MAX_VALUE, forClients(16, 4) / CONNECTION_BYTES);
    }

    /**
     * A refused connection or keep-alive costs a program its locks, and a cell with many clients often has little state. So these
     * get a larger share of what a heap has beyond 128 MiB. There they may need room that the state has not used.
     */
    private long forClients(int divisor, int divisorBeyond) {
        long firstBytes = Math.min(heapBytes, 128 * MIB);
        return firstBytes / divisor + (heapBytes - firstBytes) / divisorBeyond;
    }
}
