package io.lockservice.server.sockets;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.util.function.Supplier;

/** Opens ports as on a machine with four cores, so that every machine tests the socket loops. */
public final class TestPorts {
    private TestPorts() {}

    /** An instance with one event loop, like that of a replica. */
    public static Vertx vertx() {
        return vertx(2);
    }

    /** The same with another number of socket loops. With 0, only handshakes leave the event loop. */
    public static Vertx vertx(int socketLoops) {
        return Vertx.builder()
                .with(new VertxOptions().setEventLoopPoolSize(1))
                .withTransport(new SocketTransport(socketLoops))
                .build();
    }

    /** Runs {@code work} on the event loop, and waits for its result. */
    public static <T> T onLoop(Vertx vertx, Supplier<Future<T>> work) {
        Promise<T> result = Promise.promise();
        vertx.runOnContext(
                here -> Future.succeededFuture().compose(now -> work.get()).onComplete(result));
        return result.future().await();
    }
}
