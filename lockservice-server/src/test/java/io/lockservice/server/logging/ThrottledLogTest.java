package io.lockservice.server.logging;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

final class ThrottledLogTest {
    private long nowNanos;
    private final ThrottledLog lines = new ThrottledLog(() -> nowNanos);

    @Test
    void theSameLineComesOnceInTenMinutes() {
        assertTrue(lines.isDue("a"));
        assertFalse(lines.isDue("a"));
        assertTrue(lines.isDue("b"));
        nowNanos = ThrottledLog.PERIOD_NANOS - 1;
        assertFalse(lines.isDue("a"));
        nowNanos++;
        assertTrue(lines.isDue("a"));
        assertFalse(lines.isDue("a"));
    }

    @Test
    void manyDifferentLinesAreNotAllLogged() {
        for (int line = 0; line < ThrottledLog.MAX; line++) {
            assertTrue(lines.isDue("line " + line));
        }
        assertFalse(lines.isDue("another"));
    }
}
