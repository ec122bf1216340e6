package io.lockservice;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Makes a Spring bean a candidate in a leader election. The bean must be a singleton that implements {@link LeaderWork}. Put this
 * annotation on the bean's class, or on its {@code Bean} method. Only the Spring Boot starter processes this annotation.
 *
 * <p>The starter calls {@link LockService#elect} with {@link LockOption#retryOnError} after the application context has started. When the
 * context closes, the starter asks the callback to stop, and waits for it to return before any other bean stops. If the callback returns
 * while it is still the leader, this instance leaves the election.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
public @interface Leads {
    /**
     * The name of the role, such as {@code dispatcher}. The lock for that role is {@code locks/dispatcher} in the application's directory.
     * A value that starts with a slash is used as the lock's full name. Spring property placeholders are resolved.
     */
    String value();

    /**
     * A tag, such as {@code leader}, that the application's registered instance has while this bean leads. Callers can select the leader by
     * that tag. Spring property placeholders are resolved. By default, the leader has no tag.
     */
    String tag() default "";

    /**
     * The bean's {@link LockOption#stopTimeout}, such as {@code 60s}. Spring property placeholders are resolved. By default, the grace
     * period is half the client timeout, and the context waits for the callback for up to
     * {@code spring.lifecycle.timeout-per-shutdown-phase}.
     */
    String stopTimeout() default "";

    /** The bean's {@link LockOption#maxHold}, such as {@code 10m}. Spring property placeholders are resolved. By default there is no limit. */
    String maxHold() default "";
}
