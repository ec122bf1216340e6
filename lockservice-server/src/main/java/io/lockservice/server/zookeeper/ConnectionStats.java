package io.lockservice.server.zookeeper;

import io.lockservice.server.zookeeper.wire.OpCode;

/** What the words {@code stat} and {@code cons} report of one connection. */
final class ConnectionStats {
    private final long openedMs = System.currentTimeMillis();
    private long received;
    private long sent;
    private int queued;
    private long answered;
    private int lastOp;
    private int lastXid;
    private long lastZxid;
    private long lastReplyMs;
    private long lastMs;
    private long leastMs;
    private long mostMs;
    private long sumMs;

    void countReceived() {
        received++;
    }

    void countSent() {
        sent++;
    }

    /** The number of requests without a reply has changed. */
    void countQueued(int change) {
        queued += change;
    }

    int queued() {
        return queued;
    }

    void countAnswered(int op, int xid, long zxid, long nanos) {
        lastOp = op;
        // Pings, logins and the like have fixed negative numbers.
        lastXid = xid < 0 ? lastXid : xid;
        lastZxid = Math.max(lastZxid, zxid);
        lastReplyMs = System.currentTimeMillis();
        lastMs = nanos / 1_000_000;
        leastMs = answered++ == 0 ? lastMs : Math.min(leastMs, lastMs);
        mostMs = Math.max(mostMs, lastMs);
        sumMs += lastMs;
    }

    /** The highest zxid that a reply has had; 0 before the first. */
    long lastZxid() {
        return lastZxid;
    }

    String counts() {
        return "queued=" + queued + ",recved=" + received + ",sent=" + sent;
    }

    /** What follows the {@link #counts} if the connection has a session. */
    String details(long session, int timeoutMs) {
        return ",sid=0x" + Long.toHexString(session) + ",lop=" + lastOperation() + ",est=" + openedMs + ",to="
                + timeoutMs
                + ",lcxid=0x" + Integer.toHexString(lastXid) + ",lzxid=0x" + Long.toHexString(lastZxid)
                + ",lresp=" + lastReplyMs + ",llat=" + lastMs + ",minlat=" + leastMs
                + ",avglat=" + sumMs / Math.max(1, answered) + ",maxlat=" + mostMs;
    }

    private String lastOperation() {
        return switch (lastOp) {
            case 0 -> "SESS";
            case OpCode.CREATE, OpCode.CREATE_2, OpCode.CREATE_CONTAINER -> "CREA";
            case OpCode.DELETE -> "DELE";
            case OpCode.EXISTS -> "EXIS";
            case OpCode.GET_DATA -> "GETD";
            case OpCode.SET_DATA -> "SETD";
            case OpCode.GET_ACL -> "GETA";
            case OpCode.SET_ACL -> "SETA";
            case OpCode.GET_CHILDREN, OpCode.GET_CHILDREN_2 -> "GETC";
            case OpCode.SYNC -> "SYNC";
            case OpCode.PING -> "PING";
            case OpCode.MULTI -> "MULT";
            case OpCode.SET_WATCHES, OpCode.SET_WATCHES_2 -> "SETW";
            default -> "NA";
        };
    }
}
