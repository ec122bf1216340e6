package io.lockservice.server.evidence;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.process.CellProcesses;
import io.lockservice.process.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Stops or kills a replica under load, changes one byte in its directory, and restarts it as often as it exits. The
 * replica must never give a wrong answer, and must recover without help. {@code -Devidence.flips=N} sets the number of
 * rounds, {@code -Devidence.flipIn=journal} or {@code =checkpoints} limits the change to these files, and
 * {@code -Devidence.seed=S} repeats the choices of a run but not its timing.
 *
 * <p>One kind of damage cannot be noticed: after {@code kill -9}, a change in the last batch of the journal looks like
 * an unfinished write, and the batch is cut off. The replica may have acknowledged its records. They are lost only if
 * another fault removes them from the other replicas too. After an orderly stop, an empty batch follows the last one,
 * so this damage is noticed.
 */
@Tag("long")
final class ByteFlipsTest {
    private static final int FLIPS = Integer.getInteger("evidence.flips", 2);
    private static final String FLIP_IN = System.getProperty("evidence.flipIn", "all");
    private static final long SEED = Long.getLong("evidence.seed", 1);
    /** Number of failed starts after which an operator would have to help. */
    private static final int MAX_STARTS = 5;

    @Test
    void neverAWrongAnswerAndAlwaysWholeAgain(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) {
        try (CellProcesses cell = new CellProcesses(directory)) {
            cell.configure("checkpoint: {slots: 100}");
            cell.configure("journal: {segmentBytes: 16777216}");
            new Run(cell).run();
        } catch (Exception | AssertionError failed) {
            throw new AssertionError(
                    "with -Devidence.seed=" + SEED + ", files in " + directory + ": " + failed, failed);
        }
    }

    private static final class Run {
        private final CellProcesses cell;
        private final LedgerLoad load;
        private final Random random = new Random(SEED);
        private final Map<String, Integer> outcomes = new TreeMap<>();
        private int notWhole;
        private long answers;

        Run(CellProcesses cell) {
            this.cell = cell;
            this.load = new LedgerLoad(cell);
        }

        void run() throws Exception {
            System.out.println("byte flips: " + FLIPS + " in " + FLIP_IN + " with -Devidence.seed=" + SEED);
            cell.startAll();
            Whole.await(cell);
            load.start();
            for (int round = 1; round <= FLIPS; round++) {
                // Enough operations for two checkpoints.
                load.awaitMore(500);
                round(round);
                load.stop();
                load.checkAll();
                for (int id = 1; id <= CellProcesses.REPLICAS; id++) {
                    Whole.awaitSameFiles(cell, id, load.files());
                    Whole.awaitSameCounts(cell, id);
                }
                load.start();
            }
            load.stop();
            System.out.println("byte flips: " + FLIPS + " rounds, " + outcomes + ", " + answers
                    + " answers of the damaged replicas checked, " + load);
            assertTrue(notWhole == 0, notWhole + " times a replica did not become whole by itself");
        }

        private void round(int round) throws Exception {
            int id = 1 + random.nextInt(CellProcesses.REPLICAS);
            boolean inOrder = round % 2 == 0;
            if (inOrder) {
                cell.signal(id, "TERM");
                assertTrue(cell.process(id).waitFor(60, TimeUnit.SECONDS), "it stops in order");
            } else {
                cell.kill(id);
            }
            String before = dataIncarnation(id);
            int logged = cell.log(id).length();
            FlippedByte flipped = flip(cell.data(id), round);
            AnswerCheck check = new AnswerCheck(cell, id, load.files());
            boolean isWhole;
            try {
                isWhole = startUntilWhole(id);
                load.failIfAClientFailed();
            } finally {
                answers += check.stop();
            }
            String outcome =
                    isWhole ? outcome(cell.log(id).substring(logged), !before.equals(dataIncarnation(id))) : "REFUSED";
            System.out.println("round " + round + ", replica " + id + (inOrder ? " stopped in order, " : " killed, ")
                    + flipped + ": " + outcome);
            if (!isWhole) {
                System.out.println(cell.log(id).substring(logged));
                notWhole++;
                cell.kill(id);
                flipped.flip();
                cell.start(id);
                Whole.await(cell);
            }
            String where = String.valueOf(flipped.file().getFileName()).replaceAll("-?[0-9]+", "");
            outcomes.merge(where + ": " + outcome, 1, Integer::sum);
        }

        /** Most files matter little. So the first two rounds, which the build runs, damage those with the data. */
        private FlippedByte flip(Path data, int round) throws IOException {
            if (round > 2 || !FLIP_IN.equals("all")) {
                return FlippedByte.choose(data, FLIP_IN, random);
            }
            return round == 1
                    ? FlippedByte.inNewest(data.resolve("journal"), "segment-", random)
                    : FlippedByte.inNewest(data.resolve("checkpoints"), "checkpoint-", random);
        }

        private static String outcome(String log, boolean hasNewData) {
            if (hasNewData) {
                return "rejoined with a new directory";
            }
            if (log.contains("a checkpoint is damaged and was set aside")) {
                return "checkpoint set aside";
            }
            return log.contains("was not finished and not acknowledged") ? "tail cut" : "no effect";
        }

        /** Restarts the replica whenever it exits, as a supervisor does, until it has recovered. */
        private boolean startUntilWhole(int id) {
            for (int starts = 0; starts < MAX_STARTS; starts++) {
                cell.start(id);
                try {
                    Waiting.until(
                            "the replica votes or exits",
                            () -> Whole.hasVote(cell, id) || !cell.process(id).isAlive());
                } catch (ConditionTimeoutException stuck) {
                    return false;
                }
                if (cell.process(id).isAlive()) {
                    return true;
                }
            }
            return false;
        }

        /** A new data directory has another incarnation. */
        private String dataIncarnation(int id) throws Exception {
            return Files.readAllLines(cell.data(id).resolve("identity"), java.nio.charset.StandardCharsets.ISO_8859_1)
                    .stream()
                    .filter(line -> line.startsWith("data-incarnation"))
                    .findFirst()
                    .orElse("none");
        }
    }
}
