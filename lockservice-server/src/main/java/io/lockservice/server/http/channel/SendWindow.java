package io.lockservice.server.http.channel;

import java.util.ArrayDeque;
import java.util.Deque;

/** Sends the messages that are subject to flow control, and keeps them while the window is full. Not thread-safe. */
final class SendWindow {
    private final WebSocketConnection connection;
    private final int windowBytes;
    private final Deque<byte[]> waiting = new ArrayDeque<>();
    private long waitingBytes;
    private long inFlightBytes;

    SendWindow(WebSocketConnection connection, int windowBytes) {
        this.connection = connection;
        this.windowBytes = windowBytes;
    }

    /** Sends a message as soon as the window allows it. Messages stay in order. */
    void send(byte[] text) {
        if (!connection.isOpen()) {
            return;
        }
        int bytes = text.length;
        if (hasRoom(bytes)) {
            inFlightBytes += bytes;
            connection.send(text);
        } else {
            waitingBytes += bytes;
            waiting.add(text);
            connection.unread().waits(bytes);
        }
    }

    /** Whether a message of this length would be sent at once. */
    boolean hasRoom(int bytes) {
        return waiting.isEmpty() && inFlightBytes + bytes <= windowBytes;
    }

    /** Adds credit from the client. Returns false if the credit exceeds the bytes that are in flight. */
    boolean giveBack(long bytes) {
        if (bytes > inFlightBytes) {
            return false;
        }
        inFlightBytes -= bytes;
        connection.unread().sent(0);
        for (byte[] next = waiting.peek();
                next != null && inFlightBytes + next.length <= windowBytes;
                next = waiting.peek()) {
            waiting.remove();
            waitingBytes -= next.length;
            connection.unread().sent(next.length);
            inFlightBytes += next.length;
            connection.send(next);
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
        connection.unread().sent(waitingBytes);
        waitingBytes = 0;
    }
}
