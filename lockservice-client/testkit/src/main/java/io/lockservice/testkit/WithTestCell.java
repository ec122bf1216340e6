package io.lockservice.testkit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Lets a JUnit 5 or 6 test class use the {@linkplain TestCell#shared shared cell}. If a framework such as Spring starts the application
 * under test, the cell starts first, and the application connects to it. Methods can have a {@link TestCell} as a parameter.
 *
 * <p>After each test, all injected faults are cleared and the cell's {@linkplain TestCell#client clients} are closed. The cell's files are
 * kept. JUnit never runs two classes with this annotation in parallel.
 */
@Documented
@Inherited
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(TestCellExtension.class)
@ResourceLock("io.lockservice.testkit.TestCell")
public @interface WithTestCell {}
