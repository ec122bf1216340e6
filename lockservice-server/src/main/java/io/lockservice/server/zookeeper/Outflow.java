package io.lockservice.server.zookeeper;

import io.lockservice.share.ReplyMemory;
import io.lockservice.share.Tenant;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** What goes to one client. It is gathered, so that many replies take one system call, and it counts until the client has taken it. */
final class Outflow {
    /** No more requests are answered while this much waits. */
    private static final int FULL_BYTES = 64 << 10;

    /** Notifications cannot wait, so a client that does not read them is cut off. */
    private static final int MOST_BYTES = 32 << 20;

    /** About the heap that each write takes besides its bytes, until the socket has taken it. */
    private static final int WRITE_BYTES = 256;

    private final Port port;
    private final NetSocket socket;
    private final ReplyMemory.Reader room;
    private final long mostBytes;
    private final Runnable onRoom;
    private final Consumer<Hangup> onEnd;
    private final List<Buffer> gathered = new ArrayList<>(1);
    private long bytes;
    private boolean isOver;

    /** {@code onRoom} runs when it is no longer full, and {@code onEnd} when the connection has to end. */
    Outflow(Port port, NetSocket socket, Tenant tenant, Runnable onRoom, Consumer<Hangup> onEnd) {
        this.port = port;
        this.socket = socket;
        this.onRoom = onRoom;
        this.onEnd = onEnd;
        this.room = port.replies().reader(tenant, this::cutOff);
        this.mostBytes = Math.min(MOST_BYTES, port.replies().shares().limit());
    }

    private void cutOff() {
        onEnd.accept(new Hangup("the client does not read its replies and notifications"));
    }

    void add(Buffer frame) {
        if (isOver) {
            return;
        } else if (bytes > mostBytes + frame.length() && frame.length() < FULL_BYTES) {
            cutOff();
            return;
        }
        // With TLS, each frame needs a record of its own: kazoo reads one frame, and then waits for its socket.
        int more = frame.length();
        if (gathered.isEmpty() || socket.isSsl()) {
            gathered.add(Buffer.buffer(frame.length()));
            more += WRITE_BYTES;
        }
        gathered.get(gathered.size() - 1).appendBuffer(frame);
        bytes += more;
        port.traffic().countSent();
        room.waits(more);
    }

    boolean isFull() {
        return bytes >= FULL_BYTES;
    }

    void flush() {
        List<Buffer> all = List.copyOf(gathered);
        gathered.clear();
        all.forEach(this::write);
    }

    private void write(Buffer frames) {
        int length = frames.length() + WRITE_BYTES;
        socket.write(frames).onSuccess(written -> {
            boolean wasFull = isFull();
            bytes -= length;
            room.sent(length);
            if (wasFull && !isFull()) {
                // A later turn, so that one client with many reads does not keep the event loop.
                port.vertx().runOnContext(later -> onRoom.run());
            }
        });
    }

    /** Sends what is there, and then ends the connection. */
    void end() {
        flush();
        onEnd.accept(new Hangup("all is said", false));
    }

    /** The connection has ended. */
    void close() {
        isOver = true;
        gathered.clear();
        room.gone();
    }
}
