package io.lockservice.server.zookeeper;

import io.lockservice.check.Check;
import io.lockservice.server.admission.Caller;
import io.lockservice.server.admission.ReplyQueue;
import io.lockservice.server.driver.LoopThrottler;
import io.lockservice.server.zookeeper.ZooKeeperPort.PortContext;
import io.lockservice.server.zookeeper.wire.Disconnect;
import io.lockservice.server.zookeeper.wire.FrameWriter;
import io.lockservice.server.zookeeper.wire.Reason;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What goes to one client. It is gathered, so that many replies take one system call, and it counts until the client has taken it. */
final class ReplyBuffer {
    /** No more requests are answered while this much waits. */
    private static final int FULL_BYTES = 64 << 10;

    /** Notifications cannot wait, so a client that does not read them is cut off. */
    private static final int MAX_BYTES = 32 << 20;

    /** About the heap that each write takes besides its bytes, until the socket has taken it. */
    private static final int WRITE_BYTES = 256;

    private final PortContext port;
    private final NetSocket socket;
    private final boolean hasTls;
    private final ReplyQueue.Reader room;
    private final long mostBytes;
    private final Runnable onRoom;
    private final Consumer<Disconnect> onEnd;
    private final List<Buffer> gathered = new ArrayList<>(1);
    private long bytes;
    private boolean isOver;

    /** The reply that goes out piece by piece, as the client takes it. The gathered frames come after it. */
    private @Nullable FrameWriter longReply;

    /** The frames before the long reply, until a flush has begun to send it. */
    private @Nullable List<Buffer> beforeLongReply;

    /** When it became full, or the client last took something from it while it was. */
    private long progressNanos;

    /** {@code onRoom} runs when it is no longer full, and {@code onEnd} when the connection has to end. */
    ReplyBuffer(
            PortContext port,
            NetSocket socket,
            boolean hasTls,
            Caller caller,
            Runnable onRoom,
            Consumer<Disconnect> onEnd) {
        this.port = port;
        this.socket = socket;
        this.hasTls = hasTls;
        this.onRoom = onRoom;
        this.onEnd = onEnd;
        this.room = caller.replies();
        room.onCutOff(this::cutOff);
        this.mostBytes = Math.min(MAX_BYTES, port.mostUnreadBytes());
    }

    private void cutOff() {
        onEnd.accept(new Disconnect(
                Reason.UNREAD_REPLIES,
                "the client does not read its responses and notifications; check the client, or give the replica more heap"
                        + " (-Xmx)"));
    }

    /** Adds a reply. Call it only if there was room after the last one. */
    void add(FrameWriter reply) {
        if (!reply.isLong()) {
            add(reply.toBuffer());
        } else if (!isOver) {
            Check.that(longReply == null, "a long reply leaves no room for the next");
            progressNanos = isFull() ? progressNanos : System.nanoTime();
            longReply = reply;
            beforeLongReply = takeGathered();
            port.stats().countSent();
            room.waits(reply.length());
        }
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
        if (gathered.isEmpty() || hasTls) {
            gathered.add(Buffer.buffer(frame.length()));
            more += WRITE_BYTES;
        }
        gathered.getLast().appendBuffer(frame);
        if (!isFull() && bytes + more >= FULL_BYTES) {
            progressNanos = System.nanoTime();
        }
        bytes += more;
        port.stats().countSent();
        room.waits(more);
    }

    boolean isFull() {
        return bytes >= FULL_BYTES || longReply != null;
    }

    /** Cuts off a client that has taken nothing from a full buffer since then. Others may wait for its memory. */
    void checkProgress(long sinceNanos) {
        if (isFull() && progressNanos - sinceNanos < 0) {
            cutOff();
        }
    }

    void flush() {
        List<Buffer> before = beforeLongReply;
        if (longReply == null) {
            takeGathered().forEach(frames -> write(frames, () -> {}));
        } else if (before != null) {
            beforeLongReply = null;
            before.forEach(frames -> write(frames, () -> {}));
            writePiece();
        }
    }

    private List<Buffer> takeGathered() {
        List<Buffer> all = List.copyOf(gathered);
        gathered.clear();
        return all;
    }

    private void writePiece() {
        Buffer piece = longReply == null ? null : longReply.nextPiece();
        if (piece == null) {
            longReply = null;
            onRoom.run();
            return;
        }
        bytes += piece.length() + WRITE_BYTES;
        room.waits(WRITE_BYTES);
        write(piece, () -> LoopThrottler.afterSockets(this::writePiece));
    }

    private void write(Buffer frames, Runnable next) {
        int length = frames.length() + WRITE_BYTES;
        int at = 0;
        for (; frames.length() - at > ReplyQueue.PART_BYTES; at += ReplyQueue.PART_BYTES) {
            socket.write(frames.slice(at, at + ReplyQueue.PART_BYTES)).onSuccess(_ -> {
                progressNanos = System.nanoTime();
                room.sent(0);
            });
        }
        socket.write(at == 0 ? frames : frames.slice(at, frames.length())).onSuccess(_ -> {
            boolean wasFull = isFull();
            bytes -= length;
            room.sent(length);
            if (isFull()) {
                progressNanos = System.nanoTime();
            } else if (wasFull) {
                // A later turn, so that one client with many reads does not keep the event loop.
                port.vertx().runOnContext(_ -> onRoom.run());
            }
            next.run();
        });
    }

    /** Sends what is there, and then ends the connection. */
    void end(Disconnect cause) {
        flush();
        onEnd.accept(cause);
    }

    /** The connection has ended. */
    void close() {
        isOver = true;
        longReply = null;
        beforeLongReply = null;
        gathered.clear();
        room.gone();
    }
}
