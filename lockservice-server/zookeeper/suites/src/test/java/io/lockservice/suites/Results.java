package io.lockservice.suites;

import static java.nio.file.StandardOpenOption.APPEND;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Decides which tests run, and records how they end. All workers share it. */
final class Results {

    enum State {
        PASSED,
        /** By the suite itself. */
        SKIPPED,
        LISTED,
        FAILED,
        NOT_RUN;

        boolean isBad() {
            return this == FAILED || this == NOT_RUN;
        }
    }

    private record Result(String suite, State state, String message) {}

    private final Names chosen;
    private final Names listed;
    private final Path file;
    private final Map<String, Result> results = new TreeMap<>();

    /** Runs the tests that are {@code chosen} and not {@code listed}. Each change of a result is a line of {@code file} at once. */
    Results(Names chosen, Names listed, Path file) throws IOException {
        this.chosen = chosen;
        this.listed = listed;
        this.file = Files.writeString(file, "");
    }

    /** The tests that have failed or have not run, according to the file of an earlier run. */
    static Names badIn(Path file) throws IOException {
        Map<String, State> last = new HashMap<>();
        for (String line : Files.readAllLines(file)) {
            String[] fields = line.split("\t", -1);
            last.put(fields[0], State.valueOf(fields[1]));
        }
        return new Names(last.entrySet().stream()
                .filter(test -> test.getValue().isBad())
                .map(Map.Entry::getKey)
                .toList());
    }

    /** A worker has found a test. Returns whether it is to run it. */
    synchronized boolean found(Group group, String test) throws IOException {
        if (chosen.hasTest(test) && !results.containsKey(test)) {
            put(test, new Result(group.suite(), listed.hasTest(test) ? State.LISTED : State.NOT_RUN, ""), 0);
        }
        return isOpen(test);
    }

    private boolean isOpen(String test) {
        Result result = results.get(test);
        return result != null && result.state() == State.NOT_RUN;
    }

    /** Whether a test of this group is still to run. */
    synchronized boolean isOpen(Group group) {
        return results.keySet().stream().anyMatch(test -> Group.of(test).equals(group.name()) && isOpen(test));
    }

    synchronized void ended(Group group, String test, State state, long tookMs, String message) throws IOException {
        put(test, new Result(group.suite(), state, message), tookMs);
    }

    private void put(String test, Result result, long tookMs) throws IOException {
        results.put(test, result);
        Files.writeString(file, test + "\t" + result.state() + "\t" + tookMs + "\t" + result.message() + "\n", APPEND);
    }

    /** The tests that have failed or have not run, and the names that were chosen or listed but belong to no test. */
    synchronized List<String> faults() {
        Set<String> faults = new TreeSet<>();
        results.forEach((test, result) -> {
            if (result.state().isBad()) {
                faults.add(test + " " + result.state() + " " + result.message());
            }
        });
        if (results.isEmpty()) {
            faults.add("no test was chosen");
        }
        for (String name : listed.all()) {
            if (chosen.hasTest(name) && isUnknown(name)) {
                faults.add(name + " is listed, but there is no such test");
            }
        }
        for (String name : chosen.all()) {
            if (name.contains("#") && isUnknown(name)) {
                faults.add(name + " was chosen, but there is no such test");
            }
        }
        return List.copyOf(faults);
    }

    private boolean isUnknown(String name) {
        return results.keySet().stream().noneMatch(new Names(List.of(name))::hasTest);
    }

    /** One line of counts for each suite. */
    synchronized String counts() {
        Map<String, Map<State, Integer>> counts = new TreeMap<>();
        for (Result each : results.values()) {
            counts.computeIfAbsent(each.suite(), suite -> new EnumMap<>(State.class))
                    .merge(each.state(), 1, Integer::sum);
        }
        return counts.entrySet().stream()
                .map(suite -> suite.getKey() + ": " + suite.getValue())
                .collect(Collectors.joining("\n"));
    }
}
