package io.lockservice.server.storage.files;

import static io.lockservice.server.storage.files.WriteThrottle.CHUNK_BYTES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WriteThrottleTest {
    private final List<Long> rests = new ArrayList<>();
    private long nowNanos = 7;
    private final WriteThrottle pace = new WriteThrottle(() -> nowNanos, nanos -> {
        rests.add(nanos);
        nowNanos += nanos;
    });

    @Test
    void restsInProportionToTheWork() {
        work(CHUNK_BYTES / 2, 1_000_000);
        assertEquals(List.of(), rests);
        work(CHUNK_BYTES / 2, 2_000_000);
        work(CHUNK_BYTES, 500_000);
        assertEquals(List.of(27_000_000L, 4_500_000L), rests, "a rest does not count as work");
    }

    @Test
    void limitsTheRestOnASlowDisk() {
        work(CHUNK_BYTES, 10_000_000_000L);
        assertEquals(List.of(WriteThrottle.LONGEST_REST_NANOS), rests);
    }

    @Test
    void restsLessAsTheHurryGrowsAndNeverMoreAgain() {
        for (int percent : new int[] {0, 25, 50, 25, 100, 50}) {
            pace.hurry(percent);
            work(CHUNK_BYTES, 1_000_000);
        }
        assertEquals(List.of(9_000_000L, 3_000_000L, 1_000_000L, 1_000_000L), rests);
    }

    @Test
    void doesNotPauseIfHurried() {
        pace.hurry();
        work(10L * CHUNK_BYTES, 1_000_000);
        assertEquals(List.of(), rests);
    }

    @Test
    void hurryingEndsTheCurrentRest() {
        assertTimeoutPreemptively(Duration.ofMinutes(1), () -> {
            WriteThrottle real = new WriteThrottle(() -> nowNanos += 1_000_000_000);
            Thread working = new Thread(() -> {
                for (int i = 0; i < 1_000_000; i++) {
                    // Without the hurry, each of these is a rest of maximum length: a day in total.
                    real.worked(CHUNK_BYTES);
                }
            });
            working.setDaemon(true);
            working.start();
            real.hurry();
            working.join();
        });
    }

    private void work(long bytes, long nanos) {
        nowNanos += nanos;
        pace.worked(bytes);
    }
}
