package io.lockservice.server.sockets;

import static io.lockservice.process.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.channel.EventLoop;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.nio.NioIoHandler;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class CrossingTest {
    @Test
    void aLongBatchKeepsItsOrderAndLetsTimersRun() {
        EventLoop loop = new SingleThreadIoEventLoop(null, Executors.defaultThreadFactory(), NioIoHandler.newFactory());
        Crossing crossing = new Crossing(loop, loop);
        List<String> order = new CopyOnWriteArrayList<>();
        loop.execute(() -> {
            crossing.add(() -> {
                var _ = loop.schedule(() -> order.add("heartbeat"), 0, TimeUnit.NANOSECONDS);
                crossing.add(() -> order.add("next batch"));
                long startNanos = System.nanoTime();
                until("the turn is over", () -> System.nanoTime() - startNanos > Crossing.TURN_NANOS);
            });
            crossing.add(() -> order.add("same batch"));
        });
        try {
            assertEquals(
                    List.of("heartbeat", "same batch", "next batch"),
                    until("all have run", () -> order, all -> all.size() == 3));
        } finally {
            var _ = loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
        }
    }
}
