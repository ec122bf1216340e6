package io.lockservice.example.tests;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.coordination.AtomicRegister;
import io.lockservice.process.RunningProgram;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ShardsIT extends ExampleFixture {
    private final Map<String, Grant> latest = new HashMap<>();

    private record Grant(long token, long position) {}

    @Test
    void eachWorkerContinuesWhereTheLastOneStopped() throws Exception {
        RunningProgram a = example("shards", "a");
        awaitShards(a, 12);
        RunningProgram b = example("shards", "b");
        awaitShards(b, 6);
        a.type("0");
        a.await("drained");
        awaitShards(b, 6);

        cell.killLeader();
        b.kill();
        LockServiceClient client = cell.client();
        latest.replaceAll((shard, last) -> new Grant(last.token(), savedPosition(client, shard)));
        a.type("1");
        awaitShards(a, 12);
        assertTrue(latest.values().stream().anyMatch(grant -> grant.position() > 0), "no work was done");
    }

    private static long savedPosition(LockServiceClient client, String shard) {
        AtomicRegister position = AtomicRegister.of(client, "/ls/local/examples/positions/" + shard);
        return position.get().await().map(saved -> Long.parseLong(saved.text())).orElse(0L);
    }

    private void awaitShards(RunningProgram worker, int count) throws InterruptedException {
        Set<String> taken = new HashSet<>();
        while (taken.size() < count) {
            String[] numbers = worker.await("took shard (.*)").split("\\D+", -1);
            Grant grant = new Grant(Long.parseLong(numbers[1]), Long.parseLong(numbers[2]));
            Grant last = latest.put(numbers[0], grant);
            assertTrue(
                    last == null || (grant.token() > last.token() && grant.position() >= last.position()),
                    last + ", then " + grant);
            taken.add(numbers[0]);
        }
    }
}
