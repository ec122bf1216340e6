package io.lockservice.spring.boot.methods;

import io.lockservice.JobRun;
import io.lockservice.LockOption;
import io.lockservice.LockService;
import io.lockservice.Once;
import io.lockservice.Tick;
import io.lockservice.client.internal.log.PlainLog;
import io.lockservice.client.service.ServiceParts;
import io.lockservice.spi.Current;
import java.lang.reflect.UndeclaredThrowableException;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.Schedules;
import org.springframework.util.StringValueResolver;

/** A method with {@link Once}. This class is immutable. */
final class JobMethod implements GuardedMethod {
    private static final System.Logger LOG = PlainLog.of(Once.class);

    private final Attributes attributes;
    private final String name;
    private final JobSchedule schedule;
    private final int maxAttempts;
    private final @Nullable Duration overdueAfter;
    private final LockOption[] options;

    /** Throws an {@link IllegalStateException} if the annotation cannot work on this method. */
    JobMethod(
            Once once,
            BeanMethod target,
            Attributes attributes,
            Supplier<String> directory,
            StringValueResolver values) {
        if (target.isAsync() || target.method().getReturnType() != void.class) {
            throw attributes.misuse("has @Once, so it must return void and must not be @Async."
                    + " Its tick counts as completed when it returns, and it already runs on its own thread");
        }
        this.attributes = attributes;
        this.name = attributes.nodeName(once.value().isEmpty() ? target.shortName() : once.value(), directory);
        this.maxAttempts = once.maxAttempts();
        this.overdueAfter =
                attributes.duration("overdueAfter", once.overdueAfter()).orElse(null);
        this.options = attributes.maxHold(once.maxHold()).stream().toArray(LockOption[]::new);
        try {
            this.schedule = JobSchedule.of(
                    AnnotatedElementUtils.findMergedRepeatableAnnotations(
                            target.method(), Scheduled.class, Schedules.class),
                    text -> Objects.requireNonNullElse(values.resolveStringValue(text), ""));
            // Tick checks the ranges of the attributes.
            var _ = schedule.tick(Instant.now(), null).map(this::withAttributes);
        } catch (IllegalArgumentException invalid) {
            throw attributes.misuse("cannot be a job of @Once: " + invalid.getMessage());
        }
    }

    /** Returns the full name of the job. */
    String name() {
        return name;
    }

    private Tick withAttributes(Tick tick) {
        return (overdueAfter == null ? tick : tick.overdueAfter(overdueAfter)).maxAttempts(maxAttempts);
    }

    @Override
    public @Nullable Object invoke(LockService service, MethodInvocation call) {
        Firing firing = Firing.currentOf(name);
        Tick tick = schedule.tick(Instant.now(), firing.planned())
                .map(this::withAttributes)
                .orElseThrow(() -> attributes.misuse("has no tick to run, because its schedule is disabled"));
        try {
            // Each attempt needs its own copy of the call. Otherwise a retry would skip the inner advice, such as the
            // transaction.
            boolean ranHere = service.once(
                    name, tick, run -> attempt(((ProxyMethodInvocation) call).invocableClone(), run, firing), options);
            LOG.log(
                    System.Logger.Level.DEBUG,
                    () -> (ranHere ? "this call" : "another call") + " has completed the tick of the job " + name);
            return null;
        } catch (InterruptedException interrupt) {
            throw GuardedMethod.cancelled("the job " + name, interrupt);
        }
    }

    private static void attempt(MethodInvocation call, JobRun run, Firing firing) throws Exception {
        firing.beginAttempt();
        boolean succeeded = false;
        try {
            ScopedValue.where(Current.JOB_RUN, run)
                    .<@Nullable Object, Throwable>call(() -> GuardedMethod.proceed(call, run.hold()));
            succeeded = ServiceParts.isHeld(run.hold());
        } catch (Exception | Error failure) {
            throw failure;
        } catch (Throwable other) {
            throw new UndeclaredThrowableException(other);
        } finally {
            if (!succeeded) {
                firing.attemptFailed();
            }
        }
    }
}
