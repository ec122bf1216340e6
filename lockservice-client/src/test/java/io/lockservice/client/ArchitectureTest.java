package io.lockservice.client;

import static com.tngtech.archunit.core.domain.JavaAccess.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import io.lockservice.client.cli.history.Moments;
import io.lockservice.client.engine.WriteScope;
import io.lockservice.client.protocol.Paths;
import java.util.Set;

/**
 * Which packages of the client may use which others, and which libraries. An adapter is a package for users of one library. The
 * library is an optional dependency, so no other package may use it.
 */
@AnalyzeClasses(packages = "io.lockservice.client", importOptions = ImportOption.DoNotIncludeTests.class)
@ArchTag("long")
class ArchitectureTest {
    private static final String TEST_KIT = "..client.testkit..";
    private static final String[] ADAPTERS = {
        "..client.shedlock..",
        "..client.metrics..",
        "..client.spring..",
        "..client.springcloud..",
        "..client.stork..",
        "..client.grpc..",
        "..client.vertx..",
        TEST_KIT
    };

    @ArchTest
    static final ArchRule NO_CYCLES_BETWEEN_PACKAGES =
            slices().assignedFrom(new Packages()).should().beFreeOfCycles();

    @ArchTest
    static final ArchRule RECIPES_DO_NOT_USE_EACH_OTHER = slices().matching(
                    "io.lockservice.client.(election|coordination|registry|threadlock)..")
            .should()
            .notDependOnEachOther();

    @ArchTest
    static final ArchRule ADAPTERS_DO_NOT_USE_EACH_OTHER = slices().matching(
                    "io.lockservice.client.(shedlock|metrics|fencing|spring|springcloud|stork|grpc|vertx|testkit)..")
            .should()
            .notDependOnEachOther();

    @ArchTest
    static final ArchRule NO_OTHER_PACKAGE_USES_AN_ADAPTER = noClasses()
            .that()
            .resideOutsideOfPackages(ADAPTERS)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(ADAPTERS);

    @ArchTest
    static final ArchRule THE_CLIENT_NEEDS_FEW_LIBRARIES = classes()
            .that()
            .resideOutsideOfPackages(ADAPTERS)
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "java..",
                    "org.jspecify..",
                    "io.vertx.core..",
                    "com.fasterxml.jackson..",
                    "javax.net.ssl..",
                    "picocli..",
                    "com.samskivert.mustache..",
                    "com.github.difflib..",
                    "org.bouncycastle..",
                    "javax.security.auth.x500..",
                    "com.sun.net.httpserver..",
                    "io.lockservice",
                    "io.lockservice.spi",
                    "io.lockservice.credentials..",
                    "io.lockservice.tolerance",
                    "io.lockservice.api..",
                    "io.lockservice.text..",
                    "io.lockservice.client..");

    /** Applications choose their own version of Vert.x, and only its public API stays the same. */
    @ArchTest
    static final ArchRule NOTHING_INTERNAL_OF_VERTX = noClasses()
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.vertx..internal..", "io.vertx..impl..", "io.netty..");

    @ArchTest
    static final ArchRule ADAPTERS_USE_THESE_LIBRARIES = classes()
            .that()
            .resideInAnyPackage(ADAPTERS)
            .and()
            .resideOutsideOfPackage(TEST_KIT)
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "java..",
                    "org.jspecify..",
                    "io.vertx.core..",
                    "com.fasterxml.jackson..",
                    "io.lockservice.api..",
                    "io.lockservice.text..",
                    "io.lockservice.client..",
                    "net.javacrumbs.shedlock..",
                    "io.micrometer.core..",
                    "org.springframework.integration.support.locks..",
                    "org.springframework.integration.util",
                    "org.springframework.boot.web.server.context",
                    "org.springframework.cloud.client..",
                    "org.springframework.context",
                    "org.springframework.context.event",
                    "org.springframework.core",
                    "reactor.core..",
                    "org.reactivestreams..",
                    "io.smallrye.stork.api..",
                    "io.smallrye.stork.spi..",
                    "io.smallrye.mutiny..",
                    "io.grpc",
                    "com.sun.net.httpserver..");

    /** Released programs may have a class path without the jar of {@code LockService}. The jar of {@code lockctl} contains it. */
    @ArchTest
    static final ArchRule THE_ENTRY_POINT = noClasses()
            .that()
            .resideOutsideOfPackages("..client.service", "..client.cli.shell")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.lockservice", "io.lockservice.spi");

    @ArchTest
    static final ArchRule NOTHING_NEEDS_THE_ENTRY_POINT = noClasses()
            .that()
            .resideOutsideOfPackages("..client.service", "..client.stork", "..client.cli.shell")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("..client.service");

    @ArchTest
    static final ArchRule PICOCLI = only("..client.cli..", "picocli..", "..client.cli..");

    @ArchTest
    static final ArchRule BOUNCY_CASTLE = only("..client.certs..", "org.bouncycastle..");

    @ArchTest
    static final ArchRule SHEDLOCK = only("..client.shedlock..", "net.javacrumbs..", "org.slf4j..");

    @ArchTest
    static final ArchRule MICROMETER = only("..client.metrics..", "io.micrometer..");

    @ArchTest
    static final ArchRule SPRING_INTEGRATION = only("..client.spring..", "org.springframework.integration..");

    @ArchTest
    static final ArchRule SPRING_CLOUD = only(
            "..client.springcloud..",
            "org.springframework.cloud..",
            "org.springframework.boot..",
            "org.springframework.context..");

    @ArchTest
    static final ArchRule STORK = only("..client.stork..", "io.smallrye..");

    @ArchTest
    static final ArchRule GRPC = only("..client.grpc..", "io.grpc..");

    @ArchTest
    static final ArchRule MUSTACHE = only("..client.cli.render..", "com.samskivert..");

    @ArchTest
    static final ArchRule DIFF_UTILS = only("..client.cli.tree..", "com.github.difflib..");

    @ArchTest
    static final ArchRule THE_JDKS_HTTP_SERVER = only("..client.fencing..", "com.sun.net.httpserver..");

    @ArchTest
    static final ArchRule THE_SERVER =
            only(TEST_KIT, "io.lockservice.server..", "io.lockservice.replica..", "io.lockservice.paxos..");

    /** The rest of the package works without JUnit. */
    @ArchTest
    static final ArchRule JUNIT = onlyClass("(LockServiceTest|LockServiceExtension|CellScope)", "org.junit..");

    /** The rest of the package works without Reactor. */
    @ArchTest
    static final ArchRule REACTOR =
            onlyClass("LockServiceReactiveDiscoveryClient", "reactor..", "org.reactivestreams..");

    /** The rest of the package works without an application context. */
    @ArchTest
    static final ArchRule SPRINGS_CONTEXT =
            onlyClass("LockServiceAutoRegistration", "org.springframework.boot..", "org.springframework.context..");

    /** {@code lockctl} also reads times such as {@code 10m} ago. */
    @ArchTest
    static final ArchRule ONLY_LEASES_AND_CERTIFICATES_NEED_THE_WALL_CLOCK = noClasses()
            .that()
            .doNotHaveFullyQualifiedName("io.lockservice.client.LockServiceClient")
            .and()
            .resideOutsideOfPackage("..client.certs..")
            .and()
            .doNotBelongToAnyOf(Moments.class)
            .should()
            .callMethod(System.class, "currentTimeMillis")
            .orShould()
            .dependOnClassesThat()
            .haveFullyQualifiedName("java.time.Instant");

    @ArchTest
    static final ArchRule THE_LOOP_HAS_THE_CLOCK = noClasses()
            .that()
            .doNotHaveFullyQualifiedName("io.lockservice.client.LockServiceClient")
            .and()
            .resideOutsideOfPackage(TEST_KIT)
            .should()
            .callMethod(System.class, "nanoTime");

    /**
     * The transport reads the envelopes of messages, and {@code WriteScope} the requests that programs have built themselves.
     * {@code CellCommand} has a released method that takes JSON.
     */
    @ArchTest
    static final ArchRule ONLY_THE_TYPED_CALLS_READ_FIELDS = noClasses()
            .that()
            .resideOutsideOfPackages("..client.calls", "..client.protocol", "..client.transport..")
            .and()
            .doNotBelongToAnyOf(WriteScope.class)
            .and()
            .haveNameNotMatching(".*\\.CellCommand")
            .should()
            .accessTargetWhere(target(owner(resideInAPackage("com.fasterxml.jackson.databind..")))
                    .and(target(nameMatching("path|get|at|has|hasNonNull|required\\w*|optional|find\\w+"))));

    /** {@code Operation} offers programs the check of a sequencer. */
    @ArchTest
    static final ArchRule ONLY_THE_TYPED_CALLS_MAKE_OPERATIONS = noClasses()
            .that()
            .resideOutsideOfPackage("..client.calls")
            .and()
            .doNotBelongToAnyOf(Operation.class)
            .should()
            .accessTargetWhere(target(owner(type(Operation.class)))
                    .and(target(nameMatching("<init>|get|put|post|query|delete|checkSequencer"))));

    /** The compiler copies constants, so this does not see the classes that compare a path with one. */
    @ArchTest
    static final ArchRule ONLY_THE_TYPED_CALLS_BUILD_PATHS = noClasses()
            .that()
            .resideOutsideOfPackages("..client.calls", "..client.protocol")
            .should()
            .accessClassesThat()
            .belongToAnyOf(Paths.class);

    private static ArchRule only(String user, String... libraries) {
        return noClasses()
                .that()
                .resideOutsideOfPackage(user)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(libraries);
    }

    private static ArchRule onlyClass(String user, String... libraries) {
        return noClasses()
                .that()
                .haveNameNotMatching(".*\\." + user + "(\\$.*)?")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(libraries);
    }

    /**
     * Each package is one slice, but the client's root package is two. The packages below it use its values and exceptions, and
     * its client and sessions use those packages. Two packages would be better, but programs import all these classes by name,
     * so none of them can move.
     */
    private static final class Packages implements SliceAssignment {
        private static final Set<String> VALUES = Set.of(
                "Backoff",
                "internal.Finality",
                "JsonBody",
                "LockHeldException",
                "LockServiceException",
                "Loop",
                "node.Contents",
                "NoLeaderException",
                "Operation",
                "OutcomeUnknownException",
                "Pending",
                "Problems",
                "Session$State",
                "Session$WriteGuard",
                "SessionExpiredException");

        @Override
        public SliceIdentifier getIdentifierOf(JavaClass type) {
            String name = type.getName().replace("io.lockservice.client.", "");
            // Typed calls are values too: they describe requests, and send none.
            boolean isValue = name.startsWith("calls.")
                    || VALUES.contains(name)
                    || VALUES.contains(name.replaceFirst("\\$.*", ""));
            return SliceIdentifier.of(isValue ? "values of the client" : type.getPackageName());
        }

        @Override
        public String getDescription() {
            return "packages";
        }
    }
}
