package io.lockservice.spring.boot.shutdown;

import io.lockservice.client.internal.log.PlainLog;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import org.springframework.scheduling.config.TaskExecutionOutcome;

/**
 * Waits for the application's tasks at a stop. Spring's phases do not: some executors wait only when they are destroyed, and
 * those with a thread for each task, such as virtual threads, do not wait at all.
 */
public final class RunningTasks {
    private static final System.Logger LOG = PlainLog.of(RunningTasks.class);
    private static final String TIMEOUT = "spring.lifecycle.timeout-per-shutdown-phase";
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);
    private static final long POLL_INTERVAL_MS = 20;

    /** For a task that has outlasted the timeout, and was then told to stop. */
    private static final Duration LAST_CHANCE = Duration.ofSeconds(1);

    private final ConfigurableListableBeanFactory beans;
    private final UnpooledTasks threads;
    private final Duration timeout;
    private final Map<String, ExecutorService> pools = new ConcurrentHashMap<>();
    private final Set<ScheduledTask> scheduled = ConcurrentHashMap.newKeySet();
    private final Set<String> destroyed = new HashSet<>();
    private boolean isOverdue;
    private volatile boolean areRunning;

    public RunningTasks(ConfigurableListableBeanFactory beans, UnpooledTasks threads, Environment environment) {
        this.threads = threads;
        this.beans = beans;
        this.timeout = Binder.get(environment).bind(TIMEOUT, Duration.class).orElse(DEFAULT_TIMEOUT);
    }

    /** How long the application lets one step of its stop take. */
    public Duration timeout() {
        return timeout;
    }

    /** Whether tasks still ran at the end of the latest wait. */
    public boolean areRunning() {
        return areRunning;
    }

    /** The context closes. Until now pools were left to Spring, which pauses them for a stop that a start may follow. */
    void closing() {
        for (String name : beans.getSingletonNames()) {
            Object bean = beans.getSingleton(name);
            ExecutorService pool = poolOf(name, bean);
            if (pool != null) {
                pools.put(name, pool);
            } else if (bean instanceof ScheduledTaskHolder schedule) {
                scheduled.addAll(schedule.getScheduledTasks());
            }
        }
    }

    private @Nullable ExecutorService poolOf(String name, @Nullable Object singleton) {
        try {
            Object bean = singleton instanceof FactoryBean<?> factory
                            && factory.isSingleton()
                            && beans.isTypeMatch(name, Executor.class)
                    ? beans.getBean(name)
                    : singleton;
            if (bean instanceof ThreadPoolTaskExecutor executor) {
                return executor.getThreadPoolExecutor();
            }
            if (bean instanceof ThreadPoolTaskScheduler scheduler) {
                return scheduler.getScheduledExecutor();
            }
            return bean instanceof ExecutorService pool ? pool : null;
        } catch (IllegalStateException | BeansException neverStarted) {
            return null;
        }
    }

    /**
     * Returns when no task runs, or after the timeout. A pool with work is destroyed now instead of later, so its own settings
     * decide whether it interrupts its tasks, and how long it waits for them. Idle pools stay usable for listeners.
     */
    public void end() {
        await(() -> pools.forEach(this::destroyIfUsed));
    }

    /** Same as {@link #end}, after Spring has destroyed the pools. */
    void await() {
        await(() -> {});
    }

    private synchronized void await(Runnable beforeLook) {
        scheduled.forEach(task -> task.cancel(false));
        long endNanos = System.nanoTime() + (isOverdue ? LAST_CHANCE : timeout).toNanos();
        // Two looks, because a task is on no list while its thread starts.
        for (int idleLooks = 0; idleLooks < 2 && paused(); ) {
            beforeLook.run();
            Set<String> busy = busy();
            areRunning = !busy.isEmpty();
            idleLooks = busy.isEmpty() ? idleLooks + 1 : 0;
            if (!busy.isEmpty() && System.nanoTime() - endNanos > 0) {
                LOG.log(
                        isOverdue ? System.Logger.Level.DEBUG : System.Logger.Level.WARNING,
                        "tasks of " + busy
                                + " still run, so the application lets the leases of its locks and its leadership expire; stop them at"
                                + " ContextClosedEvent, or raise " + TIMEOUT);
                isOverdue = true;
                return;
            }
        }
    }

    private static boolean paused() {
        try {
            TimeUnit.MILLISECONDS.sleep(POLL_INTERVAL_MS);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private void destroyIfUsed(String name, ExecutorService pool) {
        Object bean = beans.getSingleton(name);
        if (bean != null && beans.containsBeanDefinition(name) && mayHaveWork(pool) && destroyed.add(name)) {
            beans.destroyBean(name, bean);
        }
    }

    private static boolean mayHaveWork(ExecutorService pool) {
        if (pool instanceof ThreadPoolExecutor known) {
            return known.getActiveCount() > 0 || !known.getQueue().isEmpty();
        }
        return pool instanceof ForkJoinPool known ? !known.isQuiescent() : !pool.isTerminated();
    }

    private Set<String> busy() {
        Set<String> busy = new TreeSet<>(threads.busy());
        pools.forEach((name, pool) -> {
            if (isBusy(pool)) {
                busy.add(name);
            }
        });
        // Their scheduler may be no bean.
        scheduled.stream()
                .filter(each ->
                        each.getTask().getLastExecutionOutcome().status() == TaskExecutionOutcome.Status.STARTED)
                .forEach(each -> busy.add(each.toString()));
        return busy;
    }

    /** A pool that its bean does not shut down is shared with others. The queue of a scheduler holds work for later. */
    private static boolean isBusy(ExecutorService pool) {
        if (pool instanceof ThreadPoolExecutor known && pool instanceof ScheduledExecutorService) {
            return known.getActiveCount() > 0;
        }
        return (pool.isShutdown() || pool instanceof ThreadPoolExecutor) && mayHaveWork(pool);
    }
}
