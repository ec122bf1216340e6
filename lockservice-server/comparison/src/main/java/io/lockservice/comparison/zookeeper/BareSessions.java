package io.lockservice.comparison.zookeeper;

import io.lockservice.comparison.system.Certificates;
import io.lockservice.comparison.system.Fleet;
import io.lockservice.comparison.system.Limits;
import io.lockservice.comparison.system.SessionGroup;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetSocket;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.RequestHeader;
import org.jspecify.annotations.Nullable;

/**
 * Sessions of ZooKeeper that send pings as its client does, but without two threads for each. Every session has a connection,
 * because ZooKeeper knows no other ones.
 */
final class BareSessions implements SessionGroup {
    private static final int AT_ONCE = 200;
    private static final int PASSWORD_BYTES = 16;
    private static final int PING = -2;
    private static final long PATIENCE_SECONDS = 60;

    private final Vertx vertx = Vertx.vertx();
    private final NetClient net;
    private final AtomicInteger lost = new AtomicInteger();
    private final Semaphore free = new Semaphore(AT_ONCE);
    private final int leaseMs;
    private final Buffer hello;
    private final Buffer ping;
    private volatile boolean isClosing;

    private BareSessions(Duration lease, @Nullable Certificates tls) {
        net = vertx.createNetClient(Fleet.netOptions(tls));
        leaseMs = Math.toIntExact(lease.toMillis());
        hello = hello(lease);
        ping = message(new RequestHeader(PING, ZooDefs.OpCode.ping));
    }

    static BareSessions open(List<Integer> ports, int count, Duration lease, @Nullable Certificates tls)
            throws IOException, InterruptedException {
        Limits.checkConnections(count);
        BareSessions sessions = new BareSessions(lease, tls);
        for (int i = 0; i < count; i++) {
            sessions.takeTurns(1);
            int port = ports.get(i % ports.size());
            sessions.net
                    .connect(port, "127.0.0.1")
                    .onSuccess(sessions::begin)
                    .onFailure(_ -> sessions.lost.incrementAndGet());
        }
        sessions.takeTurns(AT_ONCE);
        return sessions;
    }

    private void takeTurns(int count) throws IOException, InterruptedException {
        if (!free.tryAcquire(count, PATIENCE_SECONDS, TimeUnit.SECONDS)) {
            throw new IOException("ZooKeeper does not open sessions");
        }
    }

    private void begin(NetSocket socket) {
        socket.closeHandler(_ -> {
            if (!isClosing) {
                lost.incrementAndGet();
            }
        });
        socket.handler(_ -> {
            free.release();
            socket.handler(_ -> {});
        });
        socket.write(hello);
        vertx.setPeriodic(leaseMs / 3, _ -> socket.write(ping));
    }

    /** The message that opens a session. */
    static Buffer hello(Duration lease) {
        return message(new ConnectRequest(0, 0, Math.toIntExact(lease.toMillis()), 0, new byte[PASSWORD_BYTES], false));
    }

    /** A message with its length before it. */
    private static Buffer message(Record record) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            record.serialize(BinaryOutputArchive.getArchive(bytes), "");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Buffer.buffer().appendInt(bytes.size()).appendBytes(bytes.toByteArray());
    }

    @Override
    public int lost() {
        return lost.get();
    }

    @Override
    public void close() {
        isClosing = true;
        vertx.close().await();
    }
}
