package io.lockservice.share;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Nobody waits for all that another party has queued. */
final class TurnsTest {
    private final Turns<String> turns = new Turns<>();

    private Turns<String>.Turn add(String party, long size) {
        return turns.add(new Party(Party.Kind.PRINCIPAL, party), size, party);
    }

    @Test
    void partiesAlternate() {
        IntStream.range(0, 100).forEach(each -> add("b", 1));
        add("a", 1);
        add("a", 1);
        assertEquals("babab", "" + turns.next() + turns.next() + turns.next() + turns.next() + turns.next());
    }

    @Test
    void aSmallItemPassesTheLargeOnesOfManyParties() {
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
        Turns<String>.Turn turn = add("a", 1);
        turn.leave();
        turn.leave();
        assertTrue(turns.isEmpty());
        assertNull(turns.next());
    }
}
