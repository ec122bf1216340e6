package io.lockservice.server.admission;

import io.lockservice.cell.repeat.Outcome;
import io.vertx.core.buffer.Buffer;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;

/** As much of ZooKeeper's protocol as these tests need. */
final class ZooKeeperClient implements PortClient {
    private static final int DELETE = 2;
    private static final int EXISTS = 3;
    private static final int GET_DATA = 4;
    private static final int SET_DATA = 5;
    private static final int MULTI = 14;
    private static final int MULTI_READ = 22;
    private static final int AUTH = 100;
    private static final int ERROR = -1;
    private static final int PING_XID = -2;
    private static final int ANY_VERSION = -1;
    private static final int TIMEOUT_MS = 600_000;
    private static final int HEADER_BYTES = 16;

    private final Socket socket;
    private final DataInputStream in;
    private int lastOp;
    private byte[] rest = {};

    /** Opens a session. */
    ZooKeeperClient(Socket socket) throws IOException {
        this(socket, TIMEOUT_MS);
    }

    ZooKeeperClient(Socket socket, int timeoutMs) throws IOException {
        this.socket = socket;
        this.in = new DataInputStream(socket.getInputStream());
        Buffer connect =
                Buffer.buffer().appendInt(0).appendLong(0).appendInt(timeoutMs).appendLong(0);
        socket.getOutputStream()
                .write(sized(connect.appendBuffer(sized(Buffer.buffer(new byte[16]))))
                        .getBytes());
        receive();
    }

    private static Buffer sized(Buffer bytes) {
        return Buffer.buffer().appendInt(bytes.length()).appendBuffer(bytes);
    }

    private static Buffer path(String path) {
        return sized(Buffer.buffer(path));
    }

    private static Buffer get(String path, boolean watches) {
        return path(path).appendByte((byte) (watches ? 1 : 0));
    }

    private static Buffer set(String path, int bytes) {
        return path(path).appendBuffer(sized(Buffer.buffer(new byte[bytes]))).appendInt(ANY_VERSION);
    }

    private static Buffer multi(int op, List<Buffer> parts) {
        Buffer all = Buffer.buffer();
        parts.forEach(
                part -> all.appendInt(op).appendByte((byte) 0).appendInt(ERROR).appendBuffer(part));
        return all.appendInt(ERROR).appendByte((byte) 1).appendInt(ERROR);
    }

    private byte[] frame(int op, Buffer body) {
        lastOp = op;
        return sized(Buffer.buffer().appendInt(1).appendInt(op).appendBuffer(body))
                .getBytes();
    }

    private PortClient send(int op, Buffer body) throws IOException {
        socket.getOutputStream().write(frame(op, body));
        return this;
    }

    private Buffer receive() throws IOException {
        return Buffer.buffer(in.readNBytes(in.readInt()));
    }

    /** Reads, and begins a frame of this length. The reply to the read shows that the replica has seen the length. */
    PortClient readAndAnnounce(String path, int length) throws IOException {
        socket.getOutputStream()
                .write(Buffer.buffer(frame(GET_DATA, get(path, false)))
                        .appendInt(length)
                        .getBytes());
        return this;
    }

    boolean receivesPingReply() throws IOException {
        return receive().getInt(0) == PING_XID;
    }

    PortClient login(String secret) throws IOException {
        return send(
                AUTH, Buffer.buffer().appendInt(0).appendBuffer(path("digest")).appendBuffer(path(secret)));
    }

    @Override
    public PortClient read(String path) throws IOException {
        return send(GET_DATA, get(path, false));
    }

    @Override
    public void readOften(String path, int times) throws IOException {
        send(MULTI_READ, multi(GET_DATA, Collections.nCopies(times, get(path, false))));
    }

    @Override
    public void beginWrite(String path, int bytes) throws IOException {
        beginWrite(path, bytes, 1);
    }

    void beginWrite(String path, int bytes, int restBytes) throws IOException {
        byte[] frame = frame(SET_DATA, set(path, bytes));
        socket.getOutputStream().write(frame, 0, frame.length - restBytes);
        rest = Arrays.copyOfRange(frame, frame.length - restBytes, frame.length);
    }

    @Override
    public PortClient finishWrite() throws IOException {
        socket.getOutputStream().write(rest);
        return this;
    }

    @Override
    public PortClient writeAll(List<String> paths) throws IOException {
        return send(
                MULTI, multi(SET_DATA, paths.stream().map(path -> set(path, 0)).toList()));
    }

    @Override
    public PortClient delete(String path) throws IOException {
        return send(MULTI, multi(DELETE, List.of(path(path).appendInt(ANY_VERSION))));
    }

    @Override
    public PortClient watch(String path) throws IOException {
        return send(EXISTS, get(path, true));
    }

    @Override
    public Outcome outcome() throws IOException {
        Buffer reply = receive();
        while (reply.getInt(0) == PING_XID) {
            reply = receive();
        }
        int code = reply.getInt(HEADER_BYTES - Integer.BYTES);
        // In a multi that has failed, the first part with a code is the cause.
        for (int at = HEADER_BYTES;
                lastOp == MULTI && code == 0 && reply.getInt(at) == ERROR && reply.getByte(at + 4) == 0;
                at += 13) {
            code = reply.getInt(at + 5);
        }
        return switch (code) {
            case 0 -> Outcome.DONE;
            case -102 -> Outcome.DENIED;
            case -8 -> Outcome.INVALID;
            case -125 -> Outcome.QUOTA;
            default -> throw new AssertionError("the code " + code);
        };
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
