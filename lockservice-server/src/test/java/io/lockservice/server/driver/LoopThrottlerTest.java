package io.lockservice.server.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.share.Tenant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** However many requests arrive together, a turn of the event loop stays short. */
final class LoopThrottlerTest {
    private static final int AT_ONCE = 100;

    private final ArrayDeque<Runnable> nextTurns = new ArrayDeque<>();
    private final List<String> handled = new ArrayList<>();
    private final List<Runnable> leavers = new ArrayList<>();
    private final LoopThrottler turns = new LoopThrottler(AT_ONCE, AT_ONCE, nextTurns::add, () -> 0);

    private void add(String principal, int count) {
        for (int i = 0; i < count; i++) {
            Runnable drop = turns.add(Tenant.of(principal, Tenant.UNKNOWN), 1, waited -> handled.add(principal));
            if (drop != null) {
                leavers.add(drop);
            }
        }
    }

    @Test
    void aStormIsSpreadOverTurnsAndAnotherTenantDoesNotWaitForItsEnd() {
        add("b", 3 * AT_ONCE);
        add("a", 1);
        assertEquals(AT_ONCE, handled.size());

        nextTurns.remove().run();
        assertEquals(2 * AT_ONCE, handled.size());
        assertEquals(AT_ONCE + 1, handled.indexOf("a"));

        nextTurns.remove().run();
        nextTurns.remove().run();
        add("a", 1);
        assertEquals(3 * AT_ONCE + 2, handled.size());
        assertTrue(nextTurns.isEmpty());
    }

    @Test
    void whatItsClientHasGivenUpIsNotHandled() {
        add("b", AT_ONCE + 5);
        leavers.forEach(Runnable::run);
        nextTurns.remove().run();
        assertEquals(AT_ONCE, handled.size());
    }

    @Test
    void yieldingWorkGoesLastButNeverStandsStill() {
        add("holder", AT_ONCE);
        for (int i = 0; i < 3; i++) {
            turns.addYielding(Tenant.UNKNOWN, 1, waited -> handled.add("new"));
        }
        add("holder", AT_ONCE + 1);

        nextTurns.remove().run();
        nextTurns.remove().run();
        assertEquals(List.of("new", "holder", "new", "new"), handled.subList(2 * AT_ONCE, handled.size()));
        assertTrue(nextTurns.isEmpty());
    }
}
