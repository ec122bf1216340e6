package io.lockservice.client.languages;

import static io.lockservice.process.Capability.LINUX;
import static io.lockservice.process.Waiting.untilAsserted;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.process.CellProcesses;
import io.lockservice.process.Needs;
import io.lockservice.process.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Candidates in all languages share an election while they and the replicas fail. A candidate reads the machine's monotonic clock
 * <em>before</em> it asks whether it leads, and <em>after</em> it was elected. So no pause can make two leaders seem to overlap.
 */
@Tag("clients")
@Needs(LINUX)
class SharedElectionTest {
    private static final Duration AT_LEAST = Duration.ofSeconds(Long.getLong("election.seconds", 0));
    private static final Duration LEASE = Duration.ofSeconds(3);

    private static CellProcesses cell;
    private static int elections;

    private final String name = "/ls/local/election-" + ++elections;
    private final List<Driver> started = new ArrayList<>();
    private final Map<Language, Driver> running = new EnumMap<>(Language.class);
    private final Map<Driver, Relay> relays = new HashMap<>();
    private final Set<Language> wereCutOff = EnumSet.noneOf(Language.class);

    private enum Fault {
        CUT_OFF_CANDIDATE,
        FREEZE_CANDIDATE,
        KILL_CANDIDATE,
        FREEZE_REPLICA,
        KILL_REPLICA
    }

    /** A line with a token and a time, or with a token and a generation of the fenced file. */
    private record Report(Driver driver, long token, long number) {
        @Override
        public String toString() {
            return driver.language + " with token " + token + " at " + number;
        }
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cell = new CellProcesses(directory, "-XX:+UseSerialGC");
        cell.startAll();
        cell.awaitAllReady();
    }

    @AfterAll
    static void stop() {
        cell.close();
    }

    @AfterEach
    void stopCandidates() {
        started.forEach(Driver::close);
        relays.values().forEach(Relay::close);
    }

    private Driver stand(Language language, Path sources) throws Exception {
        Relay relay = new Relay(cell.urls());
        Driver driver = new Driver(
                language,
                sources,
                new Driver.Settings(LEASE, Duration.ofSeconds(10), Map.of("LOCKSERVICE_CELL", relay.urls())));
        relays.put(driver, relay);
        started.add(driver);
        running.put(language, driver);
        driver.send("elect", name);
        return driver;
    }

    private void set(Driver driver, Relay.Fault fault) {
        Objects.requireNonNull(relays.get(driver)).set(fault);
    }

    private Stream<Report> reports(String prefix, String between) {
        return started.stream()
                .flatMap(driver -> driver.program.all("^" + prefix + "(\\d+" + between + "\\d+)").stream()
                        .map(found -> found.split(between, -1))
                        .map(numbers -> new Report(driver, Long.parseLong(numbers[0]), Long.parseLong(numbers[1]))));
    }

    private List<Report> leaderships() {
        return reports("leads ", " ")
                .sorted(Comparator.comparingLong(Report::token))
                .toList();
    }

    private List<Report> acceptedWrites() {
        return reports("fenced: ", " \"\\d+\\.")
                .sorted(Comparator.comparingLong(Report::number))
                .toList();
    }

    /** The moments at which a candidate believed that it led, although a later leader had begun. */
    private List<Report> overlaps() {
        TreeMap<Long, Long> successorsBegan = new TreeMap<>();
        leaderships().forEach(each -> successorsBegan.put(each.token(), each.number()));
        return reports("believes ", " ")
                .filter(belief -> successorsBegan.tailMap(belief.token(), false).values().stream()
                        .anyMatch(began -> began <= belief.number()))
                .toList();
    }

    private void until(String what, BooleanSupplier isSo) {
        untilAsserted(() -> assertTrue(isSo.getAsBoolean(), () -> what + ": " + running.values()));
    }

    private Report newest() {
        until("somebody leads", () -> !leaderships().isEmpty());
        List<Report> all = leaderships();
        return all.getLast();
    }

    private void awaitSuccessorOf(Driver leader) {
        until("another candidate leads", () -> !newest().driver().equals(leader));
    }

    /** Each candidate that has ever led writes with its last token, as one does that was paused after its check. */
    private void writeWithAllTokens() throws IOException {
        for (Driver each : running.values()) {
            if (!each.program.all("^(leads)").isEmpty()) {
                each.send("fenced", name + "-fenced");
            }
        }
    }

    private void awaitAcceptedWrite() throws Exception {
        // The reply may be that to an earlier write, so it must show the token.
        Waiting.until("the cell accepts a write of the leader", () -> {
            Report leader = newest();
            return leader.driver().ask("fenced", name + "-fenced").startsWith(leader.token() + " ");
        });
    }

    private void inject(Fault fault) throws Exception {
        Driver leader = newest().driver();
        switch (fault) {
            case CUT_OFF_CANDIDATE -> {
                wereCutOff.add(leader.language);
                set(leader, Relay.Fault.SILENT);
                awaitSuccessorOf(leader);
                awaitAcceptedWrite();
                set(leader, Relay.Fault.NONE);
            }
            case FREEZE_CANDIDATE -> {
                leader.program.signal("STOP");
                awaitSuccessorOf(leader);
                awaitAcceptedWrite();
                writeWithAllTokens();
                leader.program.signal("CONT");
            }
            case KILL_CANDIDATE -> {
                leader.close();
                stand(leader.language, leader.language.sources());
                awaitSuccessorOf(leader);
            }
            case FREEZE_REPLICA -> {
                int replica = cell.awaitLeader(0);
                cell.signal(replica, "STOP");
                cell.awaitLeader(replica);
                awaitAcceptedWrite();
                cell.signal(replica, "CONT");
            }
            case KILL_REPLICA -> {
                int replica = cell.awaitLeader(0);
                cell.kill(replica);
                awaitAcceptedWrite();
                cell.start(replica);
            }
        }
        cell.awaitAllReady();
        writeWithAllTokens();
        awaitAcceptedWrite();
    }

    @Test
    void noTwoCandidatesLeadAtOnceAndNoOlderTokenWrites() throws Exception {
        for (Language each : Language.LIBRARIES) {
            stand(each, each.sources());
        }
        long endNanos = System.nanoTime() + AT_LEAST.toNanos();
        int faults = 0;
        do {
            for (Fault each : Fault.values()) {
                inject(each);
                faults++;
            }
        } while (System.nanoTime() - endNanos < 0);
        // Only a leader that is cut off depends on its own clock alone, so that must happen to each.
        for (; wereCutOff.size() < Language.LIBRARIES.size(); faults++) {
            inject(Fault.CUT_OFF_CANDIDATE);
        }

        assertEquals(List.of(), overlaps());
        List<Long> tokens = acceptedWrites().stream().map(Report::token).toList();
        assertEquals(tokens.stream().sorted().toList(), tokens);
        long refused = started.stream()
                .flatMap(each -> each.results("fenced").stream())
                .filter("error sequencer-invalid"::equals)
                .count();
        assertNotEquals(0, refused);
        System.out.printf(
                "%d faults, %d leaderships, %d writes accepted and %d refused%n",
                faults, leaderships().size(), tokens.size(), refused);
    }

    @ParameterizedTest
    @CsvSource({
        "PYTHON, lockservice/_session.py, (1 - _DRIFT)",
        "GO, session.go, (1 - drift)",
        "NODE, lib/session.js, (1 - DRIFT)"
    })
    void aClientThatTrustsItsLeaseForTooLongIsCaught(Language language, String file, String share, @TempDir Path copy)
            throws Exception {
        Language.shell(language.sources(), Map.of(), "tar -c --exclude node_modules . | tar -xC '" + copy + "'");
        String source = Files.readString(copy.resolve(file));
        assertTrue(source.contains(share));
        Files.writeString(copy.resolve(file), source.replace(share, "30"));
        Driver mutant = stand(language, copy);
        newest();
        stand(Language.PYTHON, Language.PYTHON.sources());

        set(mutant, Relay.Fault.SILENT);
        awaitSuccessorOf(mutant);
        until("the overlap is found", () -> !overlaps().isEmpty());
        assertTrue(overlaps().stream().allMatch(each -> each.driver().equals(mutant)));
    }
}
