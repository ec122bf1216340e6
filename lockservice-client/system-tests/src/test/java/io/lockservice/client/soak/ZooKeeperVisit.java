package io.lockservice.client.soak;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.LockService;
import io.lockservice.server.zookeeper.wire.FrameReader;
import io.lockservice.server.zookeeper.wire.FrameWriter;
import io.lockservice.server.zookeeper.wire.OpCode;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.util.Optional;

/** One session at ZooKeeper's port. It writes the frames itself, because this module has no client of ZooKeeper. */
final class ZooKeeperVisit {
    private static final int TIMEOUT_MS = 40_000;
    private static final int ALL_RIGHTS = 31;
    private static final int EPHEMERAL = 1;
    private static final int EVENT_XID = -1;
    private static final int DATA_CHANGED = 3;
    private static final int NO_NODE = -101;

    private final Socket socket;
    private int xid;

    ZooKeeperVisit(Socket socket) {
        this.socket = socket;
    }

    /** Watches an ephemeral znode that {@code client} changes. Unless it {@code closes} its session, that must expire. */
    void run(LockService client, String name, boolean closes) throws IOException, InterruptedException {
        String znode = "/" + name;
        String file = "/ls/local/zookeeper" + znode;
        send(new FrameWriter().int32(0).int64(0).int32(TIMEOUT_MS).int64(0).bytes(new byte[16]));
        receive();
        FrameWriter create = request(OpCode.CREATE).text(znode).text(name);
        create.int32(1).int32(ALL_RIGHTS).text("world").text("anyone").int32(EPHEMERAL);
        assertEquals(znode, call(create, 0).text());
        assertEquals(
                name, call(request(OpCode.GET_DATA).text(znode).bool(true), 0).text());
        // This watch never fires, so it must end with the connection.
        call(request(OpCode.EXISTS).text(znode + "-never").bool(true), NO_NODE);
        client.write(file, "changed");
        assertEquals(DATA_CHANGED, reply(EVENT_XID, 0).int32());
        assertEquals(
                "changed",
                call(request(OpCode.GET_DATA).text(znode).bool(false), 0).text());
        if (closes) {
            call(request(OpCode.CLOSE), 0);
            assertEquals(Optional.empty(), client.read(file));
        }
    }

    private FrameWriter request(int op) {
        return new FrameWriter().int32(++xid).int32(op);
    }

    private FrameReader call(FrameWriter request, int expectedError) throws IOException {
        send(request);
        return reply(xid, expectedError);
    }

    private FrameReader reply(int expectedXid, int expectedError) throws IOException {
        FrameReader reply = receive();
        assertEquals(expectedXid, reply.int32(), "the xid");
        reply.int64();
        assertEquals(expectedError, reply.int32(), "the error");
        return reply;
    }

    private void send(FrameWriter frame) throws IOException {
        socket.getOutputStream().write(frame.toBuffer().getBytes());
    }

    private FrameReader receive() throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        byte[] frame = new byte[in.readInt()];
        in.readFully(frame);
        return new FrameReader(frame);
    }
}
