package io.lockservice.spring.boot.methods;

import io.lockservice.Once;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ScheduledFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.scheduling.SchedulingAwareRunnable;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.Trigger;
import org.springframework.scheduling.config.Task;
import org.springframework.scheduling.support.ScheduledMethodRunnable;

/**
 * Wraps the application's scheduler, so that the scheduler only starts the methods with {@link Once} and does not wait for them. Other
 * tasks are passed on unchanged.
 *
 * <p>A standby can wait for a whole period. On the scheduler's thread it would delay all other tasks, because Spring has only one such
 * thread by default. It would also miss its own next tick, because a cron trigger skips the times that pass during a call.
 */
record JobScheduler(TaskScheduler scheduler, AnnotatedMethods methods, JobThreads threads) implements TaskScheduler {
    /** The field in which Spring's {@link Task} wraps the runnable of a scheduled method. It has no getter. */
    private static final String WRAPPED = "runnable";

    /** Starts a firing of a job. {@code task} also records Spring's metrics and the outcome that Actuator shows. */
    private record Start(
            String job,
            ScheduledMethodRunnable method,
            Runnable task,
            Supplier<@Nullable Instant> planned,
            JobThreads threads)
            implements SchedulingAwareRunnable {
        @Override
        public void run() {
            threads.fire(new Firing(job, planned.get()), task);
        }

        @Override
        public @Nullable String getQualifier() {
            return method.getQualifier();
        }

        @Override
        public String toString() {
            return task.toString();
        }
    }

    private Runnable startIfJob(Runnable task) {
        return startIfJob(task, () -> null);
    }

    private Runnable startIfJob(Runnable task, Supplier<@Nullable Instant> planned) {
        DirectFieldAccessor fields = new DirectFieldAccessor(task);
        Object wrapped = task.getClass().getNestHost() == Task.class && fields.isReadableProperty(WRAPPED)
                ? fields.getPropertyValue(WRAPPED)
                : task;
        if (wrapped instanceof ScheduledMethodRunnable scheduled) {
            BeanMethod method = BeanMethod.of(scheduled.getTarget(), scheduled.getMethod());
            if (method.annotation(Once.class) != null) {
                return new Start(methods.job(method).name(), scheduled, task, planned, threads);
            }
        }
        return task;
    }

    @Override
    public @Nullable ScheduledFuture<?> schedule(Runnable task, Trigger trigger) {
        // This is a queue because a scheduler may plan the next firing before the current one has started.
        Queue<Instant> planned = new ConcurrentLinkedQueue<>();
        if (!(startIfJob(task, planned::poll) instanceof Start start)) {
            return scheduler.schedule(task, trigger);
        }
        return scheduler.schedule(start, context -> {
            Instant next = trigger.nextExecution(context);
            if (next != null) {
                planned.add(next);
            }
            return next;
        });
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, Instant startTime) {
        return scheduler.schedule(task, startTime);
    }

    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, Instant startTime, Duration period) {
        return scheduler.scheduleAtFixedRate(startIfJob(task), startTime, period);
    }

    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, Duration period) {
        return scheduler.scheduleAtFixedRate(startIfJob(task), period);
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, Instant startTime, Duration delay) {
        return scheduler.scheduleWithFixedDelay(startIfJob(task), startTime, delay);
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, Duration delay) {
        return scheduler.scheduleWithFixedDelay(startIfJob(task), delay);
    }

    @Override
    public Clock getClock() {
        return scheduler.getClock();
    }
}
