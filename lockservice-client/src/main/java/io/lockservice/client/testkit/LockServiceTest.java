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
 * <p>The annotation also takes effect on a superclass, an interface, an enclosing class, or an annotation of your own. The one nearest to
 * the test decides.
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
     * Whether every test gets a cell of its own. If false, all tests of the class share one cell, including its files and locks. Any faults
     * that a test has injected are repaired after that test.
     *
     * <p>With a cell per test, {@code BeforeAll} and {@code AfterAll} methods get a separate cell. A constructor gets the same cell as the
     * test method only with JUnit 5.12 or later and the {@code PER_METHOD} lifecycle.
     */
    boolean cellPerTest() default false;
}
