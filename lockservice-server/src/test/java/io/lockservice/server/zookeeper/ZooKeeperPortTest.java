package io.lockservice.server.zookeeper;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.api.Reply;
import io.lockservice.request.SessionOrigin;
import io.lockservice.server.ScriptedReplica;
import io.lockservice.server.sockets.TestPorts;
import io.lockservice.server.zookeeper.wire.FrameWriter;
import io.lockservice.server.zookeeper.wire.OpCode;
import io.lockservice.settings.Settings;
import io.vertx.core.Context;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetServerOptions;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The port on a scripted replica. No keep-alive is due within a test, so none can end a connection. */
@Timeout(120)
final class ZooKeeperPortTest {
    private static final int TIMEOUT_MS = 600_000;
    private static final int PING_XID = -2;

    private final Vertx vertx = TestPorts.vertx();
    private final Context loop = vertx.getOrCreateContext();
    private final ScriptedReplica replica = new ScriptedReplica();

    @AfterEach
    void close() {
        vertx.close().await();
    }

    private Socket connect() throws IOException {
        Promise<Integer> listening = Promise.promise();
        loop.runOnContext(here -> {
            NetServerOptions at = new NetServerOptions()
                    .setHost(InetAddress.getLoopbackAddress().getHostAddress())
                    .setPort(0);
            ZooKeeperPort port = new ZooKeeperPort(
                    vertx,
                    new ZooKeeperPort.Options("paris", 1, "1", at, null, 0, PortFixture.logins(), Settings.DEFAULT),
                    PortFixture.admission(replica),
                    new ServerStats());
            port.start().map(started -> port.actualPort()).onComplete(listening);
        });
        Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), listening.future().await());
        socket.setSoTimeout(60_000);
        return socket;
    }

    private static ByteBuffer call(Socket socket, FrameWriter request) throws IOException {
        socket.getOutputStream().write(request.toBuffer().getBytes());
        DataInputStream in = new DataInputStream(socket.getInputStream());
        return ByteBuffer.wrap(in.readNBytes(in.readInt()));
    }

    private void installCheckpoint() {
        Promise<Void> installed = Promise.promise();
        loop.runOnContext(here -> {
            replica.happen();
            installed.complete();
        });
        installed.future().await();
    }

    @Test
    void aFetchedCheckpointEndsAConnectionOnlyIfItLacksTheSession() throws IOException {
        long leaseMs = SessionLease.leaseMs(TIMEOUT_MS, Settings.DEFAULT);
        replica.answer(call -> new Reply.SessionOpened("s", "", leaseMs, leaseMs));
        try (Socket socket = connect()) {
            FrameWriter open = new FrameWriter().int32(0).int64(0).int32(TIMEOUT_MS);
            assertEquals(
                    TIMEOUT_MS, call(socket, open.int64(0).bytes(new byte[16])).getInt(Integer.BYTES));

            installCheckpoint();
            assertEquals(
                    PING_XID,
                    call(socket, new FrameWriter().int32(PING_XID).int32(OpCode.PING))
                            .getInt());

            // The scripted replica now knows no session.
            replica.lagBehind(SessionOrigin.UNKNOWN);
            installCheckpoint();
            assertEquals(-1, socket.getInputStream().read());
        }
    }
}
