package io.lockservice.client.time;

import static org.junit.jupiter.api.Assertions.assertSame;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class TimerQueueTest {
    /** The deadlines cross the overflow of the clock. */
    private static final long START_NANOS = Long.MAX_VALUE - 20;

    @Test
    void theFirstTimerIsTheEarliestAndAmongThoseTheOldest() {
        Random random = new Random(1);
        TimerQueue<TimerQueue.Entry> queue = new TimerQueue<>();
        List<TimerQueue.Entry> sorted = new ArrayList<>();
        for (int step = 0; step < 5_000; step++) {
            boolean isGrowing = step / 500 % 2 == 0;
            if (sorted.isEmpty() || random.nextInt(10) < (isGrowing ? 7 : 3)) {
                TimerQueue.Entry timer = new TimerQueue.Entry();
                queue.add(timer, START_NANOS + random.nextInt(50));
                sorted.add(timer);
                sorted.sort(Comparator.comparingLong(each -> each.dueNanos - START_NANOS));
            } else {
                TimerQueue.Entry timer = sorted.remove(random.nextBoolean() ? 0 : random.nextInt(sorted.size()));
                queue.remove(timer);
                queue.remove(timer);
            }
            assertSame(sorted.isEmpty() ? null : sorted.getFirst(), queue.first(), "step " + step);
        }
    }
}
