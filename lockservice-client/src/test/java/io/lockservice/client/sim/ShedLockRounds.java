package io.lockservice.client.sim;

import io.lockservice.client.shedlock.FencedSimpleLock;
import io.lockservice.client.shedlock.LockServiceLockProvider;
import io.lockservice.client.virtual.Cell;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;

/** A scheduled task under ShedLock, which may take longer than its lock lasts, and may extend it. */
final class ShedLockRounds implements Rounds {
    private final Map<Program, LockServiceLockProvider> providers = new HashMap<>();

    @Override
    public Future<?> round(Program program, String strand) {
        LockServiceLockProvider provider = providers.computeIfAbsent(
                program, each -> LockServiceLockProvider.in(Cell.ROOT + "/tasks", each.client, each.name));
        Duration atMost = Duration.ofSeconds(program.random.oneOf(List.of(2, 10, 60)));
        Duration atLeast = Duration.ofSeconds(program.random.between(0, 2));
        return program.inThread(thread -> provider.lock(new LockConfiguration(Instant.now(), "task", atMost, atLeast))
                        .ifPresent(lock -> runTask(program, thread, (FencedSimpleLock) lock)))
                .recover(failure ->
                        failure instanceof LockException ? Future.succeededFuture() : Future.failedFuture(failure));
    }

    private static void runTask(Program program, ProgramThread thread, FencedSimpleLock first) {
        ProgramThread.awaitTurn();
        AtomicBoolean runs = new AtomicBoolean(true);
        program.world.beliefs.lock(program.name, first.name(), first.token(), () -> runs.get() && first.isHeld());
        Optional<SimpleLock> lock = Optional.of(first);
        try {
            thread.sleep(program.random.timeMs(3_000));
            if (program.random.percent(40)) {
                lock = first.extend(Duration.ofSeconds(8), Duration.ZERO);
                thread.sleep(program.random.timeMs(9_000));
            }
        } finally {
            ProgramThread.awaitTurn();
            runs.set(false);
            lock.ifPresent(SimpleLock::unlock);
        }
    }
}
