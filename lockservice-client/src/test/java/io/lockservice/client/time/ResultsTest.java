package io.lockservice.client.time;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.client.observe.UserCode;
import io.netty.util.concurrent.SingleThreadEventExecutor;
import io.netty.util.internal.ThreadExecutorMap;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** How callers that run on the loop get their results. */
final class ResultsTest {
    private final Vertx vertx = Vertx.vertx();
    private final Loop loop = new WatchedLoop(new VertxLoop(vertx, System::nanoTime, () -> 0), () -> {}, () -> null);
    private final List<String> seen = new ArrayList<>();

    @AfterEach
    void close() {
        vertx.close().await();
    }

    @Test
    void resultsComeInOrderAfterTheTaskAndBeforeTheNextAnswerIsRead() throws Exception {
        onTheLoop(done -> {
            Promise<String> first = called();
            Promise<String> second = called();
            loop.execute(() -> first.complete("first"));
            seen.add("no handler runs within a call of the program");
            loop.processResponse(() -> {
                second.complete("second");
                seen.add("the task ends");
            });
            seen.add("the next answer");
            done.run();
        });
        assertEquals(
                List.of(
                        "no handler runs within a call of the program",
                        "the task ends",
                        "first",
                        "second",
                        "the next answer"),
                seen);
    }

    @Test
    void theClientsOwnTasksGetResultsDirectlyButListenersOfTheProgramDoNot() throws Exception {
        onTheLoop(done -> loop.execute(() -> {
            UserCode.run(
                    "a listener",
                    () -> loop.call(() -> Future.succeededFuture("listener")).onSuccess(result -> {
                        seen.add(result);
                        done.run();
                    }));
            called().complete("own");
            seen.add("the task ends");
        }));
        assertEquals(List.of("own", "the task ends", "listener"), seen);
    }

    @Test
    void callsThatCompleteAtOnceLeaveTimeForTimers() throws Exception {
        onTheLoop(done -> {
            loop.after(1, () -> seen.add("timer"));
            callUntilSeen(done);
            loop.processResponse(() -> {});
        });
        assertEquals(List.of("timer"), seen);
    }

    /** Timers and sockets wait for the tasks in the loop's queue. */
    @Test
    void aChainOfCallsKeepsOneTaskInTheQueue() throws Exception {
        IntSummaryStatistics queued = new IntSummaryStatistics();
        onTheLoop(done -> {
            callAndCountTasks(queued, done);
            loop.processResponse(() -> {});
        });
        assertEquals(1, queued.getMax());
    }

    private void callAndCountTasks(IntSummaryStatistics queued, Runnable done) {
        loop.call(Future::succeededFuture).onSuccess(ignored -> {
            if (queued.getCount() < 1_000) {
                callAndCountTasks(queued, done);
            } else {
                done.run();
            }
        });
        queued.accept(((SingleThreadEventExecutor) ThreadExecutorMap.currentExecutor()).pendingTasks());
    }

    @Test
    void aLaterTaskOvertakesNoResultOfABurst() throws Exception {
        List<Integer> seenByTheTask = new ArrayList<>();
        onTheLoop(done -> {
            for (int i = 0; i < 100; i++) {
                loop.call(() -> Future.succeededFuture("result")).onSuccess(seen::add);
            }
            vertx.runOnContext(ignored -> {
                seenByTheTask.add(seen.size());
                done.run();
            });
        });
        assertEquals(List.of(100), seenByTheTask);
    }

    private void callUntilSeen(Runnable done) {
        loop.call(Future::succeededFuture).onSuccess(ignored -> {
            if (seen.isEmpty()) {
                callUntilSeen(done);
            } else {
                done.run();
            }
        });
    }

    private Promise<String> called() {
        Promise<String> answer = Promise.promise();
        loop.call(answer::future).onSuccess(seen::add);
        return answer;
    }

    private interface Work {
        void run(Runnable done);
    }

    /** Runs {@code work} as a handler of the program would: on the loop's context, but in none of its tasks. */
    private void onTheLoop(Work work) throws Exception {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        loop.execute(() -> vertx.runOnContext(ignored -> work.run(() -> done.complete(true))));
        done.get(1, TimeUnit.MINUTES);
    }
}
