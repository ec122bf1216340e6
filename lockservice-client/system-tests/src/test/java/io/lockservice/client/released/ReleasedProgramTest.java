package io.lockservice.client.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.cell.CellTest;
import io.lockservice.client.testkit.LockServiceTest;
import io.lockservice.process.Release;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A program of a release sees the same in today's cell, whether or not it upgrades its client. */
@LockServiceTest
@Tag("long")
class ReleasedProgramTest extends CellTest {
    static Stream<Arguments> releasesAndTransports() {
        return ReleasedClasses.versions().stream()
                .flatMap(version -> Stream.of(Arguments.of(version, true), Arguments.of(version, false)));
    }

    @ParameterizedTest(name = "version {0}, by channel: {1}")
    @MethodSource("releasesAndTransports")
    void withTheReleasedClient(int version, boolean byChannel) throws Exception {
        // It stays open: the client's threads may load classes while they end.
        ReleasedClasses released = new ReleasedClasses(version);
        assertSame(
                released, released.loadClass(LockServiceClient.class.getName()).getClassLoader());
        @SuppressWarnings("unchecked")
        var program = (BiFunction<String[], Boolean, List<String>>) released.loadClass(ReleasedProgram.class.getName())
                .getConstructor()
                .newInstance();
        assertEquals(ReleasedProgram.EXPECTED, program.apply(cell.urls(), byChannel));
    }

    @ParameterizedTest(name = "compiled against version {0}")
    @MethodSource("io.lockservice.client.released.ReleasedClasses#versions")
    void withTheCurrentClient(int version) throws Exception {
        @SuppressWarnings("unchecked")
        var program = (BiFunction<String[], Boolean, List<String>>)
                ReleasedClasses.compiledAgainst(version, ReleasedProgram.class, directory)
                        .getConstructor()
                        .newInstance();
        assertEquals(ReleasedProgram.EXPECTED, program.apply(cell.urls(), true));
    }

    @ParameterizedTest
    @MethodSource("io.lockservice.process.Release#onlyPrevious")
    void lockServiceWithTheReleasedClient(Release release) throws Exception {
        // Today's build of the program may have chosen newer overloads.
        ReleasedClasses.compiledAgainst(release.version(), ReleasedService.class, directory);
        ClassLoader released =
                new ReleasedClasses(release.version(), directory.toUri().toURL());
        runMain(released.loadClass(ReleasedService.class.getName()));
    }

    @ParameterizedTest
    @MethodSource("io.lockservice.process.Release#onlyPrevious")
    void lockServiceWithTheCurrentClient(Release release) throws Exception {
        runMain(ReleasedClasses.compiledAgainst(release.version(), ReleasedService.class, directory));
    }

    private void runMain(Class<?> program) throws ReflectiveOperationException {
        // LockService also asks this loader for its client.
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(program.getClassLoader());
        try {
            program.getMethod("main", String[].class).invoke(null, (Object) cell.urls());
        } finally {
            Thread.currentThread().setContextClassLoader(before);
        }
    }
}
