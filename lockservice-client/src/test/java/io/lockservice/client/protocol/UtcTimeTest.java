package io.lockservice.client.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class UtcTimeTest {
    @Test
    void timesMeanTheSameAsInTheJdk() {
        new SplittableRandom(1).longs(10_000, 1, 253_402_300_800_000L).forEach(ms -> {
            String text = Instant.ofEpochMilli(ms | 1).toString();

            assertEquals(ms | 1, UtcTime.parse(text));
        });
    }

    @Test
    void otherTextsAreNoTime() {
        for (String text : List.of(
                "", "null", "2027-02-30T00:00:00.000Z", "2027-01-01T24:00:00.000Z", "2027-01-01 00:00:00.000Z")) {
            assertEquals(0, UtcTime.parse(text), text);
        }
    }
}
