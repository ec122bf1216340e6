package io.lockservice.client.languages;

import static io.lockservice.process.Capability.LINUX;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.process.Needs;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Python, Go and Node end a channel with a Close frame, as RFC 6455 demands. The test acts as the replica. */
@Tag("long")
@Needs(LINUX)
class CloseFramesTest {
    private static final int TEXT = 1;
    private static final int CLOSE = 8;
    private static final int NORMAL_CLOSURE = 1000;
    private static final Duration PATIENT = Duration.ofSeconds(60);
    private static final String HELLO = "{\"hello\":{\"windowBytes\":1048576,\"maxRequests\":100}}";

    private record Frame(int opcode, ByteBuffer payload) {}

    @ParameterizedTest
    @CsvSource({"PYTHON, true", "PYTHON, false", "GO, true", "GO, false", "NODE, true", "NODE, false"})
    void aChannelEndsWithACloseFrame(Language language, boolean doesReplicaClose) throws Exception {
        try (ServerSocket replica = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            Map<String, String> variables = Map.of("LOCKSERVICE_CELL", "http://127.0.0.1:" + replica.getLocalPort());
            replica.setSoTimeout((int) PATIENT.toMillis());
            try (Driver driver =
                    new Driver(language, language.sources(), new Driver.Settings(PATIENT, PATIENT, variables))) {
                driver.send("get", "/v1/whoami");
                try (Socket channel = replica.accept()) {
                    channel.setSoTimeout((int) PATIENT.toMillis());
                    DataInputStream in = new DataInputStream(channel.getInputStream());
                    upgrade(in, channel.getOutputStream());
                    Frame frame = read(in);
                    if (doesReplicaClose) {
                        write(channel.getOutputStream(), CLOSE, new byte[] {0x03, (byte) 0xe9});
                    } else {
                        driver.send("close");
                    }
                    while (frame.opcode() != CLOSE) {
                        frame = read(in);
                    }
                    assertEquals(NORMAL_CLOSURE, frame.payload().getShort());
                    assertEquals(-1, in.read());
                }
            }
        }
    }

    private static void upgrade(DataInputStream in, OutputStream out) throws Exception {
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            head.append((char) in.readUnsignedByte());
        }
        String key = head.toString().replaceAll("(?is).*sec-websocket-key: (\\S+).*", "$1");
        byte[] proof = MessageDigest.getInstance("SHA-1")
                .digest((key + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11").getBytes(US_ASCII));
        out.write(("HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"
                        + "Sec-WebSocket-Accept: " + Base64.getEncoder().encodeToString(proof) + "\r\n\r\n")
                .getBytes(US_ASCII));
        write(out, TEXT, HELLO.getBytes(US_ASCII));
    }

    private static void write(OutputStream out, int opcode, byte[] payload) throws IOException {
        out.write(new byte[] {(byte) (0x80 | opcode), (byte) payload.length});
        out.write(payload);
    }

    private static Frame read(DataInputStream in) throws IOException {
        int opcode = in.readUnsignedByte() & 0x0f;
        int length = in.readUnsignedByte() & 0x7f;
        byte[] payload = new byte[length == 126 ? in.readUnsignedShort() : length];
        byte[] mask = in.readNBytes(4);
        in.readFully(payload);
        for (int i = 0; i < payload.length; i++) {
            payload[i] ^= mask[i % 4];
        }
        return new Frame(opcode, ByteBuffer.wrap(payload));
    }
}
