package io.lockservice.server.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.server.admission.AnonymousCallers.Seen;
import io.lockservice.server.security.Identity;
import java.util.List;
import org.junit.jupiter.api.Test;

class AnonymousCallersTest {
    private long nanos;
    private final AnonymousCallers callers = new AnonymousCallers(true, () -> nanos);

    @Test
    void onlyCallersThatCouldHaveAProofCount() {
        assertTrue(callers.counts(Identity.EVERYBODY));
        assertFalse(callers.counts(new Identity("ada", false, Identity.Credentials.TOKEN, Long.MAX_VALUE)));
        assertFalse(new AnonymousCallers(false, () -> 0).counts(Identity.EVERYBODY));
        assertNull(callers.warning(1));
    }

    @Test
    void theCallerThatCameLastIsFirst() {
        callers.count("10.0.0.1", "curl");
        callers.count("10.0.0.1", null);
        nanos += 5_000_000;
        callers.count("10.0.0.1", "curl");
        nanos += 2_000_000;
        assertEquals(List.of(new Seen("10.0.0.1", "curl", 2, 2), new Seen("10.0.0.1", null, 1, 7)), callers.seen());
        assertTrue(String.valueOf(callers.warning(2))
                .startsWith("replica 2 has served callers without credentials, from 10.0.0.1; "));
    }

    @Test
    void manyCallersTakeLittleRoomAndDoNotPushOutASteadyOne() {
        for (int i = 0; i < 1_000; i++) {
            callers.count("10.0.0.1", "steady");
            callers.count("10.0.1." + i % 200, i + "x".repeat(10_000));
        }
        List<Seen> seen = callers.seen();
        assertEquals(AnonymousCallers.MAX_CALLERS, seen.size());
        assertEquals(
                AnonymousCallers.MAX_AGENT_CHARS,
                String.valueOf(seen.get(0).userAgent()).length());
        assertEquals(new Seen("10.0.0.1", "steady", 1_000, 0), seen.get(1));
        assertTrue(String.valueOf(callers.warning(1)).contains("and other addresses"));
    }
}
