package io.lockservice.server.http.channel;

import java.util.ArrayDeque;
import java.util.Deque;

/** Sends the messages that are subject to flow control, and keeps them while the window is full. Not thread-safe. */
final class Outgoing {
    private final Link link;
    private final int windowBytes;
    private final Deque<byte[]> waiting = new ArrayDeque<>();
    private long waitingBytes;
    private long underWayBytes;

    Outgoing(Link link, int windowBytes) {
        this.link = link;
        this.windowBytes = windowBytes;
    }

    /** Sends a message as soon as the window allows it. Messages stay in order. */
    void send(byte[] text) {
        if (!link.isOpen()) {
            return;
        }
        int bytes = text.length;
        if (waiting.isEmpty() && underWayBytes + bytes <= windowBytes) {
            underWayBytes += bytes;
            link.send(text);
        } else {
            waitingBytes += bytes;
            waiting.add(text);
            link.unread().waits(bytes);
        }
    }

    /** Adds credit from the client. Returns false if the credit exceeds the bytes that are under way. */
    boolean giveBack(long bytes) {
        if (bytes > underWayBytes) {
            return false;
        }
        underWayBytes -= bytes;
        for (byte[] next = waiting.peek();
                next != null && underWayBytes + next.length <= windowBytes;
                next = waiting.peek()) {
            waiting.remove();
            waitingBytes -= next.length;
            link.unread().sent(next.length);
            underWayBytes += next.length;
            link.send(next);
        }
        return true;
    }

    /** How many bytes wait for the client's credit. */
    long waitingBytes() {
        return waitingBytes;
    }

    /** Drops all waiting messages. */
    void drop() {
        waiting.clear();
        link.unread().sent(waitingBytes);
        waitingBytes = 0;
    }
}
