package io.lockservice.cell.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class IndexedListTest {
    private record Item(String key, long heapBytes) implements IndexedList.Entry {
        @Override
        public String owner() {
            return key.substring(0, 2);
        }
    }

    @Test
    void itBehavesAsAPlainListWhileItGrowsAndShrinks() {
        SplittableRandom random = new SplittableRandom(1);
        List<Item> roster = List.of();
        List<Item> plain = new ArrayList<>();
        for (int i = 0; i < 20_000; i++) {
            Item item = new Item("k" + random.nextInt(100), random.nextInt(1_000));
            int index = plain.stream().map(Item::key).toList().indexOf(item.key());
            assertEquals(index, IndexedList.indexOf(roster, item.key()));
            List<Item> before = roster;
            List<Item> plainBefore = List.copyOf(plain);
            if (random.nextInt(20) < (i / 1_000 % 2 == 0 ? 1 : 19)) {
                roster = IndexedList.without(roster, item.key());
                plain.removeIf(each -> each.key().equals(item.key()));
                assertNull(IndexedList.find(roster, item.key()));
            } else {
                roster = IndexedList.with(roster, item);
                plain.removeIf(each -> each.key().equals(item.key()));
                plain.add(index < 0 ? plain.size() : index, item);
                assertEquals(item, IndexedList.find(roster, item.key()));
            }
            assertEquals(plain, roster);
            assertEquals(plainBefore, before);
            assertEquals(plain.stream().mapToLong(Item::heapBytes).sum(), IndexedList.heapBytes(roster));
        }
    }

    /** A tree that is not balanced would overflow the stack. */
    @Test
    void aLongQueueCanBeFilledAndEmptiedInOrder() {
        List<Item> roster = IndexedList.of(IntStream.range(100_000, 200_000)
                .mapToObj(i -> new Item("k" + i, 1))
                .toList());
        assertEquals(77_777, IndexedList.indexOf(roster, "k177777"));
        for (int i = 100_000; i < 200_000; i++) {
            assertEquals("k" + i, roster.get(0).key());
            roster = IndexedList.without(roster, "k" + i);
        }
        assertEquals(List.of(), roster);
    }
}
