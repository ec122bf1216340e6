package io.lockservice.client.languages;

import static io.lockservice.client.testkit.LockServiceCell.await;
import static io.lockservice.process.Capability.LINUX;
import static io.lockservice.process.Waiting.until;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockservice.client.ClientOptions;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Operation;
import io.lockservice.process.CellProcesses;
import io.lockservice.process.Needs;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Processes in all languages and {@code lockctl once} share one job, while they and the leader of the cell fail. The test is their
 * scheduler. It starts a tick when all calls of the previous tick have ended, so each tick has a live host and a quorum.
 */
@Tag("clients")
@Needs(LINUX)
class SharedJobTest {
    private static final int TICKS = Integer.getInteger("job.ticks", 200);

    /** With 200 ticks, each fault hits the run of each host once. */
    private static final int TICKS_PER_FAULT = 8;

    private static final List<Language> HOSTS =
            List.of(Language.PYTHON, Language.GO, Language.NODE, Language.JAVA, Language.LOCKCTL);
    private static final String JOB = "/ls/local/jobs/shared";
    private static final Duration LEASE = Duration.ofSeconds(3);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private enum Fault {
        FAIL_RUN,
        KILL_HOST,
        PAUSE_HOST_UNTIL_TAKEOVER,
        PAUSE_HOST_UNTIL_COMPLETION,
        KILL_CELL_LEADER
    }

    private final Path directory;
    private final CellProcesses cell;
    private final LockServiceClient observer;
    private final Map<Language, Driver> hosts = new EnumMap<>(Language.class);

    /** The calls of the current tick whose process was not killed. */
    private final List<Part> calls = new ArrayList<>();

    /** The tokens of the runs that have been ordered to end. */
    private final Set<Long> ordered = new HashSet<>();

    private final List<Part.Run> runs = new ArrayList<>();
    private final Map<Language, Integer> completions = new EnumMap<>(Language.class);
    private final Map<Fault, Integer> faults = new EnumMap<>(Fault.class);
    private int callCount;

    SharedJobTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        cell = new CellProcesses(directory, "-XX:+UseSerialGC");
        observer = LockServiceClient.connect(
                ClientOptions.of(cell.urls()).operationTimeoutMs(CellProcesses.WITHIN.toMillis()));
    }

    @AfterEach
    void stop() {
        hosts.values().forEach(Driver::close);
        observer.close();
        cell.close();
    }

    @Test
    void eachTickIsRecordedExactlyOnce() throws Exception {
        cell.startAll();
        cell.awaitAllReady();
        for (Language each : HOSTS) {
            startHost(each);
        }
        long beganNanos = System.nanoTime();
        for (int tick = 1; tick <= TICKS; tick++) {
            calls.clear();
            if (tick % TICKS_PER_FAULT == 0) {
                int round = tick / TICKS_PER_FAULT - 1;
                Fault fault = Fault.values()[round % Fault.values().length];
                runWith(fault, HOSTS.get((round + round / Fault.values().length) % HOSTS.size()), tick);
            } else {
                // Each lockctl starts a JVM, so it takes part only in the ticks that have a fault.
                callAll(Language.LIBRARIES, tick);
            }
            check(tick);
        }

        runs.sort(Comparator.comparingLong(Part.Run::beganMs));
        for (int i = 1; i < runs.size(); i++) {
            assertTrue(runs.get(i - 1).token() < runs.get(i).token(), runs.subList(i - 1, i + 1)::toString);
        }
        System.out.printf(
                "%d ticks in %d s: %d calls, %d runs, completed by %s, under the faults %s%n",
                TICKS,
                Duration.ofNanos(System.nanoTime() - beganNanos).toSeconds(),
                callCount,
                runs.size(),
                completions,
                faults);
    }

    private void startHost(Language language) throws Exception {
        Map<String, String> variables = Map.of("LOCKSERVICE_CELL", String.join(",", cell.urls()));
        hosts.put(language, new Driver(language, language.sources(), new Driver.Settings(LEASE, TIMEOUT, variables)));
    }

    /** On a busy machine, a short lease can also end without a fault, so the job has spare attempts. */
    private Part call(Language language, int tick) throws IOException {
        String options = "tick=" + tick + ",every=1000,attempts=10,wait=" + CellProcesses.WITHIN.toMillis();
        calls.add(Part.start(requireNonNull(hosts.get(language)), directory, "once", JOB, options));
        callCount++;
        return calls.getLast();
    }

    /** A different host is the first in each tick. */
    private void callAll(List<Language> languages, int tick) throws IOException {
        List<Language> inOrder = new ArrayList<>(languages);
        Collections.rotate(inOrder, tick);
        for (Language each : inOrder) {
            call(each, tick);
        }
    }

    /** Injects the fault while one host runs the tick, and all others wait as standbys. */
    private void runWith(Fault fault, Language language, int tick) throws Exception {
        Part victim = call(language, tick);
        victim.awaitWorkAfter(0);
        long token = victim.token();
        callAll(HOSTS.stream().filter(each -> each != language).toList(), tick);
        until(
                "the others wait",
                () -> get("/v1/locks" + JOB).get("waiters").size() == HOSTS.size() - 1 || hasRunAfter(token));
        faults.merge(fault, 1, Integer::sum);
        switch (fault) {
            case FAIL_RUN -> {
                ordered.add(token);
                victim.order("- fail");
            }
            case KILL_HOST -> {
                victim.driver().close();
                calls.remove(victim);
                runs.addAll(victim.runs());
                startHost(language);
            }
            case PAUSE_HOST_UNTIL_TAKEOVER -> pause(victim, () -> hasRunAfter(token));
            case PAUSE_HOST_UNTIL_COMPLETION -> pause(victim, () -> endRunsAndSeeIfRecorded(tick));
            case KILL_CELL_LEADER -> {
                int leader = cell.awaitLeader(0);
                cell.kill(leader);
                until("the tick is recorded", () -> endRunsAndSeeIfRecorded(tick));
                cell.start(leader);
                cell.awaitAllReady();
            }
        }
    }

    /** The paused run finds the order to return when it continues, so it may return before its client has noticed the loss. */
    private void pause(Part victim, Callable<Boolean> end) throws Exception {
        victim.driver().signal("STOP");
        ordered.add(victim.token());
        victim.order("- return");
        until("the pause may end", end);
        victim.driver().signal("CONT");
    }

    private boolean hasRunAfter(long token) {
        return calls.stream().anyMatch(each -> each.token() > token);
    }

    private void endRuns() throws IOException {
        for (Part each : calls) {
            long token = each.token();
            if (token > 0 && ordered.add(token)) {
                assertTrue(each.offer(token, "- return"));
            }
        }
    }

    private boolean endRunsAndSeeIfRecorded(int tick) throws IOException {
        endRuns();
        return get("/v1/jobs" + JOB).at("/lastSuccess/tick").asLong() == tick;
    }

    private JsonNode get(String path) {
        return await(observer.execute(Operation.get(path))).json();
    }

    /** Lets all calls end, and compares their output with the record of the cell. */
    private void check(int tick) throws IOException {
        until(
                "a run begins",
                () -> hasRunAfter(0)
                        || calls.stream().allMatch(each -> each.result().isPresent()));
        until("tick " + tick + " is recorded", () -> endRunsAndSeeIfRecorded(tick));
        JsonNode success = get("/v1/jobs" + JOB).get("lastSuccess");
        until("all calls end", () -> {
            endRuns();
            return calls.stream().allMatch(each -> each.result().isPresent());
        });
        JsonNode record = get("/v1/jobs" + JOB);
        String context = record + " " + hosts.values();
        assertEquals(success, record.get("lastSuccess"), context);
        assertEquals("completed", record.get("status").asText(), context);
        assertEquals(success.get("attempt"), record.get("attempts"), context);

        long token = success.get("token").asLong();
        List<Part> completers =
                calls.stream().filter(each -> each.token() == token).toList();
        assertEquals(1, completers.size(), context);
        completions.merge(completers.getFirst().driver().language, 1, Integer::sum);
        for (Part each : calls) {
            String result =
                    each.driver().language == Language.LOCKCTL ? "ok" : String.valueOf(completers.contains(each));
            assertEquals(result, each.awaitResult(), context);
            runs.addAll(each.runs());
        }
        long recordedMs = Instant.parse(success.get("startedAt").asText()).toEpochMilli()
                + success.get("durationMs").asLong();
        Stream<Part.Run> late = runs.stream()
                .filter(run -> run.tick() >= tick)
                .filter(run -> run.tick() > tick || run.token() > token || run.beganMs() > recordedMs);
        assertEquals(List.of(), late.toList(), context);
    }
}
