package io.lockservice.sim.mutant;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.cell.HistoryProperties;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The random tests of the history notice the faults of version 8, with the seeds of an ordinary build. */
@Tag("long")
final class HistoryMutantsTest {
    private static final int SEEDS = 10;

    @Test
    void aStateBetweenTwoChunksIsNoticed() throws ReflectiveOperationException {
        assertNoticedBy(
                "RandomHistoryTest",
                new Mutant(
                        "each chunk is a change of its own",
                        "cell/state/State",
                        "history.noteChunk(top, now, !trees.has(top));",
                        ""));
    }

    @Test
    void aDeletionThatPublishesVersionsIsNoticed() throws ReflectiveOperationException {
        assertNoticedBy(
                "RandomProtectionTest",
                new Mutant("a version has only its own ACL", "cell/read/PastProtection", "index <= newest", "false"));
    }

    @Test
    void aRollbackThatPublishesAContentIsNoticed() throws ReflectiveOperationException {
        assertNoticedBy(
                "RandomProtectionTest",
                new Mutant(
                        "a rollback obeys only the version's own ACL",
                        "cell/read/RollbackPlanner",
                        "needed = reads.protection().readAcls(name, index);",
                        "needed = Stream.ofNullable(history.at(name, index).acl().read()).toList();"));
    }

    private static void assertNoticedBy(String test, Mutant mutant) throws ReflectiveOperationException {
        LongFunction<?> runner = (LongFunction<?>) new MutantLoader(new MutantCompiler().compile(mutant))
                .loadClass(HistoryProperties.class.getName())
                .getDeclaredConstructor()
                .newInstance();
        String failed = LongStream.rangeClosed(1, SEEDS)
                .mapToObj(seed -> String.valueOf(runner.apply(seed)))
                .filter(each -> !each.isEmpty())
                .findFirst()
                .orElse("no test");
        assertEquals(test, failed, mutant.name());
    }
}
