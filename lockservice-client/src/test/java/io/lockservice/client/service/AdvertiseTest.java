package io.lockservice.client.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockservice.CellException;
import io.lockservice.Endpoint;
import io.lockservice.Hold;
import io.lockservice.LockOption;
import io.lockservice.LockService;
import io.lockservice.Registration;
import io.lockservice.client.SessionOptions;
import io.lockservice.client.transport.Call;
import io.lockservice.client.virtual.ScriptedNetwork;
import io.lockservice.client.virtual.ThreadedProgram;
import io.vertx.core.http.HttpMethod;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Candidates with {@link LockOption#advertise}, on virtual time. */
@Timeout(120)
class AdvertiseTest {
    private static final String NAME = "/ls/local/election";

    @AutoClose
    private final ThreadedProgram program = new ThreadedProgram();

    private final LockService first = LockServices.over(program.client, SessionOptions.named("first"));
    private final LockService second = LockServices.over(program.client, SessionOptions.named("second"));
    private final Registration a = program.get(() -> first.register("web", Endpoint.of("a", "10.0.0.1", 80)));
    private final Registration b = program.get(() -> second.register("web", Endpoint.of("b", "10.0.0.2", 80)));
    private final List<Hold> terms = new CopyOnWriteArrayList<>();

    private CompletableFuture<Void> stand(LockService candidate, String name, LockOption... options) {
        return candidate
                .async()
                .startCandidacy(
                        name,
                        hold -> {
                            terms.add(hold);
                            hold.waitLost();
                        },
                        options);
    }

    private Hold awaitTerm(int number) {
        program.passUntil("term " + number + " begins", 200, () -> terms.size() >= number);
        return terms.get(number - 1);
    }

    private List<String> tagged(String tag) {
        return ids(program.get(() -> first.resolve("web", tag)));
    }

    private static List<String> ids(List<Endpoint> instances) {
        return instances.stream().map(Endpoint::id).toList();
    }

    private static boolean advertises(Call call) {
        return call.path().endsWith("/leader");
    }

    @Test
    void theTagIsSetBeforeTheCallbackRunsAndMovesWithTheLock() {
        List<List<String>> seen = new CopyOnWriteArrayList<>();
        program.get(() -> first.follow("web", leaders -> seen.add(ids(leaders)), "leader"));
        var _ = stand(first, NAME, LockOption.advertise(a));
        Hold hold = awaitTerm(1);
        assertThat(tagged("leader")).containsExactly("a");
        var _ = stand(second, NAME, LockOption.advertise(b));
        program.passUntil("the second candidate waits", 5, () -> program.waiters(NAME) == 1);

        hold.stepDown();

        awaitTerm(2);
        assertThat(tagged("leader")).containsExactly("b");
        program.passUntil(
                "the listener has the new leader", 200, () -> seen.getLast().equals(List.of("b")));
        assertThat(seen).allMatch(leaders -> leaders.size() <= 1);
    }

    @Test
    void theRegistrationOfALeaderIsNotRewrittenAgainAndAgain() {
        var _ = stand(first, NAME, LockOption.advertise(a));
        awaitTerm(1);
        program.pass(15_000);
        AtomicInteger writes = new AtomicInteger();
        program.proxy(call -> {
            writes.addAndGet(call.method().equals(HttpMethod.PUT) ? 1 : 0);
            return null;
        });
        program.pass(25_000);
        assertThat(writes).hasValue(0);
        assertThat(tagged("leader")).containsExactly("a");
    }

    @Test
    void aCandidateThatCannotAdvertiseHandsOverAndRejoins() {
        program.proxy(call -> advertises(call) && call.path().contains("/a/") ? ScriptedNetwork.page(503) : null);
        CompletableFuture<Void> candidacy = stand(first, NAME, LockOption.advertise(a));
        program.passUntil("the first candidate has the lock", 5, () -> program.isLocked(NAME));
        var _ = stand(second, NAME, LockOption.advertise("web", "b", "primary"));

        awaitTerm(1);

        assertThat(tagged("primary")).containsExactly("b");
        program.passUntil("the first candidate waits again", 200, () -> program.waiters(NAME) == 1);
        assertThat(candidacy).isNotDone();
    }

    @Test
    void aRejectionEndsTheCandidacyBeforeItsCallbackRuns() {
        var _ = stand(first, NAME, LockOption.advertise(a));
        awaitTerm(1);

        CompletableFuture<Void> rival = stand(second, NAME + "-2", LockOption.advertise(b), LockOption.retryOnError());

        program.passUntil("the candidacy ends", 5, rival::isDone);
        assertThat(rival.exceptionNow())
                .isInstanceOfSatisfying(
                        CellException.class,
                        refusal -> assertThat(refusal.code()).isEqualTo("node-exists"));
        assertThat(terms).hasSize(1);
        assertThat(program.isLocked(NAME + "-2")).isFalse();
    }

    @Test
    void aCandidateThatLeavesWhileItAdvertisesReleasesTheLock() {
        program.proxy(call -> advertises(call) ? ScriptedNetwork.page(503) : null);
        CompletableFuture<Void> candidacy = stand(first, NAME, LockOption.advertise(a));
        program.passUntil("the candidate has the lock", 5, () -> program.isLocked(NAME));
        candidacy.cancel(true);
        program.pass(500);
        assertThat(program.isLocked(NAME)).isFalse();
        assertThat(terms).isEmpty();
    }

    @Test
    void aWrongUseFailsBeforeTheElection() {
        LockOption option = LockOption.advertise(a);
        Stream.<ThrowingCallable>of(
                        () -> first.lock(NAME, option),
                        () -> first.ownShards(NAME, 2, (_, _) -> {}, option),
                        () -> first.elect(NAME, _ -> {}, option, LockOption.advertise(b)),
                        () -> first.elect(NAME, _ -> {}, LockOption.advertise("web/a", "a")),
                        () -> first.elect(NAME, _ -> {}, LockOption.advertise("web", "a", "")))
                .forEach(call -> assertThatThrownBy(call).isInstanceOf(IllegalArgumentException.class));
    }
}
