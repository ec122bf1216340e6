package io.lockservice.client.evidence;

import static io.lockservice.process.Waiting.result;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.SessionOptions;
import io.lockservice.client.registry.NameRegistry;
import io.lockservice.process.CellProcesses;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills instances, the leader, most replicas or all of them, also several of these together, and pauses instances for longer
 * than their lease. Meanwhile it compares the answers of every replica over HTTP and DNS, and of a client's copy, with the
 * truth. {@code -Devidence.rounds=N} sets the number of rounds; by default each kind comes once. {@code -Devidence.seed=S} repeats the choices of a run, but not
 * its timing. {@code -Devidence.kinds=ALL_DIE,LEADER_DIES} selects kinds of rounds.
 */
@Tag("long")
final class RegistryKillsTest {
    private static final int ROUNDS = Integer.getInteger("evidence.rounds", RegistryRounds.Round.values().length);
    private static final long SEED = Long.getLong("evidence.seed", 1);

    private static final List<RegistryRounds.Round> KINDS = Arrays.stream(
                    System.getProperty("evidence.kinds", "").split(",", -1))
            .filter(kind -> !kind.isEmpty())
            .map(RegistryRounds.Round::valueOf)
            .toList();

    @Test
    void everyAnswerShowsExactlyTheRegisteredInstances(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory)
            throws Exception {
        try (Pauses pauses = new Pauses().start();
                CellProcesses cell = new CellProcesses(directory, "-XX:+UseSerialGC", "-Xmx256m")) {
            cell.openDns();
            cell.configure("dns: {maxStaleMs: " + RegistryRounds.MAX_STALE_MS + "}");
            // Small journal files and frequent checkpoints, so that a restart reads both, and the disk has little to
            // do.
            cell.configure("journal: {segmentBytes: 16777216}\ncheckpoint: {slots: 1000}");
            cell.startAll();
            RegistryLedger ledger = new RegistryLedger(RegistryRounds.ms(RegistryRounds.MAX_STALE_MS), pauses::within);
            try (InstancePrograms programs = new InstancePrograms(cell, ledger, RegistryRounds.LEASE_MS);
                    LockServiceClient client = LockServiceClient.connect(cell.urls())) {
                cell.awaitAllReady();
                programs.start();
                NameRegistry registry = NameRegistry.of(
                        client, SessionOptions.named("observer").withLeaseMs(RegistryRounds.LEASE_MS), 8);
                result(registry.resolve(InstancePrograms.SERVICE));
                try (Observers observers = new Observers(cell, InstancePrograms.SERVICE, registry)) {
                    observers.start();
                    run(new RegistryRounds(cell, ledger, programs, observers, registry, new Random(SEED)));
                }
            }
        }
    }

    private static void run(RegistryRounds rounds) {
        System.out.println("registry kills: " + ROUNDS + " rounds with -Devidence.seed=" + SEED);
        try {
            rounds.run(ROUNDS, KINDS.isEmpty() ? List.of(RegistryRounds.Round.values()) : KINDS);
        } catch (Exception | AssertionError e) {
            throw new AssertionError("with -Devidence.seed=" + SEED + ": " + e + "\n" + rounds.events(), e);
        }
        System.out.println("registry kills: " + ROUNDS + " rounds, " + rounds);
    }
}
