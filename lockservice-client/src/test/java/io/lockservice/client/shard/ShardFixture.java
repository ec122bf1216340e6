package io.lockservice.client.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.testkit.LockServiceCell;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;

/** Members with a client each, in a directory of their own. Every test ends with a look at the ledger. */
abstract class ShardFixture {
    static final int SHARDS = 12;
    private static final AtomicInteger TESTS = new AtomicInteger();

    final LockServiceCell cell;
    final Ledger ledger = new Ledger();
    final String directory = "/ls/local/shards-" + TESTS.incrementAndGet();
    private final List<LockServiceClient> clients = new ArrayList<>();

    record Program(LockServiceClient client, ShardOwnership shards) {}

    ShardFixture(LockServiceCell cell) {
        this.cell = cell;
    }

    Program join(String id) {
        return join(ShardOptions.named(id), shard -> {});
    }

    Program join(ShardOptions options, Ledger.Stopping stopping) {
        return join(directory, SHARDS, ledger.owner(options.id(), stopping), options);
    }

    Program join(String in, int shards, ShardOwner owner, ShardOptions options) {
        LockServiceClient client = cell.client();
        clients.add(client);
        return new Program(client, ShardOwnership.join(client, in, shards, owner, options));
    }

    @AfterEach
    final void everyHandOverWasInOrder() {
        clients.forEach(cell::close);
        assertEquals(List.of(), ledger.faults());
    }
}
