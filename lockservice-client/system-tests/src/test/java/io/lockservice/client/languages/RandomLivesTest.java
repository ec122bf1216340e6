package io.lockservice.client.languages;

import static io.lockservice.process.Capability.LINUX;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.process.Needs;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Draws the events of a {@link Life} with a candidate in each language. A seed repeats the events, but not the timing.
 * {@code -Dlives.seeds} and {@code -Dlives.firstSeed} choose the seeds.
 */
@Tag("long")
@Needs(LINUX)
class RandomLivesTest {
    private static final Duration LEASE = Duration.ofSeconds(8);

    /** A write fails in an outage before the lock is lost. */
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** A hanging leader keeps the lock for a lease. The rest is for the candidates' pauses, and for a slow machine. */
    private static final Duration SOON = LEASE.multipliedBy(4);

    private static OperatedCell cell;

    @TempDir
    Path directory;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cell = new OperatedCell(directory);
    }

    @AfterAll
    static void stop() {
        cell.close();
    }

    static LongStream seeds() {
        long first = Long.getLong("lives.firstSeed", 1);
        return LongStream.range(first, first + Long.getLong("lives.seeds", 3));
    }

    @Test
    void aShortLife() throws Exception {
        live(0, 5);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("clients")
    void aLongLife(long seed) throws Exception {
        live(seed, 20);
    }

    /** A shorter life is the beginning of the longer one with its seed. */
    private void live(long seed, int length) throws Exception {
        Random random = new Random(seed);
        List<Life.Event> events = new ArrayList<>();
        try (Life life = new Life(new Actor.Stage(cell, directory, LEASE, TIMEOUT), random, "write")) {
            List<Language> languages = new ArrayList<>(List.of(Language.values()));
            Collections.shuffle(languages, random);
            assertDoesNotThrow(
                    () -> {
                        for (Language each : languages) {
                            life.add(each, each.driver(each.sources()), random.nextInt(3) == 0);
                            life.awaitQueue();
                        }
                        List<Life.Event> all = List.of(Life.Event.values());
                        while (events.size() < length) {
                            Life.Event next = all.get(random.nextInt(all.size()));
                            events.add(next);
                            life.suffer(next);
                        }
                        life.assertSomebodyLeads(SOON);
                        life.assertAllAreCandidates();
                        life.assertTokensNeverGoBack();
                    },
                    () -> "-Dlives.seeds=1 -Dlives.firstSeed=" + seed + " has drawn " + events + "\n" + life);
        }
        System.out.println("seed " + seed + ": " + events);
    }

    /** No lease ends here, so the planted fault alone decides. */
    private Life lifeWithAFault(String write) {
        return new Life(new Actor.Stage(cell, directory, Duration.ofMinutes(10), TIMEOUT), new Random(0), write);
    }

    @Test
    @Tag("clients")
    void anUnfencedWriteIsCaught() throws Exception {
        try (Life life = lifeWithAFault("unfenced")) {
            for (Language each : Language.SMALL) {
                life.add(each, each.driver(each.sources()), false);
            }
            life.suffer(Life.Event.FORCED_RELEASE);
            life.assertAllAreCandidates();
            assertCaught("the token goes back", life::assertTokensNeverGoBack);
        }
    }

    private static void assertCaught(String finding, Executable checker) {
        String message = assertThrows(Throwable.class, checker).toString();
        assertTrue(message.contains(finding), message);
    }
}
