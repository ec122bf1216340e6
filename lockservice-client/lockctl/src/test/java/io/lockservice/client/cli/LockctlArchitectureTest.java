package io.lockservice.client.cli;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.simpleNameEndingWith;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.junit.ArchTests;
import com.tngtech.archunit.lang.ArchRule;
import io.lockservice.Tick;
import io.lockservice.client.CallRules;
import io.lockservice.client.cli.history.Moments;
import java.time.Instant;

/** Which packages of {@code lockctl} may use which others, and which libraries. */
@AnalyzeClasses(packages = "io.lockservice.client.cli", importOptions = ImportOption.DoNotIncludeTests.class)
@ArchTag("long")
class LockctlArchitectureTest {
    @ArchTest
    static final ArchTests SHARED_WITH_THE_LIBRARY = ArchTests.in(CallRules.class);

    @ArchTest
    static final ArchRule NO_CYCLES_BETWEEN_PACKAGES =
            slices().matching("io.lockservice.client.(**)").should().beFreeOfCycles();

    /** The jar lacks the libraries of the adapters, and the server. */
    @ArchTest
    static final ArchRule NO_ADAPTERS = noClasses()
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.lockservice.client.(shedlock|metrics|spring|springcloud|stork|grpc|vertx|testkit)..");

    /** Commands use the session API, which shares only its exceptions and {@link Tick} with {@code LockService}. */
    @ArchTest
    static final ArchRule THE_ENTRY_POINT = noClasses()
            .that()
            .resideOutsideOfPackage("..cli.shell")
            .should()
            .dependOnClassesThat(resideInAnyPackage("io.lockservice", "io.lockservice.spi", "..client.service")
                    .and(not(simpleNameEndingWith("Exception")))
                    .and(not(type(Tick.class))));

    @ArchTest
    static final ArchRule MUSTACHE = only("..cli.render..", "com.samskivert..");

    @ArchTest
    static final ArchRule DIFF_UTILS = only("..cli.tree..", "com.github.difflib..");

    /** {@code Moments} reads times such as {@code 10m} ago. */
    @ArchTest
    static final ArchRule NO_WALL_CLOCK = noClasses()
            .that()
            .doNotBelongToAnyOf(Moments.class)
            .should()
            .callMethod(System.class, "currentTimeMillis")
            .orShould()
            .dependOnClassesThat()
            .belongToAnyOf(Instant.class);

    private static ArchRule only(String user, String... libraries) {
        return noClasses()
                .that()
                .resideOutsideOfPackage(user)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(libraries);
    }
}
