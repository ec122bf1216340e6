package io.lockservice.zookeeper;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.ConnectResponse;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.ExistsRequest;
import org.apache.zookeeper.proto.ExistsResponse;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.proto.RequestHeader;
import org.apache.zookeeper.proto.WatcherEvent;
import org.jspecify.annotations.Nullable;

/** A connection that speaks ZooKeeper's protocol and does nothing by itself: it neither pings nor reconnects. */
final class Wire implements AutoCloseable {
    static final int NOTIFICATION = -1;
    private static final int PING = -2;
    private static final int PATIENCE_MS = 60_000;

    private final Socket socket = new Socket();
    private final DataInputStream in;
    private final List<Notification> notifications = new ArrayList<>();
    private final ConnectResponse session = new ConnectResponse();
    private int lastXid;
    private long highestZxid;

    /** {@code text} is the type and the path. */
    record Notification(String text, long zxid) {}

    /** A frame from the server. */
    record Frame(ReplyHeader header, BinaryInputArchive body) {
        Code code() {
            return Code.get(header.getErr());
        }

        <T extends Record> T as(T record) throws IOException {
            assertEquals(Code.OK, code());
            record.deserialize(body, "");
            return record;
        }
    }

    /** Connects to {@code host:port}, and sends nothing. */
    Wire(String server) throws IOException {
        int colon = server.lastIndexOf(':');
        socket.connect(
                new InetSocketAddress(server.substring(0, colon), Integer.parseInt(server.substring(colon + 1))));
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(PATIENCE_MS);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), 1_024));
    }

    /** Opens a session. */
    static Wire open(String server, int timeoutMs) throws IOException {
        return new Wire(server).shake(new ConnectRequest(0, 0, timeoutMs, 0, new byte[16], false));
    }

    /** Opens or resumes a session with this request. */
    static Wire open(String server, ConnectRequest request) throws IOException {
        return new Wire(server).shake(request);
    }

    /** The answer to a four-letter word. */
    static String word(String server, String word) throws IOException {
        try (Wire wire = new Wire(server)) {
            wire.write(word.getBytes(StandardCharsets.US_ASCII));
            return wire.rest();
        }
    }

    /** Takes a session over from another connection. If it has expired, the new {@link #session} has the timeout 0. */
    static Wire resume(String server, ConnectResponse session) throws IOException {
        return new Wire(server)
                .shake(new ConnectRequest(
                        0, 0, session.getTimeOut(), session.getSessionId(), session.getPasswd(), false));
    }

    private Wire shake(ConnectRequest request) throws IOException {
        write(frame(request));
        session.deserialize(read(), "");
        return this;
    }

    ConnectResponse session() {
        return session;
    }

    static byte[] frame(@Nullable Record... records) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        BinaryOutputArchive out = BinaryOutputArchive.getArchive(bytes);
        out.writeInt(0, "");
        for (Record each : records) {
            if (each != null) {
                each.serialize(out, "");
            }
        }
        return ByteBuffer.wrap(bytes.toByteArray())
                .putInt(0, bytes.size() - Integer.BYTES)
                .array();
    }

    void write(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    /** Sends a request without waiting, and returns its number. */
    int send(int op, @Nullable Record request) throws IOException {
        int xid = op == OpCode.ping ? PING : ++lastXid;
        write(frame(new RequestHeader(xid, op), request));
        return xid;
    }

    private BinaryInputArchive read() throws IOException {
        byte[] bytes = new byte[in.readInt()];
        in.readFully(bytes);
        return BinaryInputArchive.getArchive(new ByteArrayInputStream(bytes));
    }

    /** The next reply. The notifications before it go to {@link #takeNotifications}. */
    Frame reply() throws IOException {
        while (true) {
            Frame frame = new Frame(new ReplyHeader(), read());
            frame.header().deserialize(frame.body(), "");
            highestZxid = Math.max(highestZxid, frame.header().getZxid());
            if (frame.header().getXid() != NOTIFICATION) {
                return frame;
            }
            WatchedEvent event = new WatchedEvent(frame.as(new WatcherEvent()), 0);
            notifications.add(new Notification(
                    event.getType() + " " + event.getPath(), frame.header().getZxid()));
        }
    }

    Frame call(int op, @Nullable Record request) throws IOException {
        int xid = send(op, request);
        Frame reply = reply();
        assertEquals(xid, reply.header().getXid());
        return reply;
    }

    Frame create(String path, String data, CreateMode mode) throws IOException {
        return call(
                OpCode.create,
                new CreateRequest(path, data.getBytes(StandardCharsets.UTF_8), Ids.OPEN_ACL_UNSAFE, mode.toFlag()));
    }

    Stat stat(String path, boolean watches) throws IOException {
        return call(OpCode.exists, new ExistsRequest(path, watches))
                .as(new ExistsResponse())
                .getStat();
    }

    /** The notifications since the last call, such as {@code NodeCreated /a}. */
    List<String> takeNotifications() {
        return takeWithZxids().stream().map(Notification::text).toList();
    }

    /** The highest zxid in any frame from the server. */
    long highestZxid() {
        return highestZxid;
    }

    /** Ends the connection, and waits until the server has noticed. */
    void leave() throws IOException {
        socket.shutdownOutput();
        rest();
    }

    List<Notification> takeWithZxids() {
        List<Notification> all = List.copyOf(notifications);
        notifications.clear();
        return all;
    }

    /** Waits for a reply, or until the server ends the connection. Returns whether there was a reply. */
    boolean replyOrEnd() throws IOException {
        try {
            reply();
            return true;
        } catch (EOFException | SocketException ended) {
            return false;
        }
    }

    /** Reads until the server ends the connection. */
    String rest() throws IOException {
        try {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (SocketException reset) {
            return "";
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
