package io.lockservice;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a method of a Spring bean under a lock. Only the Spring Boot starter processes this annotation, and only for calls that come from
 * outside the bean.
 *
 * <p>The lock is acquired before the method's transaction begins, and is released after the transaction has completed. If the caller
 * already has a transaction, the lock is kept until that transaction has completed. The lock is {@linkplain LockOption#reentrant
 * reentrant}, and the method gets it from {@link Hold#current()}.
 *
 * <p>A call throws {@link LockLostException} if the lock was lost before the method returned. If the thread is interrupted while it waits
 * for the lock, the call throws {@link java.util.concurrent.CancellationException}, and the thread stays interrupted.
 *
 * <p>Spring property placeholders are resolved in all attributes except {@link #key}.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Locked {
    /**
     * The name of the lock, such as {@code accounts}, which stands for {@code locks/accounts} in the application's directory. A value that
     * starts with a slash is used as the full name. With a {@link #key}, this is the name of the directory that contains the locks.
     */
    String value();

    /**
     * A Spring expression (SpEL) over the method's parameters, such as {@code #order.id}. Each key has its own lock, whose name comes from
     * {@link LockService#nameOf}. A key must be a string, an integer, a UUID or an enum constant. If the result is a collection of keys, as
     * with <code>{#from, #to}</code>, the call acquires all of their locks like {@link LockService#lockAll}.
     */
    String key() default "";

    /**
     * How long a call waits for the lock before it throws {@link LockBusyException}, such as {@code 5s}. With {@code 0s}, the lock must be
     * free. By default there is no limit.
     */
    String waitAtMost() default "";

    /** Whether the lock is acquired in {@linkplain LockOption#shared shared} mode. */
    boolean shared() default false;

    /** The lock's {@link LockOption#maxHold}, such as {@code 10m}. By default there is no limit. */
    String maxHold() default "";

    /** The lock's {@link LockOption#lockDelay}, such as {@code 10s}. By default there is none. */
    String lockDelay() default "";
}
