package io.lockservice.server.channel;

import io.vertx.core.buffer.Buffer;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A WebSocket client (RFC 6455) with which a test sends any frames, and reads only when it wants to. Not thread-safe, but one
 * thread may write while another reads.
 */
public final class WebSocketWire implements AutoCloseable {
    public static final int CONTINUATION = 0;
    public static final int TEXT = 1;
    public static final int BINARY = 2;
    public static final int CLOSE = 8;
    public static final int PING = 9;
    public static final int PONG = 10;

    private static final int READ_TIMEOUT_MS = 10_000;
    private static final int BUFFER_BYTES = 1 << 16;
    private static final int FINAL = 0x80;
    private static final int MASKED = 0x80;
    private static final int TWO_BYTES = 126;
    private static final int EIGHT_BYTES = 127;
    private static final byte[] MASK = {0x11, 0x22, 0x33, 0x44};

    private final Socket socket;
    private final DataInputStream in;
    private final OutputStream out;

    /** A received frame. */
    public record Frame(int opcode, Buffer payload) {
        public String text() {
            return payload.toString(StandardCharsets.UTF_8);
        }

        /** The status code of a close frame. */
        public int closeCode() {
            return payload.length() < 2 ? 1005 : payload.getShort(0);
        }
    }

    /** Connects to the host and port of {@code url}. */
    public WebSocketWire(String url) throws IOException {
        this(new Socket(URI.create(url).getHost(), URI.create(url).getPort()));
    }

    /** Uses a socket that is connected. */
    public WebSocketWire(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout(READ_TIMEOUT_MS);
        socket.setTcpNoDelay(true);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES));
        out = new BufferedOutputStream(socket.getOutputStream(), BUFFER_BYTES);
    }

    /** Does the usual handshake, with these additional headers. */
    public void open(String... headers) throws IOException {
        Stream<String> usual = Stream.of(
                "Upgrade: websocket",
                "Connection: Upgrade",
                "Sec-WebSocket-Version: 13",
                "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==",
                "Sec-WebSocket-Protocol: lockservice.v1");
        List<String> head = handshake(Stream.concat(usual, Stream.of(headers)).toArray(String[]::new));
        if (!head.get(0).startsWith("HTTP/1.1 101 ")) {
            throw new IOException("no channel: " + head);
        }
    }

    /** Sends a request with these headers, and returns the first line and the headers of the answer. */
    public List<String> handshake(String... headers) throws IOException {
        StringBuilder head = new StringBuilder("GET /v1/channel HTTP/1.1\r\nHost: localhost\r\n");
        for (String header : headers) {
            head.append(header).append("\r\n");
        }
        out.write(head.append("\r\n").toString().getBytes(StandardCharsets.ISO_8859_1));
        out.flush();
        List<String> lines = new ArrayList<>();
        for (String line = line(in); !line.isEmpty(); line = line(in)) {
            lines.add(line);
        }
        return lines;
    }

    private static String line(InputStream in) throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new IOException("closed after '" + line + "'");
            }
            if (next != '\r') {
                line.write(next);
            }
        }
        return line.toString(StandardCharsets.ISO_8859_1);
    }

    /** Reads the given number of bytes of the body after a refused handshake. */
    public String body(int bytes) throws IOException {
        return new String(in.readNBytes(bytes), StandardCharsets.UTF_8);
    }

    /** Writes a frame, which is sent with the next flush. */
    public void write(int opcode, boolean isFinal, byte[] payload) throws IOException {
        out.write(opcode | (isFinal ? FINAL : 0));
        if (payload.length < TWO_BYTES) {
            out.write(MASKED | payload.length);
        } else if (payload.length < 1 << 16) {
            out.write(MASKED | TWO_BYTES);
            out.write(ByteBuffer.allocate(2).putShort((short) payload.length).array());
        } else {
            out.write(MASKED | EIGHT_BYTES);
            out.write(ByteBuffer.allocate(8).putLong(payload.length).array());
        }
        out.write(MASK);
        byte[] masked = new byte[payload.length];
        for (int i = 0; i < payload.length; i++) {
            masked[i] = (byte) (payload[i] ^ MASK[i & 3]);
        }
        out.write(masked);
    }

    public void flush() throws IOException {
        out.flush();
    }

    public void send(int opcode, boolean isFinal, byte[] payload) throws IOException {
        write(opcode, isFinal, payload);
        flush();
    }

    /** Waits for the next frame. The replica sends each message in one frame. */
    public Frame read() throws IOException {
        int first = in.readUnsignedByte();
        int second = in.readUnsignedByte();
        long length = second;
        if (second == TWO_BYTES) {
            length = in.readUnsignedShort();
        } else if (second == EIGHT_BYTES) {
            length = in.readLong();
        }
        return new Frame(first & 0xF, Buffer.buffer(in.readNBytes((int) length)));
    }

    /** Whether the connection ends without another frame. */
    public boolean isAtEnd() throws IOException {
        try {
            return in.read() < 0;
        } catch (java.net.SocketTimeoutException e) {
            throw e;
        } catch (IOException reset) {
            return true;
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
