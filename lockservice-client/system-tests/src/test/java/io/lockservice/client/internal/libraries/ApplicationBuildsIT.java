package io.lockservice.client.internal.libraries;

import static io.lockservice.client.internal.libraries.Library.BOUNCY_CASTLE;
import static io.lockservice.client.internal.libraries.Library.GRPC;
import static io.lockservice.client.internal.libraries.Library.JACKSON;
import static io.lockservice.client.internal.libraries.Library.MICROMETER;
import static io.lockservice.client.internal.libraries.Library.NETTY;
import static io.lockservice.client.internal.libraries.Library.VERTX;
import static io.lockservice.client.internal.libraries.Library.VERTX_FOR_KIT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.domain.AccessTarget.CodeUnitAccessTarget;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaCodeUnitAccess;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.lockservice.client.cell.CellTest;
import io.lockservice.client.grpc.GrpcProgram;
import io.lockservice.client.testkit.LockServiceCell;
import io.lockservice.client.testkit.LockServiceTest;
import io.lockservice.process.MavenBuilds;
import io.lockservice.process.Waiting;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.hamcrest.Matchers;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Programs run with the libraries that Maven chooses from the installed POMs and an application's own. */
@Tag("hosts")
@Timeout(120)
@LockServiceTest(replicas = 1)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
class ApplicationBuildsIT {
    private static final String CLIENT = "io.lockservice:lockservice-client";
    private static final String SERVER = "io.lockservice:lockservice-server";

    private static final Pattern NOT_OF_THE_LIBRARY = Pattern.compile(".*(/test-classes/|-tests\\.jar|/client/cli/).*");

    /** They stay open: threads may load classes while they end. */
    private final Map<String, ClassLoader> loaders = new HashMap<>();

    private MavenBuilds builds;
    private String[] urls;

    @BeforeAll
    void useCell(LockServiceCell cell) {
        urls = cell.urls();
    }

    @BeforeAll
    @Timeout(900)
    void build(@TempDir Path directory) throws Exception {
        builds = new MavenBuilds(
                directory,
                List.of(
                        Path.of("../../lockservice-core"),
                        Path.of("../../lockservice-server"),
                        Path.of("../api"),
                        Path.of("..")));
        List<String> client = List.of(CLIENT);
        List<String> kit = List.of(CLIENT, SERVER);
        builds.add("plain", List.of(), client);
        builds.add("lowest", lowest(NETTY, JACKSON, VERTX, GRPC), withGrpc(GRPC.lowest()));
        builds.add("lowest-but-vertx", lowest(NETTY, JACKSON), client);
        List<String> lowestForKit = new ArrayList<>(lowest(NETTY, JACKSON, VERTX_FOR_KIT, MICROMETER, BOUNCY_CASTLE));
        // Spring Boot 4.0 selects a Jackson 3.0 for the test kit's replicas.
        lowestForKit.add("tools.jackson:jackson-bom:3.0.2");
        builds.add(
                "lowest-kit",
                lowestForKit,
                List.of(CLIENT, SERVER, "org.bouncycastle:bcpkix-jdk18on:" + BOUNCY_CASTLE.lowest()));
        builds.add(
                "newer-kit",
                List.of(MICROMETER.bom() + ":1.17.2"),
                List.of(CLIENT, SERVER, "org.jetbrains.kotlin:kotlin-stdlib:2.1.0"));
        builds.add("vertx-5.0", lowest(VERTX), kit);
        builds.add("vertx-4", List.of(VERTX.bom() + ":4.5.23"), kit);
        builds.add("netty-4.1", List.of(NETTY.bom() + ":4.1.135.Final"), client);
        builds.add("netty-4.2", List.of(NETTY.bom() + ":4.2.15.Final"), kit);
        builds.add("netty-mix", List.of(), List.of(CLIENT, "io.netty:netty-buffer:4.1.135.Final"));
        builds.add("jackson-2.14", List.of(JACKSON.bom() + ":2.14.3"), kit);
        builds.add("jackson-mix", List.of(), List.of(CLIENT, "com.fasterxml.jackson.core:jackson-core:2.14.3"));
        builds.add("grpc-1.67", List.of(), withGrpc("1.67.1"));
        builds.add("micrometer-1.12", List.of(MICROMETER.bom() + ":1.12.13"), kit);
        builds.resolve();
    }

    private static List<String> lowest(Library... libraries) {
        return Stream.of(libraries)
                .map(each -> each.bom() + ":" + each.lowest())
                .toList();
    }

    private static List<String> withGrpc(String version) {
        return List.of(CLIENT, "io.grpc:grpc-netty-shaded:" + version, "io.grpc:grpc-stub:" + version);
    }

    /** An older Vert.x may also keep the older Netty that it brings. */
    @ParameterizedTest(name = "{0}, by channel: {1}, in a verticle of type {2}")
    @CsvSource({
        "lowest, true, EVENT_LOOP",
        "lowest, false, WORKER",
        "lowest-but-vertx, true, WORKER",
        "plain, false, EVENT_LOOP",
        "vertx-5.0, true, EVENT_LOOP"
    })
    void programsWork(String build, boolean byChannel, String threadingModel) throws Exception {
        assertEquals(ClientProgram.EXPECTED, apply(build, ClientProgram.class, byChannel));
        assertEquals("hello, greeter", apply(build, VertxProgram.class, threadingModel));
    }

    @Test
    void theLowestGrpcFollowsAService() throws Exception {
        assertEquals("a, then UNAVAILABLE: no instance of rpc is up", call("lowest", GrpcProgram.class, urls));
    }

    /** Also covers the calls that the programs do not reach. */
    @ParameterizedTest
    @CsvSource({
        "lowest, io.lockservice.client, vertx|grpc|fasterxml",
        "lowest-kit, io.lockservice.server, vertx|netty|jackson|micrometer"
    })
    void theLowestVersionsHaveEveryMethodThatIsCalled(String build, String caller, String libraries) throws Exception {
        List<CodeUnitAccessTarget> called = new ClassFileImporter()
                .withImportOption(location -> !location.matches(NOT_OF_THE_LIBRARY)).importPackages(caller).stream()
                        .flatMap(each -> each.getCodeUnitAccessesFromSelf().stream())
                        .<CodeUnitAccessTarget>map(JavaCodeUnitAccess::getTarget)
                        .filter(target -> target.getOwner().getName().matches("\\w+\\.(" + libraries + ")\\..*"))
                        .distinct()
                        .toList();
        assertFalse(called.isEmpty());
        List<String> missing = new ArrayList<>();
        for (CodeUnitAccessTarget target : called) {
            if (!has(classes(build).loadClass(target.getOwner().getName()), target)) {
                missing.add(target.getFullName());
            }
        }
        assertEquals(List.of(), missing);
    }

    @ParameterizedTest(name = "{0}, with TLS: {1}")
    @CsvSource({"lowest-kit, false", "lowest-kit, true", "newer-kit, false"})
    void theKitWorks(String build, boolean isSecured) throws Exception {
        assertEquals(true, call(build, KitProgram.class, isSecured));
    }

    @Test
    void eachLibraryBringsItsOwn() throws IOException {
        assertEquals(List.of("2.1.0"), versions("newer-kit", "kotlin-stdlib"), "the application decides");
        assertEquals(List.of("1.7.0"), versions("newer-kit", "prometheus-metrics-.*"), "Micrometer decides");
        assertEquals(1, versions("newer-kit", "netty-(?!tcnative).*").size(), "Vert.x decides");
        assertEquals(List.of(), versions("plain", ".*(epoll|micrometer|picocli|spring|grpc).*"));
    }

    @ParameterizedTest(name = "{1} with {0}")
    @CsvSource({
        "netty-4.1, client, NETTY, Netty 4.1.135.Final",
        "netty-4.2, client, NETTY, Netty 4.2.15.Final",
        "netty-4.2, verticle, NETTY, Netty 4.2.15.Final",
        "netty-4.2, kit, NETTY, Netty 4.2.15.Final",
        "netty-mix, client, NETTY, netty-buffer 4.1.135.Final",
        "vertx-4, client, VERTX, Vert.x 4.5.23",
        "vertx-4, kit, VERTX_FOR_KIT, Vert.x 4.5.23",
        "vertx-5.0, kit, VERTX_FOR_KIT, Vert.x 5.0.",
        "jackson-2.14, client, JACKSON, Jackson 2.14.3",
        "jackson-2.14, kit, JACKSON, Jackson 2.14.3",
        "jackson-mix, client, JACKSON, jackson-core 2.14.3",
        "grpc-1.67, grpc, GRPC, gRPC 1.67.1",
        "micrometer-1.12, kit, MICROMETER, micrometer-core 1.12.13"
    })
    void anUnfitLibraryIsExplained(String build, String program, Library library, String found) {
        String message = failure(
                switch (program) {
                    case "client" -> () -> apply(build, ClientProgram.class, true);
                    case "verticle" -> () -> apply(build, VertxProgram.class, "EVENT_LOOP");
                    case "grpc" -> () -> call(build, GrpcProgram.class, urls);
                    default -> () -> call(build, KitProgram.class, false);
                });
        for (String part :
                List.of(found, library.title() + " " + library.lowest() + " or later", "Import " + library.bom())) {
            assertTrue(message.contains(part), message);
        }
    }

    @ParameterizedTest
    @CsvSource({"plain, false, " + SERVER, "newer-kit, true, org.bouncycastle:bcpkix-jdk18on"})
    void theKitNamesAMissingDependency(String build, boolean isSecured, String missing) {
        String message = failure(() -> call(build, KitProgram.class, isSecured));
        assertTrue(message.contains("Add the dependency " + missing), message);
    }

    private static String failure(Executable program) {
        IllegalStateException failure = assertThrows(IllegalStateException.class, program);
        assertEquals(LibraryException.class.getName(), failure.getClass().getName(), failure::toString);
        return Objects.requireNonNull(failure.getMessage());
    }

    private List<String> versions(String build, String artifacts) throws IOException {
        Pattern wanted = Pattern.compile(artifacts);
        return builds.classPath(build).stream()
                .map(jar -> jar.subpath(jar.getNameCount() - 3, jar.getNameCount() - 1))
                .filter(artifact ->
                        wanted.matcher(artifact.getName(0).toString()).matches())
                .map(artifact -> artifact.getName(1).toString())
                .distinct()
                .toList();
    }

    @SuppressWarnings("unchecked")
    private Object apply(String build, Class<?> program, Object argument) throws Exception {
        return within(build, () -> ((BiFunction<String[], Object, ?>) create(build, program)).apply(urls, argument));
    }

    private Object call(String build, Class<?> program, Object argument) throws Exception {
        return within(build, () -> ((Callable<?>) create(build, program, argument)).call());
    }

    private Object create(String build, Class<?> program, Object... arguments) throws Exception {
        return classes(build).loadClass(program.getName()).getConstructors()[0].newInstance(arguments);
    }

    /** Libraries find their services through the thread's class loader. */
    private Object within(String build, Callable<?> program) throws Exception {
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(classes(build));
        try {
            return program.call();
        } finally {
            Thread.currentThread().setContextClassLoader(before);
        }
    }

    private ClassLoader classes(String build) throws IOException {
        ClassLoader classes = loaders.get(build);
        if (classes == null) {
            List<URL> path = new ArrayList<>();
            for (Path jar : builds.classPath(build)) {
                path.add(jar.toUri().toURL());
            }
            // The programs use the fixtures of two modules. They wait with Awaitility, which needs Hamcrest.
            Stream.of(getClass(), CellTest.class, Waiting.class, Awaitility.class, Matchers.class)
                    .forEach(each ->
                            path.add(each.getProtectionDomain().getCodeSource().getLocation()));
            classes = new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
            loaders.put(build, classes);
        }
        return classes;
    }

    private static boolean has(Class<?> owner, CodeUnitAccessTarget target) {
        List<String> parameters =
                target.getRawParameterTypes().stream().map(JavaClass::getName).toList();
        if (target.getName().equals("<init>")) {
            return Stream.of(owner.getDeclaredConstructors())
                    .anyMatch(each -> names(each.getParameterTypes()).equals(parameters));
        }
        Stream<Method[]> declared = Stream.<Class<?>>iterate(owner, Objects::nonNull, Class::getSuperclass)
                .map(Class::getDeclaredMethods);
        return Stream.concat(declared, Stream.of(owner.getMethods(), Object.class.getMethods()))
                .flatMap(Stream::of)
                .filter(each -> each.getName().equals(target.getName()))
                .filter(each -> names(each.getParameterTypes()).equals(parameters))
                .anyMatch(each -> each.getReturnType()
                        .getName()
                        .equals(target.getRawReturnType().getName()));
    }

    private static List<String> names(Class<?>[] types) {
        return Stream.of(types).map(Class::getName).toList();
    }
}
