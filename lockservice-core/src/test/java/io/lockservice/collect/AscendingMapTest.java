package io.lockservice.collect;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class AscendingMapTest {
    private final AscendingMap<Integer> map = new AscendingMap<>();
    private final TreeMap<Long, Integer> model = new TreeMap<>();

    @Test
    void itBehavesLikeATreeMapWhileItGrowsAndShrinks() {
        Random random = new Random(1);
        long newest = 0;
        for (int i = 0; i < 60_000; i++) {
            boolean grows = i / 3_000 % 2 == 0;
            long key = switch (random.nextInt(20)) {
                case 0 -> random.nextBoolean() ? Long.MIN_VALUE : Long.MAX_VALUE;
                case 1, 2, 3, 4, 5 -> newest - random.nextInt(50);
                default -> grows || model.isEmpty() ? (newest += 1 + random.nextInt(2)) : model.firstKey();
            };
            assertEquals(model.get(key), map.get(key));
            if (random.nextInt(10) < (grows ? 8 : 1)) {
                assertEquals(model.put(key, i), map.put(key, i));
            } else {
                assertEquals(model.remove(key), map.remove(key));
            }
            assertEquals(model.size(), map.size());
            if (!model.isEmpty()) {
                assertEquals(model.firstKey(), map.firstKey());
                assertEquals(model.get(model.firstKey()), map.firstValue());
            }
            if (i % 100 == 0) {
                List<Map.Entry<Long, Integer>> entries = new ArrayList<>();
                map.forEach((each, value) -> entries.add(Map.entry(each, value)));
                assertEquals(List.copyOf(model.entrySet()), entries);
            }
        }
    }

    @Test
    void itVisitsNoKeyAboveTheLastOne() {
        List.of(1, 3, 5, 7).forEach(key -> map.put(key, key));
        List<Integer> visited = new ArrayList<>();
        map.forEachUpTo(5, (_, value) -> visited.add(value));
        assertEquals(List.of(1, 3, 5), visited);
    }

    @Test
    void anEmptyMapHasNoFirstKey() {
        map.put(1, 1);
        map.remove(1);
        assertThrows(NoSuchElementException.class, map::firstKey);
    }
}
