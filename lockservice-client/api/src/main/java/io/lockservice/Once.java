package io.lockservice;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Makes a {@code Scheduled} method of a Spring bean a job, which completes once for each tick across all instances of the application. Only
 * the Spring Boot starter processes this annotation. It calls the method through {@link LockService#once}, outside the method's
 * transaction. The method gets its tick and its lock from {@link JobRun#current()}.
 *
 * <p>With a cron expression, the tick is the scheduled time in Unix seconds. With a fixed rate or a fixed delay, the ticks are those of
 * {@link Tick#every} with that period.
 *
 * <p>Each call by the scheduler runs on a new thread, so an instance that waits as a standby does not delay other scheduled methods. A
 * call by the application runs the latest tick on the caller's thread, unless that tick has been completed.
 *
 * <p>Spring property placeholders are resolved in all string attributes.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Once {
    /**
     * The name of the job, such as {@code report}, which stands for {@code jobs/report} in the application's directory. A value that starts
     * with a slash is used as the full name. The default consists of the names of the class and the method, such as {@code Reports.write},
     * so renaming either of them creates a new job.
     */
    String value() default "";

    /** The job's {@link Tick#maxAttempts}: how often all instances together attempt a tick. */
    int maxAttempts() default 3;

    /**
     * The job's {@link Tick#overdueAfter}, such as {@code 26h}. By default, the job is overdue when the time until the next tick, and half
     * of the period after that tick, have passed since its last success.
     */
    String overdueAfter() default "";

    /** The {@link LockOption#maxHold} of each run, such as {@code 10m}. By default there is no limit. */
    String maxHold() default "";
}
