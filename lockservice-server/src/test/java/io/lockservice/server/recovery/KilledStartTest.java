package io.lockservice.server.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.process.Programs;
import io.lockservice.server.recovery.Situation.Outcome;
import io.lockservice.server.storage.DataFile;
import io.lockservice.server.storage.UnusableDataException;
import io.lockservice.server.storage.Verification;
import io.lockservice.server.storage.files.Remains;
import io.lockservice.server.storage.files.SteppedFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A process that dies at any step of a start or a command leaves a directory from which the next start gets the same as
 * without that death. {@link SteppedFiles} finds the steps.
 */
@Tag("long")
final class KilledStartTest {
    private static final int KILLED = 137;

    @TempDir
    private Path top;

    @ParameterizedTest
    @EnumSource
    void theNextStartFindsItsWayFromEachStep(Situation situation) throws Exception {
        situation.prepare(unobserved(top.resolve("prepared")));
        Outcome undisturbed = undisturbed(situation);
        for (Remains.Copy left : steps(situation)) {
            expect(undisturbed, situation, left);
        }
    }

    /** The same with processes that really die. Each step takes a process, so this has only what moves whole data. */
    @ParameterizedTest
    @EnumSource(names = {"DAMAGED_JOURNAL", "PUT_BACK", "RESTORE"})
    void theNextStartFindsItsWayAfterEachKill(Situation situation) throws Exception {
        situation.prepare(unobserved(top.resolve("prepared")));
        Outcome undisturbed = undisturbed(situation);
        List<Remains.Copy> steps = steps(situation);
        for (int step = 0; step < steps.size(); step++) {
            Path data = prepared("killed-" + step);
            List<String> command = Programs.java(Victim.class);
            Collections.addAll(command, situation.name(), data.toString(), Integer.toString(step));
            Programs.Result victim = Programs.run(command);
            assertEquals(KILLED, victim.status(), victim.output());
            expect(undisturbed, situation, new Remains.Copy(steps.get(step).step(), data));
        }
    }

    /** Acts in a situation, and dies after a given step without cleaning up. */
    static final class Victim {
        private Victim() {}

        public static void main(String[] arguments) throws Exception {
            AtomicInteger left = new AtomicInteger(Integer.parseInt(arguments[2]));
            Situation.valueOf(arguments[0]).act(SteppedFiles.of(Path.of(arguments[1]), (call, file) -> {
                if (left.getAndDecrement() == 0) {
                    Runtime.getRuntime().halt(KILLED);
                }
            }));
        }
    }

    /** The checkpoint after the oldest has the wrong state. */
    @Test
    void noStepBringsBackAStateThatDiffersEvenIfTheOthersAreGoneByThen() throws Exception {
        Situation.DIFFERING.prepare(unobserved(top.resolve("prepared")));
        for (Remains.Copy left : steps(Situation.DIFFERING)) {
            Outcome found = Situation.DIFFERING.start(unobserved(left.directory()), Situation::nobody);
            boolean recomputes = found.differs() && found.checkpointSlot() == Situation.OLDEST_SLOT;
            assertTrue(found.hasFirstData(), left.step());
            assertTrue(recomputes || found.checkpointSlot() == Situation.OTHERS_SLOT, left.step() + ": " + found);
        }
    }

    private void expect(Outcome undisturbed, Situation situation, Remains.Copy left) throws Exception {
        Path data = unobserved(left.directory());
        try {
            if (situation == Situation.RESTORE && !DataFile.IDENTITY.isIn(data)) {
                expectNoStartFromHalfARestore(left);
                situation.act(data);
            } else if (situation == Situation.PUT_BACK
                    && !DataFile.PUTTING_BACK.isIn(data)
                    && Files.exists(data.resolve("set-aside-1"))) {
                // The command had not decided anything yet.
                situation.act(data);
            }
            assertEquals(undisturbed, situation.start(data));
            Verification found = Verification.of(data);
            assertTrue(found.isSound(), found.lines().toString());
        } catch (Exception | AssertionError failed) {
            throw new AssertionError(situation + ", killed after " + left.step() + ": " + failed.getMessage(), failed);
        }
    }

    private static void expectNoStartFromHalfARestore(Remains.Copy left) {
        if (DataFile.CHECKPOINTS.isIn(left.directory())) {
            UnusableDataException refused =
                    assertThrows(UnusableDataException.class, () -> Situation.RESTORE.start(left.directory()));
            assertTrue(String.valueOf(refused.getMessage()).contains("run it again"), refused.getMessage());
        }
    }

    private Outcome undisturbed(Situation situation) throws Exception {
        Path data = unobserved(prepared("undisturbed"));
        situation.act(data);
        return situation.start(data);
    }

    private List<Remains.Copy> steps(Situation situation) throws Exception {
        Remains remains = new Remains(prepared("observed"));
        situation.act(remains.observed());
        List<Remains.Copy> steps = remains.end();
        assertFalse(steps.isEmpty());
        return steps;
    }

    private Path prepared(String name) throws IOException {
        Remains.copy(top.resolve("prepared"), top.resolve(name));
        return top.resolve(name);
    }

    /** Saves the time of the syncs. */
    private static Path unobserved(Path directory) {
        return SteppedFiles.of(directory, (call, file) -> {});
    }
}
