package io.lockservice.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.server.sockets.Drainable;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ClientDrainTest {
    private static final long TIMEOUT_MS = 6_600;
    private static final long STEP_MS = 20;

    private final ClientDrain drain = new ClientDrain(TIMEOUT_MS);
    private final List<Drainable> open = new ArrayList<>();
    private final Set<Drainable> drained = new HashSet<>();

    private void connect(int count, boolean isAsked) {
        for (int i = 0; i < count; i++) {
            open.add(new Drainable() {
                @Override
                public boolean drain() {
                    drained.add(this);
                    return isAsked;
                }
            });
        }
    }

    @ParameterizedTest
    @CsvSource({"0, 0, 0", "16, 0, 16", "66, 1000, 17", "1000, 5600, 20", "10000, 5620, 52"})
    void connectionsAreDrainedEvenlyWithinTheTimeout(int count, long withinMs, int maxInOneStep) {
        connect(count, false);
        boolean isDone = false;
        for (long ms = 0; ms <= withinMs && !isDone; ms += STEP_MS) {
            int before = drained.size();
            isDone = drain.step(open, ms);
            assertTrue(drained.size() - before <= maxInOneStep, "at " + ms + " ms");
        }
        assertTrue(isDone);
        assertEquals(count, drained.size());
    }

    @Test
    void theDrainLastsUntilAnAskedClientHasLeft() {
        connect(1, true);
        assertFalse(drain.step(open, 0));
        assertFalse(drain.step(open, 1_000));
        open.clear();
        assertTrue(drain.step(open, 1_020));
        assertEquals(1, drained.size());
    }

    @Test
    void aHandshakeThatFinishesDuringTheDrainIsDrainedToo() {
        connect(1, true);
        drain.step(open, 0);
        connect(1, true);
        drain.step(open, STEP_MS);
        assertEquals(2, drained.size());
    }
}
