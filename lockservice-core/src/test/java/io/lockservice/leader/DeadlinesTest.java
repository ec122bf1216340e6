package io.lockservice.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.leader.step.Deadlines;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class DeadlinesTest {
    @Test
    void keysAreDueInTheOrderOfTheirLatestTimes() {
        SplittableRandom random = new SplittableRandom(1);
        Deadlines<Integer> deadlines = new Deadlines<>();
        Map<Integer, Long> expected = new LinkedHashMap<>();
        for (long step = 0; step < 20_000; step++) {
            long now = step / 4;
            int key = random.nextInt(30);
            expected.remove(key);
            if (random.nextInt(8) == 0) {
                deadlines.remove(key);
            } else {
                long due = now + random.nextInt(12);
                expected.put(key, due);
                deadlines.put(key, due);
            }
            int limit = random.nextInt(3);
            List<Integer> due = expected.entrySet().stream()
                    .filter(each -> each.getValue() <= now)
                    .sorted(Map.Entry.comparingByValue())
                    .limit(limit)
                    .map(Map.Entry::getKey)
                    .toList();
            assertEquals(due, deadlines.takeDue(now, limit));
            due.forEach(expected::remove);
            assertEquals(expected.get(key), deadlines.dueNanos(key));
            assertTrue(expected.values().stream().allMatch(each -> deadlines.nanosUntilDue(now) <= each - now));
        }
    }
}
