package io.lockservice.spring.boot;

import io.lockservice.client.internal.log.PlainLog;
import io.lockservice.client.registry.Health;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Asks the readiness group at once and then regularly. It has daemon threads of its own, so an indicator that hangs holds up nothing. */
final class ReadinessPoll {
    private static final System.Logger LOG = PlainLog.of(InstanceStatus.class);

    /** An attempt may hang on a dead connection long after a new one would pass, but each of them keeps a thread. */
    private static final int MAX_HANGING = 16;

    private final ReadinessGroup group;
    private final LockServiceProperties.Readiness settings;
    private final BiConsumer<ReadinessPoll, Health> changed;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final List<Thread> attempts = new ArrayList<>();
    private @Nullable Health told;

    /** {@code changed} gets the first result and each that differs, perhaps also after {@link #close}. */
    ReadinessPoll(
            ReadinessGroup group, LockServiceProperties.Readiness settings, BiConsumer<ReadinessPoll, Health> changed) {
        this.group = group;
        this.settings = settings;
        this.changed = changed;
    }

    void begin() {
        daemon(this::run);
    }

    /** Returns at once, and lets a running attempt end by itself. */
    void close() {
        closed.countDown();
    }

    private void run() {
        try {
            do {
                attempts.removeIf(each -> !each.isAlive());
                if (attempts.size() < MAX_HANGING) {
                    attempt();
                }
            } while (!closed.await(settings.interval().toMillis(), TimeUnit.MILLISECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void attempt() throws InterruptedException {
        long timeoutMs = settings.timeout().toMillis();
        FutureTask<List<String>> answer = new FutureTask<>(group::failing);
        Thread thread = daemon(answer);
        attempts.add(thread);
        try {
            List<String> failing = answer.get(timeoutMs, TimeUnit.MILLISECONDS);
            tell(failing.isEmpty() ? Health.UP : Health.down("not ready: " + String.join(", ", failing)), null);
        } catch (ExecutionException e) {
            // Everybody who finds the service can read the reason, and a message may have a password.
            Throwable thrown = e.getCause() == null ? e : e.getCause();
            tell(
                    Health.down(
                            "not ready: an indicator threw " + thrown.getClass().getName()),
                    thrown);
        } catch (TimeoutException late) {
            // The log then shows which indicator hangs.
            late.setStackTrace(thread.getStackTrace());
            thread.interrupt();
            tell(Health.down("not ready: the indicators took more than " + timeoutMs + " ms"), late);
        }
    }

    private void tell(Health health, @Nullable Throwable cause) {
        if (health.equals(told) || closed.getCount() == 0) {
            return;
        }
        if (!health.isUp()) {
            LOG.log(Level.WARNING, "this instance is down, because it is " + health.reason(), cause);
        } else if (told != null) {
            LOG.log(Level.INFO, "this instance is ready again");
        }
        told = health;
        changed.accept(this, health);
    }

    private static Thread daemon(Runnable work) {
        return Thread.ofPlatform().name("lockservice-readiness").daemon().start(work);
    }
}
