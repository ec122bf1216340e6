package io.lockservice.client.testkit;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Session;
import java.lang.annotation.Annotation;
import java.lang.reflect.Constructor;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * Provides parameters for tests, test constructors and lifecycle methods: a {@link LockServiceCell}, a {@link LockServiceClient} connected
 * to it, and a {@link Session} of that client. Parameters with an annotation such as {@code @Autowired} or {@code @Mock} are left to other
 * extensions.
 *
 * <p>The cell starts when a parameter first needs it. Tests share these objects as follows:
 *
 * <ul>
 *   <li>All tests of a class and its nested classes share one cell, unless {@link LockServiceTest#cellPerTest()} is set. A shared cell is
 *       {@linkplain LockServiceCell#repair() repaired} after every test.
 *   <li>Each test normally gets its own client and session, which are closed when the test ends.
 *   <li>If a constructor or a {@code BeforeAll} method takes a client or session of a shared cell, all tests of the class share that client
 *       and session.
 * </ul>
 *
 * <p>In a Spring test that uses the Spring Boot starter, the cell belongs to the application context, and the beans use the same cell.
 */
public final class LockServiceExtension implements ParameterResolver, AfterEachCallback, AfterAllCallback {
    /**
     * The parameter annotations that this extension ignores. Any other annotation normally means that another extension provides the
     * parameter. Annotations are matched by simple name, because many libraries define their own versions.
     */
    private static final Set<String> IGNORED_ANNOTATIONS =
            Set.of("Deprecated", "NonNull", "Nonnull", "NotNull", "Nullable");

    /**
     * If a constructor has one of these annotations, a dependency injection container provides all its parameters, and this extension
     * provides none.
     */
    private static final Set<String> INJECTION_ANNOTATIONS = Set.of("Autowired", "Inject");

    /**
     * The name of the Spring Boot starter's {@link ParameterResolver}, which provides the parameters of Spring tests. That class also
     * implements {@link Predicate}, to tell whether it handles a given test.
     */
    private static final String SPRING_RESOLVER_CLASS = "io.lockservice.spring.boot.testing.SpringTestParameters";

    private final Optional<ParameterResolver> springResolver = ReflectionSupport.tryToLoadClass(
                    "org.springframework.test.context.TestContext")
            .andThen(_ -> ReflectionSupport.tryToLoadClass(SPRING_RESOLVER_CLASS))
            .toOptional()
            .map(type -> (ParameterResolver) ReflectionSupport.newInstance(type));

    /**
     * Called by JUnit, for {@link LockServiceTest} and {@code @ExtendWith}.
     */
    public LockServiceExtension() {}

    /** Asks JUnit 5.12 and later to pass the test method's context when it calls a constructor, so that the extension knows the test. */
    @Override
    public ExtensionContextScope getTestInstantiationExtensionContextScope(ExtensionContext root) {
        return ExtensionContextScope.TEST_METHOD;
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        return (type == LockServiceCell.class || type == LockServiceClient.class || type == Session.class)
                && Arrays.stream(parameter.getParameter().getAnnotations())
                        .allMatch(LockServiceExtension::allowsInjectionByThisExtension)
                && Arrays.stream(parameter.getDeclaringExecutable().getAnnotations())
                        .noneMatch(each -> INJECTION_ANNOTATIONS.contains(
                                each.annotationType().getSimpleName()))
                && springResolverFor(context)
                        .map(other -> other.supportsParameter(parameter, context))
                        .orElse(true);
    }

    @SuppressWarnings("unchecked")
    private Optional<ParameterResolver> springResolverFor(ExtensionContext context) {
        return springResolver.filter(other -> ((Predicate<ExtensionContext>) other).test(context));
    }

    private static boolean allowsInjectionByThisExtension(Annotation annotation) {
        List<ExtendWith> extensions = annotation instanceof ExtendWith direct
                ? List.of(direct)
                : AnnotationSupport.findRepeatableAnnotations(annotation.annotationType(), ExtendWith.class);
        return IGNORED_ANNOTATIONS.contains(annotation.annotationType().getSimpleName())
                || extensions.stream().anyMatch(each -> List.of(each.value()).contains(LockServiceExtension.class));
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        Optional<ParameterResolver> other = springResolverFor(context);
        if (other.isPresent()) {
            return Objects.requireNonNull(other.get().resolveParameter(parameter, context));
        }
        CellScope scope = parameter.getDeclaringExecutable() instanceof Constructor<?> constructor
                ? CellScope.ofConstructor(constructor.getDeclaringClass(), context)
                : CellScope.of(context);
        Class<?> type = parameter.getParameter().getType();
        if (type == LockServiceCell.class) {
            return scope.cell();
        }
        return type == Session.class ? scope.session() : scope.client();
    }

    @Override
    public void afterEach(ExtensionContext context) {
        CellScope.of(context).repairIfShared();
    }

    @Override
    public void afterAll(ExtensionContext context) {
        CellScope.of(context).repairIfShared();
    }
}
