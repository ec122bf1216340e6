package io.lockservice;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Makes a Spring bean a candidate in an election. The bean must be a singleton that implements {@link LeaderWork}. Put this on its class, or
 * on its {@code Bean} method. Only the Spring Boot starter reads it.
 *
 * <p>The starter calls {@link LockService#elect} with {@link LockOption#retryOnError} after the context has started. When the context closes,
 * the starter tells the work to stop, and waits for it before any other bean stops. If the work returns while it still leads, this instance
 * is no longer a candidate.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
public @interface Leads {
    /**
     * The role, such as {@code dispatcher}. Its lock is {@code locks/dispatcher} in the application's directory. A value that starts with a
     * slash is the lock's full name. Spring's placeholders are resolved.
     */
    String value();

    /**
     * The bean's {@link LockOption#stopTimeout}, such as {@code 60s}. Spring's placeholders are resolved. By default the grace period is half
     * the client's timeout, and the context waits for {@code spring.lifecycle.timeout-per-shutdown-phase}.
     */
    String stopTimeout() default "";
}
