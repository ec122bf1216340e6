package io.lockservice.server.zookeeper;

/** A request of a client that has no reply yet. */
final class Call {
    private final byte[] frame;
    private final int xid;
    private final int op;
    private final long arrivedNanos = System.nanoTime();
    private boolean isCounted;

    Call(byte[] frame) {
        FrameReader header = new FrameReader(frame);
        this.frame = frame;
        xid = header.int32();
        op = header.int32();
    }

    int xid() {
        return xid;
    }

    int op() {
        return op;
    }

    /** Reads the request from the end of its header. */
    FrameReader body() {
        FrameReader in = new FrameReader(frame);
        in.int64();
        return in;
    }

    /** Counts it for the client's rate, only once however often it is tried. Returns false if it has to wait. */
    boolean count(Guest guest, int requests) {
        isCounted = isCounted || guest.count(requests);
        return isCounted;
    }

    /** About the heap that it takes. */
    int bytes() {
        return 64 + frame.length;
    }

    long ageNanos() {
        return System.nanoTime() - arrivedNanos;
    }

    long ageMs() {
        return ageNanos() / 1_000_000;
    }
}
