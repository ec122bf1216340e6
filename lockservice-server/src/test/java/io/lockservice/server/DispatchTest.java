package io.lockservice.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.JavaParameter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import io.lockservice.api.Request;
import io.lockservice.check.Check;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Java 17 has no {@code switch} over the types of a sealed interface, so the compiler does not say which method lacks a
 * case for a new one. This test does. It looks at every method of the core and the server that calls
 * {@link Check#noCaseFor}.
 */
@AnalyzeClasses(packages = "io.lockservice", importOptions = ImportOption.DoNotIncludeTests.class)
@ArchTag("long")
final class DispatchTest {
    @ArchTest
    static void everyDispatchHasACaseForEveryType(JavaClasses classes) {
        List<String> missing = new ArrayList<>();
        for (JavaCodeUnit dispatch : dispatches(classes)) {
            List<Class<?>> sealed = sealedTypesOf(dispatch);
            assertFalse(sealed.isEmpty(), "give " + dispatch.getFullName() + " the value as a parameter");
            List<Class<?>> checked = dispatch.getInstanceofChecks().stream()
                    .<Class<?>>map(check -> check.getRawType().reflect())
                    .toList();
            for (Class<?> type : sealed) {
                // Checks for the type itself, or for a type outside it, do not select a case.
                List<Class<?>> cases = checked.stream()
                        .filter(one -> one != type && type.isAssignableFrom(one))
                        .toList();
                concrete(type)
                        .filter(each -> cases.stream().noneMatch(one -> one.isAssignableFrom(each)))
                        .map(each -> "add a case for " + each.getName() + " to " + place(dispatch))
                        .forEach(missing::add);
            }
        }
        assertEquals(List.of(), missing);
    }

    /** Channels use the same resources. Only a move from ZooKeeper has to raise the revision or counts. */
    @ArchTest
    static void everyRequestCanBeSentOverHttp(JavaClasses classes) {
        assertEquals(
                List.of(),
                concrete(Request.class)
                        .filter(each -> each != Request.RaiseRevision.class && each != Request.RaiseCounts.class)
                        .filter(each -> classes.get(each).getDirectDependenciesToSelf().stream()
                                .map(Dependency::getOriginClass)
                                .noneMatch(user -> user.getPackageName().startsWith("io.lockservice.server.http")))
                        .map(each -> "add a resource that sends " + each.getName())
                        .toList());
    }

    private static List<JavaCodeUnit> dispatches(JavaClasses classes) {
        return classes.get(Check.class).getMethod("noCaseFor", Object.class).getCallsOfSelf().stream()
                .map(JavaAccess::getOrigin)
                .distinct()
                .toList();
    }

    /** Of the parameters and, for a method of a sealed interface, the interface itself. */
    private static List<Class<?>> sealedTypesOf(JavaCodeUnit dispatch) {
        Stream<JavaClass> self =
                dispatch.getModifiers().contains(JavaModifier.STATIC) ? Stream.of() : Stream.of(dispatch.getOwner());
        Stream<JavaClass> parameters = dispatch.getParameters().stream()
                .map(JavaParameter::getType)
                .flatMap(type -> type.getAllInvolvedRawTypes().stream());
        return Stream.concat(self, parameters)
                .filter(type -> type.getPackageName().startsWith("io.lockservice"))
                .<Class<?>>map(JavaClass::reflect)
                .filter(Class::isSealed)
                .toList();
    }

    private static Stream<Class<?>> concrete(Class<?> type) {
        return type.isSealed()
                ? Stream.of(type.getPermittedSubclasses())
                        .flatMap(DispatchTest::concrete)
                        .distinct()
                : Stream.of(type);
    }

    private static String place(JavaCodeUnit dispatch) {
        return dispatch.getOwner().getName() + "." + dispatch.getName();
    }
}
