package io.lockservice.server.evidence;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.process.CellProcesses;
import io.lockservice.server.process.RetryingClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills one, several or all replicas under load, also while they start. Checkpoints are taken and the log is dropped
 * all the time. {@code -Devidence.rounds=N} sets the number of rounds, {@code -Devidence.seed=S} repeats the choices of
 * a run but not its timing.
 */
@Tag("long")
final class KillRoundsTest {
    /** The first rounds kill a leader, the next leader, all replicas, and then two that die again while they start. */
    private static final int FIXED_ROUNDS = 4;

    private static final int ROUNDS = Integer.getInteger("evidence.rounds", FIXED_ROUNDS);
    private static final long SEED = Long.getLong("evidence.seed", 1);
    /** Number of rounds after which the load stops and the replicas are compared. */
    private static final int ROUNDS_BETWEEN_CHECKS = 10;
    /** In the second of this many rounds, a replica stays down until the others have dropped the log that it needs. */
    private static final int ROUNDS_BETWEEN_ABSENCES = 8;

    private static final byte[] FILLER = new byte[250_000];

    @Test
    void nothingAcknowledgedIsLost(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) {
        try (CellProcesses cell = new CellProcesses(directory)) {
            cell.configure("checkpoint: {slots: 100}");
            cell.configure("journal: {segmentBytes: 16777216}");
            // Otherwise the leader would send a returning replica the dropped log from its memory.
            cell.configure("paxos: {windowBytes: 1048576}");
            new Run(cell).run();
        } catch (Exception | AssertionError failed) {
            throw new AssertionError(
                    "with -Devidence.seed=" + SEED + ", files in " + directory + ": " + failed, failed);
        }
    }

    private static final class Run {
        private final CellProcesses cell;
        private final LedgerLoad load;
        private final CheckpointCount checkpoints;
        private final Random random = new Random(SEED);
        private long longestGapMs;
        private long longestMinorityGapMs;
        private boolean isMinority;
        private int kills;

        Run(CellProcesses cell) {
            this.cell = cell;
            this.load = new LedgerLoad(cell);
            this.checkpoints = new CheckpointCount(cell);
        }

        void run() throws Exception {
            System.out.println("kill rounds: " + ROUNDS + " with -Devidence.seed=" + SEED);
            long began = System.nanoTime();
            cell.startAll();
            Whole.await(cell);
            load.start();
            load.awaitMore(300);
            for (int round = 1; round <= ROUNDS; round++) {
                load.takeLongestGapMs();
                round(round);
                load.awaitMore(100);
                long gapMs = load.takeLongestGapMs();
                longestGapMs = Math.max(longestGapMs, gapMs);
                longestMinorityGapMs = isMinority ? Math.max(longestMinorityGapMs, gapMs) : longestMinorityGapMs;
                if (round % ROUNDS_BETWEEN_CHECKS == 0 || round == ROUNDS) {
                    load.stop();
                    load.checkAll();
                    compareReplicas();
                    System.out.printf("round %d, %d s: %s%n", round, (System.nanoTime() - began) / 1_000_000_000, this);
                    load.start();
                }
            }
            load.stop();
            load.checkUsed();
            assertTrue(checkpoints.taken() > ROUNDS / 4, "checkpoints were taken all the time: " + checkpoints.taken());
            assertTrue(ROUNDS < 2 || checkpoints.transferred() > 0, "no checkpoint was transferred");
            System.out.println("kill rounds: " + ROUNDS + " rounds, " + this);
        }

        private void round(int round) throws Exception {
            List<Integer> victims = victims(round);
            boolean isAbsence = round % ROUNDS_BETWEEN_ABSENCES == 2;
            if (isAbsence) {
                victims = victims.subList(0, 1);
            }
            isMinority = victims.size() == 1;
            kill(victims);
            long transfers = checkpoints.transferred();
            if (isMinority && round <= FIXED_ROUNDS) {
                cell.awaitLeader(victims.get(0));
                load.awaitMore(200);
            }
            if (isAbsence) {
                awaitLogDropped(victims.get(0));
            } else {
                pause(500);
            }
            victims.forEach(cell::start);
            if (round == FIXED_ROUNDS || (round > FIXED_ROUNDS && random.nextInt(3) == 0)) {
                pause(2_000);
                List<Integer> again = victims.subList(0, 1 + random.nextInt(victims.size()));
                kill(again);
                again.forEach(cell::start);
            }
            if (isAbsence) {
                cell.awaitCell(each -> checkpoints.transferred() > transfers, Duration.ofMinutes(3));
            }
            Whole.await(cell);
            if (round < FIXED_ROUNDS) {
                // This also checks the derived state, under load.
                cell.awaitAllCaughtUp();
            }
            checkpoints.sample();
        }

        /** Waits until the other replicas have deleted every segment that {@code absent} could continue with. */
        private void awaitLogDropped(int absent) throws Exception {
            // Then their logs certainly go beyond that of the killed replica.
            load.awaitMore(100);
            List<Path> segments = new ArrayList<>();
            for (int id = 1; id <= CellProcesses.REPLICAS; id++) {
                if (id != absent) {
                    try (Stream<Path> files = Files.list(cell.data(id).resolve("journal"))) {
                        files.filter(file -> file.toString().endsWith(".journal"))
                                .forEach(segments::add);
                    }
                }
            }
            RetryingClient client = new RetryingClient(cell, absent % CellProcesses.REPLICAS + 1, () -> {});
            for (int round = 0; segments.stream().anyMatch(Files::exists); round++) {
                assertTrue(round < 1_000, "the log is not dropped");
                // Large files fill the journal with few requests.
                for (int i = 0; i < 5; i++) {
                    RetryingClient.Answer answer = client.ask("PUT", "/v1/files/ls/local/filler", null, FILLER);
                    assertTrue(answer.status() < 300, answer::text);
                }
                load.awaitMore(10);
                checkpoints.sample();
            }
        }

        /** After the fixed rounds: one, two or all replicas, at random. */
        private List<Integer> victims(int round) throws InterruptedException {
            List<Integer> all = new ArrayList<>(CellProcesses.ALL);
            Collections.shuffle(all, random);
            return switch (round) {
                case 1, 2 -> List.of(cell.awaitLeader(0));
                case 3 -> all;
                case FIXED_ROUNDS -> all.subList(0, 2);
                default -> all.subList(0, Math.max(1, random.nextInt(4)));
            };
        }

        private void kill(List<Integer> victims) throws InterruptedException {
            cell.kill(victims);
            kills += victims.size();
        }

        /** Waits for a random time, so that the next step hits the replicas in any state. */
        private void pause(int mostMs) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(random.nextInt(mostMs)));
        }

        /** Waits until all replicas have the state that the ledger expects. Call this while the load is stopped. */
        private void compareReplicas() throws Exception {
            for (int id = 1; id <= CellProcesses.REPLICAS; id++) {
                Whole.awaitSameFiles(cell, id, load.files());
            }
        }

        @Override
        public String toString() {
            return kills + " kills, " + load + ", longest gap " + longestGapMs + " ms, of those with one killed "
                    + longestMinorityGapMs + " ms, " + checkpoints;
        }
    }
}
