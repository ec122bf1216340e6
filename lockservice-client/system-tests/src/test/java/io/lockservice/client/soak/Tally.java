package io.lockservice.client.soak;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Collects what happens to the programs of a {@link Fleet}. Thread-safe. */
final class Tally implements AutoCloseable {
    private final PrintStream log;
    private final Set<String> tokens = new HashSet<>();
    private Sheet sheet = new Sheet();
    private long lastErrorNanos = System.nanoTime();

    record Entry(Kind kind, String text) {}

    /** What has happened in one step. {@code ms} has the times of the calls by their names. No step excuses a fault. */
    record Sheet(List<Entry> errors, List<Entry> losses, List<Entry> faults, Map<String, List<Long>> ms) {
        Sheet() {
            this(new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new TreeMap<>());
        }

        long percentileMs(String call, int percent) {
            List<Long> sorted =
                    ms.getOrDefault(call, List.of(0L)).stream().sorted().toList();
            return sorted.get(sorted.size() * percent / 100);
        }
    }

    /** The file gets each error, loss and fault with its time, for a comparison with the replicas' logs. */
    Tally(Path file) throws IOException {
        log = new PrintStream(file.toFile(), UTF_8);
    }

    private Entry logged(Kind kind, String text) {
        log.println(Instant.now() + " " + kind + ": " + text);
        return new Entry(kind, text);
    }

    synchronized void error(Kind kind, String text) {
        sheet.errors().add(logged(kind, text));
        lastErrorNanos = System.nanoTime();
    }

    synchronized void lost(Kind kind, String lock) {
        sheet.losses().add(logged(kind, "has lost " + lock));
    }

    /** A program has got a wrong answer, or is stuck. */
    synchronized void fault(Kind kind, String text) {
        sheet.faults().add(logged(kind, text));
    }

    synchronized void granted(Kind kind, String token) {
        if (!tokens.add(token)) {
            fault(kind, "the token " + token + " was granted twice");
        }
    }

    synchronized void ended(String call, long startNanos) {
        sheet.ms().computeIfAbsent(call, first -> new ArrayList<>()).add((System.nanoTime() - startNanos) / 1_000_000);
    }

    /** The time of the last error, but at least {@code nanos}. */
    synchronized long calmSince(long nanos) {
        return nanos + Math.max(0, lastErrorNanos - nanos);
    }

    /** Returns the sheet, and begins a new one. */
    synchronized Sheet take() {
        Sheet full = sheet;
        sheet = new Sheet();
        return full;
    }

    @Override
    public void close() {
        log.close();
    }
}
