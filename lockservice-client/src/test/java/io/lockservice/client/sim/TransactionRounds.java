package io.lockservice.client.sim;

import io.lockservice.api.LockMode;
import io.lockservice.client.Pending;
import io.lockservice.client.Session;
import io.lockservice.client.lock.DistributedLock;
import io.lockservice.client.lock.HeldLock;
import io.lockservice.client.lock.HeldLocks;
import io.lockservice.client.lock.LockSteps;
import io.lockservice.client.sim.Fault.Kind;
import io.lockservice.client.txn.Guard;
import io.lockservice.client.txn.Step;
import io.lockservice.client.txn.Transaction;
import io.lockservice.client.virtual.Cell;
import io.vertx.core.Future;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Acquires and releases locks in transactions, beside requests of the same session that wait for them. */
final class TransactionRounds implements Rounds {
    private final Rounds plain = new LockRounds(false);

    @Override
    public Future<?> round(Program program, String strand) {
        if (program.random.percent(15)) {
            return plain.round(program, strand);
        }
        return program.session()
                .compose(session -> cancellable(program, "the locks of " + strand, acquire(program.random, session)))
                .compose(locks -> {
                    locks.forEach(lock -> program.world.beliefs.lock(program.name, lock));
                    return program.work().compose(ignored -> release(program, locks));
                });
    }

    private static Pending<List<HeldLock>> acquire(SeededRandom random, Session session) {
        List<String> names = List.of(name(random.between(2, 3)), name(1));
        if (random.percent(30)) {
            return DistributedLock.of(session)
                    .acquireAllAsync(names, LockRounds.options(random).withMode(mode(random)))
                    .map(HeldLocks::all);
        } else if (random.percent(20)) {
            return DistributedLock.of(session).tryAcquireAllAsync(names).map(HeldLocks::all);
        }
        List<Step<HeldLock>> then = names.stream()
                .map(name -> LockSteps.acquire(name, mode(random)))
                .toList();
        List<Step<HeldLock>> otherwise = List.of(random.oneOf(then));
        return Transaction.when(guard(random))
                .then(then)
                .otherwise(otherwise)
                .commit(session)
                .map(result -> (result.succeeded() ? then : otherwise)
                        .stream().map(result::get).toList());
    }

    /** A lock that the transaction has left stays for a while, so that a late release would be noticed. */
    private static Future<?> release(Program program, List<HeldLock> locks) {
        Future<?> transaction = program.random.percent(30)
                ? Future.succeededFuture()
                : cancellable(
                                program,
                                "the release in a transaction",
                                Transaction.when(guard(program.random))
                                        .then(locks.stream()
                                                .map(LockSteps::release)
                                                .toList())
                                        .commit(locks.get(0).session()))
                        .onSuccess(result -> program.world.trace.expect(
                                !result.succeeded() || locks.stream().allMatch(HeldLock::isOver),
                                () -> "a transaction has released " + locks + ", but not all are over"))
                        .transform(ignored -> program.work(1_500));
        return transaction.transform(ignored -> Future.join(
                locks.stream().map(lock -> LockRounds.release(program, lock)).toList()));
    }

    private static <T> Future<T> cancellable(Program program, String what, Pending<T> call) {
        if (program.random.percent(50)) {
            program.exposeTo(Kind.CANCEL, call.future(), call::cancel);
            return program.watch(what, call.future());
        }
        CompletableFuture<T> result = call.toCompletableFuture();
        program.exposeTo(Kind.CANCEL, call.future(), () -> result.cancel(true));
        return program.watch(what, Future.fromCompletionStage(result));
    }

    private static String name(int number) {
        return Cell.ROOT + "/lock" + number;
    }

    private static LockMode mode(SeededRandom random) {
        return random.percent(40) ? LockMode.SHARED : LockMode.EXCLUSIVE;
    }

    private static Guard guard(SeededRandom random) {
        return random.percent(75) ? Guard.exists(Cell.ROOT) : Guard.absent(Cell.ROOT);
    }
}
