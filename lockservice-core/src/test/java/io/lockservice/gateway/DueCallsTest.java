package io.lockservice.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class DueCallsTest {
    private static final class Call extends DueCalls.Call {
        Call(long callId) {
            super(callId);
        }
    }

    @Test
    void theFirstCallIsTheEarliestWithTheLowestId() {
        Random random = new Random(1);
        List<Call> calls = LongStream.range(0, 40).mapToObj(Call::new).toList();
        DueCalls<Call> due = new DueCalls<>();
        Map<Call, Long> model = new HashMap<>();
        Comparator<Map.Entry<Call, Long>> order =
                Map.Entry.<Call, Long>comparingByValue().thenComparingLong(each -> each.getKey().callId);
        // The clock overflows in the middle of the range.
        long nowNanos = Long.MAX_VALUE - 15;
        for (int i = 0; i < 20_000; i++) {
            Call call =
                    model.isEmpty() || random.nextInt(4) > 0 ? calls.get(random.nextInt(calls.size())) : due.first();
            if (random.nextBoolean()) {
                long delay = random.nextInt(30);
                model.put(call, delay);
                due.schedule(call, nowNanos + delay);
            } else {
                model.remove(call);
                due.remove(call);
            }
            var first = model.entrySet().stream().min(order);
            assertEquals(first.map(Map.Entry::getValue).orElse(Long.MAX_VALUE), due.nanosUntilDue(nowNanos));
            first.ifPresent(expected -> assertEquals(expected.getKey(), due.first()));
        }
    }
}
