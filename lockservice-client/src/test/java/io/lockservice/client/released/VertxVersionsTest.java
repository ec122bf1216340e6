package io.lockservice.client.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.domain.AccessTarget.CodeUnitAccessTarget;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaCodeUnitAccess;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.lockservice.client.cell.CellTest;
import io.lockservice.client.testkit.LockServiceCell;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Applications choose their own Vert.x. The newest that the client supports is that of the build. The build copies the oldest,
 * with the Jackson that belongs to it, into {@link #OLDEST}.
 */
@Tag("long")
class VertxVersionsTest extends CellTest {
    private static final Path OLDEST = Path.of("target", "oldest-vertx");

    @ParameterizedTest(name = "oldest: {0}, by channel: {1}, in a verticle of type {2}")
    @CsvSource({"true, true, EVENT_LOOP", "true, false, WORKER", "false, true, WORKER", "false, false, EVENT_LOOP"})
    void programsWork(boolean isOldest, boolean byChannel, String threadingModel) throws Exception {
        ClassLoader classes = isOldest ? withOldest() : getClass().getClassLoader();
        assertEquals(ReleasedProgramTest.EXPECTED, run(classes, ReleasedProgram.class, byChannel));
        assertEquals("hello, greeter", run(classes, VertxProgram.class, threadingModel));
    }

    /** Also covers the calls that the programs do not reach. */
    @Test
    void theOldestHasEveryMethodThatTheClientCalls() throws Exception {
        ClassLoader classes = withOldest();
        List<CodeUnitAccessTarget> called = new ClassFileImporter()
                .withImportOption(new ImportOption.DoNotIncludeTests()).importPackages("io.lockservice.client").stream()
                        .flatMap(each -> each.getCodeUnitAccessesFromSelf().stream())
                        .<CodeUnitAccessTarget>map(JavaCodeUnitAccess::getTarget)
                        .filter(target -> target.getOwner().getName().startsWith("io.vertx."))
                        .distinct()
                        .toList();
        assertFalse(called.isEmpty());
        for (CodeUnitAccessTarget target : called) {
            assertTrue(has(classes.loadClass(target.getOwner().getName()), target), target.getFullName());
        }
    }

    @Test
    void theTestKitSaysWhichVersionItNeeds() throws Exception {
        Method start = withOldest().loadClass(LockServiceCell.class.getName()).getMethod("start");
        Exception failure = assertThrows(InvocationTargetException.class, () -> start.invoke(null));
        String reason = String.valueOf(failure.getCause());
        assertTrue(reason.contains("need Vert.x 5.2"), reason);
    }

    @SuppressWarnings("unchecked")
    private Object run(ClassLoader classes, Class<?> program, Object argument) throws ReflectiveOperationException {
        Object loaded = classes.loadClass(program.getName()).getConstructor().newInstance();
        return ((BiFunction<String[], Object, ?>) loaded).apply(cell.urls(), argument);
    }

    private static boolean has(Class<?> owner, CodeUnitAccessTarget target) {
        List<String> parameters =
                target.getRawParameterTypes().stream().map(JavaClass::getName).toList();
        if (target.getName().equals("<init>")) {
            return Stream.of(owner.getDeclaredConstructors())
                    .anyMatch(each -> names(each.getParameterTypes()).equals(parameters));
        }
        return Stream.concat(Stream.of(owner.getMethods()), Stream.of(Object.class.getMethods()))
                .filter(each -> each.getName().equals(target.getName()))
                .filter(each -> names(each.getParameterTypes()).equals(parameters))
                .anyMatch(each -> each.getReturnType()
                        .getName()
                        .equals(target.getRawReturnType().getName()));
    }

    private static List<String> names(Class<?>[] types) {
        return Stream.of(types).map(Class::getName).toList();
    }

    /** The class path of the tests, with the older libraries. It stays open: threads may load classes while they end. */
    private static ClassLoader withOldest() throws IOException {
        assertTrue(Files.isDirectory(OLDEST), "set LONG_TESTS=1, so that the build fetches the oldest Vert.x");
        List<URL> urls = new ArrayList<>();
        int replaced = 0;
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            Path older = OLDEST.resolve(new File(entry).getName().replaceFirst("-[\\d.]+\\.jar$", ".jar"));
            boolean isReplaced = Files.isRegularFile(older);
            urls.add((isReplaced ? older : Path.of(entry)).toUri().toURL());
            replaced += isReplaced ? 1 : 0;
        }
        try (Stream<Path> jars = Files.list(OLDEST)) {
            assertEquals(jars.count(), replaced, "each older library replaces a newer one");
        }
        return new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }
}
