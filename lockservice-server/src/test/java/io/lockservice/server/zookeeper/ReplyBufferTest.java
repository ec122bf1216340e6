package io.lockservice.server.zookeeper;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.server.ScriptedReplica;
import io.lockservice.server.zookeeper.wire.Disconnect;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetSocket;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class ReplyBufferTest {
    private final Vertx vertx = Vertx.vertx();
    private final ScriptedReplica replica = new ScriptedReplica();
    private final Buffer written = Buffer.buffer();
    private final List<Promise<Void>> writes = new ArrayList<>();
    private final List<Disconnect> ends = new ArrayList<>();

    @AfterEach
    void close() {
        vertx.close().await();
    }

    @Test
    void aClientThatReadsALongReplySlowlyIsCutOffOnlyWhenItStops() {
        byte[] reply = new byte[1_000_000];
        new Random(1).nextBytes(reply);
        ReplyBuffer out = new ReplyBuffer(
                PortFixture.port(vertx, replica),
                socket(),
                false,
                PortFixture.caller(replica, "10.0.0.7:1"),
                () -> {},
                ends::add);
        out.add(Buffer.buffer(reply));
        out.flush();
        assertEquals(Buffer.buffer(reply), written);

        long sinceNanos = System.nanoTime();
        writes.get(0).complete();
        out.checkProgress(sinceNanos);
        assertEquals(0, ends.size());

        out.checkProgress(System.nanoTime() + 1);
        assertEquals(1, ends.size());
    }

    /** The test completes its writes. */
    private NetSocket socket() {
        return (NetSocket) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {NetSocket.class}, (proxy, method, arguments) -> {
                    written.appendBuffer((Buffer) arguments[0]);
                    Promise<Void> write = Promise.promise();
                    writes.add(write);
                    return write.future();
                });
    }
}
