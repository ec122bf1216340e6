package io.lockservice.server.bus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SendBufferTest {
    private long nowMs;
    private final SendBuffer buffer = new SendBuffer(1_000, () -> nowMs);

    @ParameterizedTest
    @ValueSource(ints = {1, 4, 10})
    void aHeartbeatWaitsForLessThanTheShortestLease(int mbit) {
        int bytesPerMs = 125 * mbit;
        for (; nowMs < 20_000; nowMs += 50) {
            assertTrue(2 * buffer.sizeAfter(50 * bytesPerMs) / bytesPerMs < 400);
        }
    }

    @Test
    void aLongFastLineGetsTheWholeBufferUntilItIsIdle() {
        int size = buffer.sizeAfter(0);
        for (; nowMs < 4_000; nowMs += 150) {
            size = buffer.sizeAfter(2 * size);
        }
        assertEquals(SendBuffer.MOST_BYTES, size);

        nowMs += 1_000;
        assertEquals(SendBuffer.LEAST_BYTES, buffer.sizeAfter(100));
    }
}
