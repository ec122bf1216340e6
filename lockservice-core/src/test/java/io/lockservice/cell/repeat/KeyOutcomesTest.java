package io.lockservice.cell.repeat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.lockservice.cell.repeat.KeyOutcomes.Scope;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class KeyOutcomesTest {
    private static final Scope SESSION = Scope.of("x", "");
    private static final Scope PRINCIPAL = Scope.of(null, "x");
    private static final Scope OTHER = Scope.of("a", "");

    private final List<Outcome> forgotten = new ArrayList<>();
    private final KeyOutcomes keys = new KeyOutcomes(forgotten::add);

    @BeforeEach
    void storeKeysOfSeveralScopesInTurn() {
        List<Scope> scopes = List.of(SESSION, PRINCIPAL, OTHER);
        for (int i = 0; i < 6; i++) {
            keys.put(scopes.get(i % 3), "k" + i, 7, 1 + i / 2, new Outcome.Open(i));
        }
    }

    /** Checkpoints list the keys in this order, in all versions. */
    @Test
    void aCopyHasTheOrderOfStoringAndDoesNotChange() {
        KeyOutcomes.Copy copy = keys.copy();
        keys.forgetSession("x");
        assertEquals(List.of("k0", "k1", "k2", "k3", "k4", "k5"), names(copy));
        assertEquals(List.of("k1", "k2", "k4", "k5"), names(keys.copy()));
    }

    @Test
    void oldKeysOfAllScopesAreRetired() {
        keys.retire(2);
        assertEquals(List.of("k4", "k5"), names(keys.copy()));
        assertEquals(4, forgotten.size());
        assertNull(keys.find(PRINCIPAL, "k1"));
        assertNotNull(keys.find(PRINCIPAL, "k4"));
        assertEquals(keys.recomputedSum(), keys.sum());
    }

    @Test
    void nothingStaysOfForgottenKeys() {
        keys.forgetSession("a");
        keys.retire(3);
        assertEquals(new KeyOutcomes(forgotten::add).sum(), keys.sum());
        assertEquals(List.of(0, 0L, 6), List.of(keys.count(), keys.heapBytes(), forgotten.size()));
    }

    /** Keys are forgotten before they are hashed, after a digest has hashed them, and after newer keys have forced that. */
    @Test
    void theSumDoesNotDependOnWhenKeysAreHashed() {
        Random random = new Random(1);
        for (int i = 0; i < 20_000; i++) {
            keys.put(i % 2 == 0 ? SESSION : PRINCIPAL, "n" + i, 7, 3, new Outcome.Open(i));
            int earlier = i - random.nextInt(random.nextBoolean() ? 3 : 1_000);
            keys.forget(earlier % 2 == 0 ? SESSION : PRINCIPAL, "n" + earlier);
            if (random.nextInt(2_000) == 0) {
                keys.forgetSession(SESSION.name());
            } else if (random.nextInt(500) == 0) {
                assertEquals(keys.recomputedSum(), keys.sum());
            }
        }
        assertEquals(keys.recomputedSum(), keys.sum());
    }

    private static List<String> names(KeyOutcomes.Copy copy) {
        return copy.inOrder().stream().map(KeyOutcomes.Kept::key).toList();
    }
}
