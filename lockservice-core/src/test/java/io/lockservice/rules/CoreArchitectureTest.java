package io.lockservice.rules;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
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
import io.lockservice.cell.state.Change;
import io.lockservice.cell.state.State;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.stream.Stream;

/** The allowed dependencies between the packages of the core. */
@AnalyzeClasses(packages = "io.lockservice", importOptions = ImportOption.DoNotIncludeTests.class)
@ArchTag("long")
final class CoreArchitectureTest {
    private static final String CREDENTIALS = "io.lockservice.credentials";

    @ArchTest
    static final ArchRule CHECK_KNOWS_NOTHING = only("check");

    @ArchTest
    static final ArchRule COLLECTIONS_KNOW_NOTHING = only("collect");

    @ArchTest
    static final ArchRule TEXT_KNOWS_NOTHING = only("text");

    /** Only the server and lockctl use this package. The other rules keep it out of the replica. */
    @ArchTest
    static final ArchRule SIGNALS_KNOW_NOTHING = only("signal");

    @ArchTest
    static final ArchRule SETTINGS_KNOW_NOTHING = only("settings");

    @ArchTest
    static final ArchRule WIRE_KNOWS_TEXT_ONLY = only("wire", "text");

    /** The JDK parses certificates only from streams, so this package may use those that read arrays. */
    @ArchTest
    static final ArchRule CREDENTIALS_ONLY_PARSE = classes()
            .that()
            .resideInAPackage(CREDENTIALS)
            .should()
            .onlyDependOnClassesThat(resideInAnyPackage(
                            CREDENTIALS,
                            "io.lockservice.text",
                            "org.jspecify..",
                            "java.lang..",
                            "java.math",
                            "java.nio",
                            "java.nio.charset",
                            "java.security..",
                            "java.util",
                            "java.util.function",
                            "java.util.regex",
                            "java.util.stream",
                            "javax.net.ssl",
                            "javax.security.auth.x500")
                    .or(belongToAnyOf(ByteArrayInputStream.class, IOException.class)));

    @ArchTest
    static final ArchRule API_IS_VALUES = only("api", "request", "wire", "text", "check");

    @ArchTest
    static final ArchRule REQUESTS_ARE_DESCRIBED_WITHOUT_STATE = only("request", "api", "wire", "check");

    /** Only a command may change the state. */
    @ArchTest
    static final ArchRule THE_STATE_MACHINE_HIDES_ITS_STATE = noClasses()
            .that()
            .resideOutsideOfPackage("io.lockservice.cell..")
            .should()
            .dependOnClassesThat(
                    resideInAnyPackage("io.lockservice.cell.write").or(belongToAnyOf(State.class, Change.class)));

    @ArchTest
    static final ArchRule NO_COMMAND_DEPENDS_ON_A_FORECAST = noClasses()
            .that()
            .resideInAPackage("io.lockservice.cell.*")
            .and()
            .resideOutsideOfPackage("io.lockservice.cell.forecast")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.lockservice.cell.forecast");

    @ArchTest
    static final ArchRule SHARE_KNOWS_CALLERS_ONLY = only("share", "api");

    @ArchTest
    static final ArchRule TOLERANCE_KNOWS_REPLIES_ONLY = only("tolerance", "api");

    @ArchTest
    static final ArchRule LOG = only("log", "wire", "check");

    @ArchTest
    static final ArchRule PAXOS_KNOWS_NOTHING_OF_LOCKS = only("paxos", "log", "settings", "wire", "check");

    @ArchTest
    static final ArchRule CELL_KNOWS_NOTHING_OF_PAXOS =
            only("cell", "api", "collect", "request", "text", "wire", "check");

    @ArchTest
    static final ArchRule THE_LEADERS_DUTIES_KNOW_NOTHING_OF_PAXOS =
            only("leader", "api", "collect", "request", "cell", "settings", "share", "text", "check", "wire");

    @ArchTest
    static final ArchRule CHECKPOINT =
            only("checkpoint", "api", "cell", "bootstrap", "log", "settings", "wire", "check");

    @ArchTest
    static final ArchRule TRANSFER_KNOWS_FILES_ONLY = only("transfer", "log", "wire", "check");

    @ArchTest
    static final ArchRule BOOTSTRAP_KNOWS_MEMBERS_ONLY = only("bootstrap", "log", "wire", "check");

    @ArchTest
    static final ArchRule DIGEST_KNOWS_NUMBERS_ONLY = only("digest", "log", "check");

    @ArchTest
    static final ArchRule GATEWAY_KNOWS_CALLS_ONLY =
            only("gateway", "api", "collect", "request", "cell.repeat", "share", "check");

    @ArchTest
    static final ArchRule REPLICA_JOINS_THEM = only(
            "replica",
            "api",
            "cell",
            "check",
            "checkpoint",
            "digest",
            "bootstrap",
            "gateway",
            "leader",
            "log",
            "paxos",
            "request",
            "settings",
            "share",
            "tolerance",
            "transfer",
            "wire");

    @ArchTest
    static final ArchRule NOBODY_LOOKS_INTO_THE_REPLICA = noClasses()
            .that()
            .resideOutsideOfPackage("io.lockservice.replica..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.lockservice.replica..");

    @ArchTest
    static final ArchRule NO_CYCLES =
            slices().assignedFrom(new Packages()).should().beFreeOfCycles();

    @ArchTest
    static final ArchRule NO_TIME_RANDOMNESS_THREADS_OR_FILES = noClasses()
            .that()
            .resideOutsideOfPackage(CREDENTIALS)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("java.io..", "java.nio.channels..", "java.nio.file..", "java.net..", "java.time..")
            .orShould()
            .dependOnClassesThat()
            .resideInAPackage("java.util.concurrent..")
            .orShould()
            .dependOnClassesThat()
            .areAssignableTo(SecureRandom.class);

    private static ArchRule only(String room, String... mayKnow) {
        String[] allowed = Stream.concat(
                        Stream.of("java..", "org.jspecify..", "io.lockservice." + room + ".."),
                        Stream.of(mayKnow).map(each -> "io.lockservice." + each + ".."))
                .toArray(String[]::new);
        return classes()
                .that()
                .resideInAPackage("io.lockservice." + room + "..")
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(allowed);
    }

    /** Programs use the types of {@code api}, {@code api.event} and {@code api.history} by name, so these stay as they are: one slice. */
    private static final class Packages implements SliceAssignment {
        @Override
        public SliceIdentifier getIdentifierOf(JavaClass type) {
            return SliceIdentifier.of(type.getPackageName().replaceFirst("\\.api\\.(event|history)$", ".api"));
        }

        @Override
        public String getDescription() {
            return "packages";
        }
    }
}
