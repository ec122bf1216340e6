package io.lockservice.client.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.cell.CellTest;
import java.util.List;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A program of a release sees the same in today's cell, whether or not it upgrades its client. */
class ReleasedProgramTest extends CellTest {
    static final List<String> EXPECTED = List.of(
            "read blue",
            "read green",
            "outdated write: generation-mismatch",
            "JSON has 5 bytes",
            "held lock: lock-held",
            "token grows: true",
            "found 10.1.0.1:8080");

    @ParameterizedTest(name = "version {0}, by channel: {1}")
    @CsvSource({"1, true", "1, false", "6, true", "6, false"})
    void withTheReleasedClient(int version, boolean byChannel) throws Exception {
        // It stays open: the client's threads may load classes while they end.
        ReleasedClasses released = new ReleasedClasses(version);
        assertSame(
                released, released.loadClass(LockServiceClient.class.getName()).getClassLoader());
        @SuppressWarnings("unchecked")
        var program = (BiFunction<String[], Boolean, List<String>>) released.loadClass(ReleasedProgram.class.getName())
                .getConstructor()
                .newInstance();
        assertEquals(EXPECTED, program.apply(cell.urls(), byChannel));
    }

    @Test
    void withTheCurrentClient() {
        assertEquals(EXPECTED, new ReleasedProgram().apply(cell.urls(), true));
    }
}
