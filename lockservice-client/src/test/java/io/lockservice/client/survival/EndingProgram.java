package io.lockservice.client.survival;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.SessionOptions;
import io.lockservice.client.election.Candidate;
import io.lockservice.client.election.ElectionOptions;
import io.lockservice.client.election.LeaderElection;
import io.lockservice.client.election.Leadership;
import io.lockservice.client.lock.DistributedLock;
import io.lockservice.client.lock.LockOptions;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** A program whose main thread ends while a callback of the client still runs. */
final class EndingProgram implements Candidate {
    private static final SessionOptions SESSION = SessionOptions.named("ending").withLeaseMs(ExitTest.LEASE_MS);

    /** A JVM that waits for nothing has ended by then. */
    private static final long MOMENT_MS = 500;

    private final CountDownLatch leads = new CountDownLatch(1);
    private final CountDownLatch done = new CountDownLatch(1);
    private final LockServiceClient client;
    private final String where;

    private EndingProgram(LockServiceClient client, String where) {
        this.client = client;
        this.where = where;
    }

    /**
     * Takes a lock, and ends.
     *
     * @param arguments the callback that ends the program, the lock's name, then the replicas' URLs
     */
    public static void main(String[] arguments) throws InterruptedException {
        LockServiceClient client = LockServiceClient.connect(Arrays.copyOfRange(arguments, 2, arguments.length));
        new EndingProgram(client, arguments[0]).run(arguments[1]);
    }

    private void run(String name) throws InterruptedException {
        if (where.equals("handler")) {
            client.openSession(SESSION)
                    .compose(session -> DistributedLock.of(session).acquireAsync(name, LockOptions.exclusive()))
                    .onSuccess(lock -> client.loop().after(1, () -> {
                        client.close();
                        endMain();
                    }));
        } else {
            LeaderElection election = LeaderElection.candidate(
                    client, name, this, ElectionOptions.named("ending").withSession(SESSION));
            leads.await();
            if (where.equals("revoked")) {
                Runtime.getRuntime().addShutdownHook(new Thread(client::close));
                election.resign();
            }
        }
        done.await();
    }

    private void endMain() {
        done.countDown();
        // Not a sleep, because the election interrupts its thread.
        new CompletableFuture<Boolean>()
                .completeOnTimeout(true, MOMENT_MS, TimeUnit.MILLISECONDS)
                .join();
    }

    @Override
    public void elected(Leadership leadership) {
        leads.countDown();
        if (where.equals("elected")) {
            client.close();
            endMain();
        }
    }

    @Override
    public void revoked() {
        if (where.equals("revoked")) {
            endMain();
            System.exit(7);
        }
    }
}
