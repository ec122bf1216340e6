package io.lockservice.server.http.connection;

import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;

/** Limits the memory of the requests that an HTTP server holds at once. Threading: one event loop. */
public final class BodyRoom {
    /** A body up to this length needs no room, so that large ones cannot keep out keep-alives. The limits on requests cover it. */
    public static final int SMALL_BYTES = 512;

    private final long mostBytes;
    private long pendingBytes;

    /** An empty room. Whatever exceeds {@code mostBytes} is refused as overload. */
    public BodyRoom(long mostBytes) {
        this.mostBytes = mostBytes;
    }

    /** Reserves memory. Returns false if that would exceed the limit. Always succeeds if nothing else is reserved. */
    public boolean take(int bytes) {
        if (pendingBytes > 0 && pendingBytes + bytes > mostBytes) {
            return false;
        }
        pendingBytes += bytes;
        return true;
    }

    /** Releases memory. */
    public void give(int bytes) {
        pendingBytes -= bytes;
    }

    /** The reserved memory in bytes. */
    public long taken() {
        return pendingBytes;
    }

    /** The problem for a request body that exceeds the limit. */
    public static Problem noRoom() {
        return new Problem(
                ProblemCode.OVERLOADED, "too many large requests at once; nothing was done, try again later");
    }
}
