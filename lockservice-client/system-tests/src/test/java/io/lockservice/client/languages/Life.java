package io.lockservice.client.languages;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.process.Waiting;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Candidates share one election while the events of the manual's table hit them. Each leader writes again and again, passes on the error of
 * a failed write, and writes once more when it is told to stop.
 */
final class Life implements AutoCloseable {
    private static final AtomicInteger LIVES = new AtomicInteger();

    /** The rows of the table, but for the two that end a waiter and leave a leader alone. */
    enum Event {
        SHORT_OUTAGE,
        LONG_OUTAGE,
        SESSION_ENDED,
        FORCED_RELEASE,
        NODE_DELETED,
        RESTORE,
        FULL_QUOTA,
        TEMPORARY_ERROR,
        WORK_FAILS,
        WORK_RETURNS,
        CLOSE,
        WORK_OUTLASTS_CLOSE
    }

    /** A write that the cell has accepted. The file's generation gives the cell's own order. */
    private record Write(Language language, long token, long generation) {}

    /** One run of a candidate's work. */
    private record Run(Candidate candidate, Part part, long token) {}

    private final class Candidate {
        final List<String> command;
        final boolean retries;
        final Actor actor;
        Part part;
        boolean isClosing;

        Candidate(Language language, List<String> command, boolean retries) throws IOException {
            this.command = command;
            this.retries = retries;
            actor = new Actor(language, command, stage);
            part = stand(actor, retries);
        }
    }

    private final String name = "/ls/local/life-" + LIVES.incrementAndGet() + "/leader";
    private final List<Candidate> candidates = new ArrayList<>();
    private final List<Part> parts = new ArrayList<>();
    private final Actor.Stage stage;
    private final OperatedCell cell;
    private final Random random;
    private final String write;

    /** For the token of a run that was ordered to end, the result with which its candidacy may end. */
    private final Map<Long, String> mayEnd = new HashMap<>();

    /** The token of the run that gets no orders for now, like work that is paused between its check and its write. */
    private long paused;

    /** The leaders use {@code write} as the first word of their orders. */
    Life(Actor.Stage stage, Random random, String write) {
        this.stage = stage;
        this.random = random;
        this.write = write;
        cell = stage.cell();
    }

    void add(Language language, List<String> command, boolean retries) throws IOException {
        candidates.add(new Candidate(language, command, retries));
    }

    /** Waits until all candidates have queued, so that the next one comes after them. */
    void awaitQueue() {
        live("all candidates have queued", () -> cell.queue(name).size() >= candidates.size());
    }

    private Part stand(Actor actor, boolean retries) throws IOException {
        Part part = actor.stand(name, retries);
        parts.add(part);
        return part;
    }

    /** Lets an event happen as soon as somebody leads. The other candidates may still be recovering from the last one. */
    void suffer(Event event) throws Exception {
        Run leader = awaitLeader(Waiting.PATIENCE);
        boolean hitsAll = random.nextBoolean();
        List<Actor> hit = hitsAll ? actors() : List.of(leader.candidate().actor);
        switch (event) {
            case SHORT_OUTAGE -> {
                hit.forEach(Actor::cut);
                live(
                        "a write fails",
                        () -> leader.part().isTold(leader.token())
                                || leader.part().writes(leader.token()).stream()
                                        .anyMatch(each -> each.startsWith("error")));
                hit.forEach(Actor::heal);
            }
            case LONG_OUTAGE -> {
                hit.forEach(each -> each.line.silence());
                live("the leases end", cell.after(stage.lease()));
                hit.forEach(Actor::heal);
            }
            case SESSION_ENDED ->
                cell.end(cell.queue(name).stream()
                        .limit(hitsAll ? Long.MAX_VALUE : 1)
                        .toList());
            case FORCED_RELEASE -> releaseBeforeALateWrite(leader);
            case NODE_DELETED -> cell.delete(name);
            case RESTORE -> cell.restore();
            case FULL_QUOTA -> {
                Callable<Boolean> isOver = cell.after(Duration.ofSeconds(2));
                List<String> fillers = cell.fillSessions();
                cell.end(cell.queue(name));
                fillers.addAll(cell.fillSessions());
                live("the candidates have met the quota", isOver);
                cell.end(fillers);
            }
            case TEMPORARY_ERROR -> endWork(leader, random.nextBoolean() ? "flood throw" : "flood wrap", "");
            case WORK_FAILS -> endWork(leader, "- fail", leader.candidate().retries ? "" : "error own");
            case WORK_RETURNS -> endWork(leader, "- return", "ok");
            case CLOSE -> replace(leader.candidate());
            case WORK_OUTLASTS_CLOSE -> {
                paused = leader.token();
                replace(leader.candidate());
            }
        }
        paused = 0;
    }

    private List<Actor> actors() {
        return candidates.stream().map(each -> each.actor).toList();
    }

    private void releaseBeforeALateWrite(Run leader) throws IOException {
        paused = leader.token();
        cell.releaseByForce(name);
        live("the next leader writes", () -> writes().stream().anyMatch(each -> each.token() > leader.token()));
    }

    /** Gives an order that ends the work. The candidacy may end only with the {@code allowed} result, and then the program stands again. */
    private void endWork(Run leader, String order, String allowed) {
        paused = leader.token();
        mayEnd.put(leader.token(), allowed);
        int runs = runs();
        live(
                "the work gets its order",
                () -> leader.part().offer(leader.token(), order) || runs() > runs || isSucceeded(leader));
        live("other work begins", () -> runs() > runs || isSucceeded(leader));
    }

    private int runs() {
        return parts.stream().mapToInt(each -> each.tokens().size()).sum();
    }

    private boolean isSucceeded(Run run) {
        return newestToken() > run.token();
    }

    private long newestToken() {
        return parts.stream().mapToLong(Part::token).max().orElse(0);
    }

    private void replace(Candidate old) throws IOException {
        Driver driver = old.actor.driver;
        old.isClosing = true;
        driver.send("close");
        live("the client closes", () -> !driver.results("close").isEmpty());
        old.actor.close();
        candidates.remove(old);
        add(driver.language, old.command, old.retries);
    }

    /** Lets the programs work until the condition holds. */
    private void live(String what, Callable<Boolean> isSo) {
        live(what, Waiting.PATIENCE, isSo);
    }

    private void live(String what, Duration within, Callable<Boolean> isSo) {
        Waiting.await(what).atMost(within).until(() -> {
            for (Candidate each : candidates) {
                work(each);
            }
            return isSo.call();
        });
    }

    private void work(Candidate candidate) throws IOException {
        Part part = candidate.part;
        long token = part.token();
        if (hasEndedAsOrdered(part) && !candidate.isClosing) {
            candidate.part = stand(candidate.actor, candidate.retries);
        } else if (token != 0 && token != paused) {
            part.offer(token, write + (part.isTold(token) ? " return" : " throw"));
        }
    }

    private boolean hasEndedAsOrdered(Part part) {
        return part.result()
                .filter(result -> result.equals(mayEnd.get(part.token())))
                .isPresent();
    }

    private List<Write> writes() {
        return parts.stream()
                .flatMap(part -> part.lines("wrote (\\d+ \"\\d+\\.\\d+)").stream()
                        .map(line -> Stream.of(line.split("\\D+", -1))
                                .map(Long::valueOf)
                                .toList())
                        .map(numbers -> new Write(part.driver().language, numbers.get(0), numbers.get(2))))
                .sorted(Comparator.comparingLong(Write::generation))
                .toList();
    }

    /** Waits until the cell has accepted a new write of the program that holds the lock. */
    private Run awaitLeader(Duration within) {
        Set<Write> earlier = Set.copyOf(writes());
        List<Run> found = new ArrayList<>();
        live("somebody leads", within, () -> {
            long token = cell.get("/v1/locks" + name).at("/holders/0/token").asLong();
            if (writes().stream().anyMatch(each -> each.token() == token && !earlier.contains(each))) {
                candidates.stream()
                        .filter(each -> each.part.token() == token)
                        .forEach(each -> found.add(new Run(each, each.part, token)));
            }
            return !found.isEmpty();
        });
        return found.get(0);
    }

    void assertSomebodyLeads(Duration within) {
        awaitLeader(within);
    }

    /** Takes the lock from each leader until every program has led. */
    void assertAllAreCandidates() {
        long earlier = newestToken();
        live("every program leads once more", () -> {
            for (Candidate each : candidates) {
                Optional<String> result = each.part.result();
                assertTrue(
                        result.isEmpty() || hasEndedAsOrdered(each.part),
                        () -> each.actor.driver.language + " is no candidate any more: " + result.orElseThrow());
            }
            if (cell.get("/v1/locks" + name).at("/holders/0/token").asLong() == newestToken()) {
                cell.releaseByForce(name);
            }
            return candidates.stream().allMatch(each -> each.part.token() > earlier);
        });
    }

    void assertTokensNeverGoBack() {
        List<Write> writes = writes();
        for (int i = 1; i < writes.size(); i++) {
            assertTrue(
                    writes.get(i - 1).token() <= writes.get(i).token(),
                    "the token goes back: " + writes.subList(i - 1, i + 1));
        }
    }

    @Override
    public void close() throws IOException {
        actors().forEach(Actor::close);
        cell.end(cell.sessions());
    }

    @Override
    public String toString() {
        return candidates.stream().map(each -> each.actor.driver.toString()).collect(Collectors.joining("\n\n"));
    }
}
