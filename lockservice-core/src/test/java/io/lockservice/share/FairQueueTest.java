package io.lockservice.share;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Nobody waits for all that another tenant has queued. */
final class FairQueueTest {
    private final FairQueue<String> turns = new FairQueue<>();

    private FairQueue<String>.Turn add(String tenant, long size) {
        return turns.add(new Tenant(Tenant.Kind.PRINCIPAL, tenant), size, tenant);
    }

    @Test
    void partiesAlternate() {
        IntStream.range(0, 100).forEach(each -> add("b", 1));
        add("a", 1);
        add("a", 1);
        assertEquals("babab", "" + turns.next() + turns.next() + turns.next() + turns.next() + turns.next());
    }

    @Test
    void aSmallItemPassesTheLargeOnesOfManyTenants() {
        IntStream.range(0, 100).forEach(each -> add("large-" + each, 1_000));
        turns.next();
        add("small", 10);
        assertEquals("small", turns.next());
    }

    @Test
    void smallItemsCannotKeepALargeOneWaitingForEver() {
        add("large", 1_000);
        int passed = 0;
        do {
            add("small", 10);
        } while ("small".equals(turns.next()) && ++passed < 1_000);
        assertTrue(passed <= 200, "passed by " + passed);
    }

    @Test
    void anItemCanLeave() {
        FairQueue<String>.Turn turn = add("a", 1);
        turn.leave();
        turn.leave();
        assertTrue(turns.isEmpty());
        assertNull(turns.next());
    }
}
