package io.lockservice.server.http.json;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class Rfc3339Test {
    @Test
    void timesMeanTheSameAsInTheJdk() {
        new SplittableRandom(1).longs(10_000, 1, 253_402_300_800_000L).forEach(ms -> {
            String text = Rfc3339.format(ms);
            assertEquals(ms, Instant.parse(text).toEpochMilli());
        });
    }

    @Test
    void wholeSecondsKeepTheirMilliseconds() {
        assertEquals("1970-01-01T00:00:01.000Z", Rfc3339.format(1_000));
    }
}
