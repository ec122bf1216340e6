package io.lockservice.client.testkit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Provides a cell to a test class or a test method. An annotated method gets a cell of its own. {@link LockServiceExtension} lists the
 * parameters that tests can have.
 *
 * <p>You can also put this annotation on a superclass, an interface, an enclosing class, or an annotation of your own. If it appears in
 * several of these places, the one nearest to the test takes precedence.
 */
@Documented
@Inherited
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(LockServiceExtension.class)
public @interface LockServiceTest {
    /** The number of replicas, 1 to 7. */
    int replicas() default 3;

    /** See {@link LockServiceCell.Builder#leaderLeaseMs}. */
    long leaderLeaseMs() default 1_000;

    /** See {@link LockServiceCell.Builder#secured}. */
    boolean secured() default false;

    /**
     * Whether every test gets a cell of its own.
     *
     * <p>If false, all tests of the class share one cell, including its files and locks. Any faults that a test has injected are repaired
     * after that test.
     *
     * <p>If true, {@code BeforeAll} and {@code AfterAll} methods get a cell that is separate from those of the tests. The test class's
     * constructor gets the same cell as the test method only with JUnit 5.12 or later and the {@code PER_METHOD} lifecycle.
     */
    boolean cellPerTest() default false;
}
