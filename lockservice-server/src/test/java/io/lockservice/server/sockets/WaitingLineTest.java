package io.lockservice.server.sockets;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class WaitingLineTest {
    private final AtomicLong nanos = new AtomicLong();
    private final WaitingLine line = new WaitingLine(nanos::get);
    private final List<Integer> served = new ArrayList<>();

    @Test
    void theOldestGoFirstButTheLatestHaveAShare() {
        arrive(1, 10);
        serve(8);

        assertEquals(List.of(1, 2, 3, 10, 4, 5, 6, 9), served);
    }

    @Test
    void afterALongWaitTheLatestGoFirstButTheOldestHaveAShare() {
        arrive(1, 5);
        nanos.addAndGet(WaitingLine.LONG_WAIT_NANOS + 1);
        arrive(6, 8);
        serve(5);

        assertEquals(List.of(8, 7, 6, 1, 5), served);
    }

    private void arrive(int first, int last) {
        IntStream.rangeClosed(first, last).forEach(client -> line.add(() -> served.add(client)));
    }

    private void serve(int count) {
        for (int i = 0; i < count; i++) {
            line.take().run();
        }
    }
}
