package io.lockservice.example.shards;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Operation;
import io.lockservice.client.SessionOptions;
import io.lockservice.client.coordination.AtomicRegister;
import io.lockservice.client.election.Leadership;
import io.lockservice.client.shard.ShardOptions;
import io.lockservice.client.shard.ShardOwner;
import io.lockservice.client.shard.ShardOwnership;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.Scanner;
import java.util.concurrent.CountDownLatch;

/** Workers share twelve queues. Each queue has one worker, which continues where the last one has stopped. */
public final class Worker implements ShardOwner {
    private static final String LOCAL_CELL = "http://127.0.0.1:7301,http://127.0.0.1:7302,http://127.0.0.1:7303";
    private static final int SHARDS = 12;

    private final LockServiceClient client;

    private Worker(LockServiceClient client) {
        this.client = client;
    }

    public static void main(String[] arguments) throws InterruptedException {
        if (arguments.length != 1) {
            System.err.println("usage: shards.jar NAME");
            System.exit(2);
        }
        String name = arguments[0];
        LockServiceClient client = LockServiceClient.connect(
                System.getenv().getOrDefault("LOCKSERVICE_CELL", LOCAL_CELL).split(","));
        // After Ctrl-C the shards move at once. After kill -9 they move when the lease has ended.
        Runtime.getRuntime().addShutdownHook(new Thread(client::close));
        ShardOptions options =
                ShardOptions.named(name).withSession(SessionOptions.named(name).withLeaseMs(5_000));
        ShardOwnership shards =
                ShardOwnership.join(client, "/ls/local/examples/workers", SHARDS, new Worker(client), options);
        shards.joined().await();
        followWeights(shards);
        new CountDownLatch(1).await();
    }

    /** Runs on the shard's own thread, which is interrupted when the shard has to move. */
    @Override
    public void acquired(int shard, Leadership leadership) throws InterruptedException {
        String file = "/ls/local/examples/positions/" + shard;
        long position = AtomicRegister.of(client, file)
                .get()
                .await()
                .map(saved -> Long.parseLong(saved.text()))
                .orElse(0L);
        System.out.println("took shard " + shard + " with token " + leadership.token() + " at position " + position);
        while (leadership.isLeader()) {
            // Stands for the work on one entry of the queue.
            Thread.sleep(500);
            position++;
            // The cell refuses this write if the shard has moved on, so a paused worker cannot set the position back.
            Operation save = Operation.put("/v1/files" + file + "?parents=true")
                    .withBody(Buffer.buffer(Long.toString(position)));
            client.execute(save.fencedBy(leadership.sequencer())).await();
        }
    }

    /** The place to flush buffers. The next worker waits for this, but at most for the rest of the lease. */
    @Override
    public void revoked(int shard) {
        System.out.println("gave up shard " + shard);
    }

    /** Stands for an operator's tool: each line of the input is a new weight. */
    private static void followWeights(ShardOwnership shards) {
        Scanner input = new Scanner(System.in, StandardCharsets.UTF_8);
        while (input.hasNextLine()) {
            try {
                int weight = Integer.parseInt(input.nextLine().strip());
                shards.setWeight(weight).await();
                System.out.println(weight == 0 ? "drained" : "the weight is now " + weight);
            } catch (IllegalArgumentException wrong) {
                System.out.println("type a weight from 1 to 65535, or 0 to drain this worker");
            }
        }
    }
}
