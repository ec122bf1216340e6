package io.lockservice.server.dns;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.server.ScriptedReplica;
import io.lockservice.server.fuzz.Fuzz;
import io.lockservice.server.registry.ServiceInstance;
import io.netty.channel.ChannelHandlerContext;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.net.NetSocketInternal;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Almost valid queries on a TCP connection, each with its length. {@link HostilePacketsTest} has the datagrams. */
class StreamsFuzzTest {
    private static final int INPUTS = 5_000;

    private final CountingMetrics metrics = new CountingMetrics();

    @Test
    void streams() {
        Directory directory = new Directory();
        directory.add("web", "n1", new ServiceInstance("10.0.0.1", 80, List.of("tag"), Map.of("k", "v"), 1));
        Freshness freshness =
                new Freshness(new ScriptedReplica(), (revision, then) -> then.run(), 1, () -> false, () -> 0, () -> 0);
        freshness.tick();
        QueryHandler queries = new QueryHandler(
                directory.replies(new SplittableRandom(1), Edns.SAFE_PAYLOAD_BYTES), freshness, metrics);
        SplittableRandom random = new SplittableRandom(203);
        List<byte[]> examples = Stream.generate(
                        () -> framed(HostilePacketsTest.valid(random), HostilePacketsTest.valid(random)))
                .limit(100)
                .toList();
        Codec codec = new Codec();
        Fuzz.run(INPUTS, examples, Codec.Malformed.class, stream -> {
            Connection connection = new Connection();
            new TcpConnection(connection.socket, "127.0.0.1", queries, codec, answered -> {});
            int cut = stream.length / 3;
            connection.received.handle(Buffer.buffer(Arrays.copyOf(stream, cut)));
            if (!connection.closed) {
                connection.received.handle(Buffer.buffer(Arrays.copyOfRange(stream, cut, stream.length)));
            }
            assertEquals(0, metrics.count("FAILED"));
            if (connection.closed) {
                throw new Codec.Malformed();
            }
        });
        codec.close();
    }

    private static byte[] framed(byte[]... queries) {
        Buffer stream = Buffer.buffer();
        for (byte[] query : queries) {
            stream.appendUnsignedShort(query.length).appendBytes(query);
        }
        return stream.getBytes();
    }

    /** The server's end of a connection whose client takes all replies. */
    private static final class Connection {
        final NetSocketInternal socket = stub(NetSocketInternal.class);
        private Handler<Buffer> received = bytes -> {};
        private boolean closed;

        private <T> T stub(Class<T> type) {
            Object stub = Proxy.newProxyInstance(
                    type.getClassLoader(),
                    new Class<?>[] {type},
                    (self, method, arguments) -> called(self, method, arguments));
            return type.cast(stub);
        }

        @SuppressWarnings("unchecked")
        private @Nullable Object called(Object self, Method method, Object @Nullable [] arguments) {
            if (method.getName().equals("handler") && arguments != null) {
                received = (Handler<Buffer>) arguments[0];
            }
            closed |= method.getName().equals("close");
            if (method.getReturnType() == ChannelHandlerContext.class) {
                return stub(ChannelHandlerContext.class);
            } else if (method.getReturnType() == boolean.class) {
                return false;
            }
            return method.getReturnType().isInstance(self) ? self : null;
        }
    }
}
