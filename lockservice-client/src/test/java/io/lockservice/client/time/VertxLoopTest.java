package io.lockservice.client.time;

import static io.lockservice.process.Waiting.result;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.client.engine.BlockingCall;
import io.vertx.core.Context;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class VertxLoopTest {
    private static final int CALLS = 200;

    private final Vertx vertx = Vertx.vertx();

    @AfterEach
    void close() throws Exception {
        result(vertx.close());
    }

    /** A verticle creates the loop, and worker threads with the context of that verticle use it. */
    @ParameterizedTest
    @EnumSource(names = {"EVENT_LOOP", "WORKER"})
    void runsOnOneThreadWhoeverCalls(ThreadingModel model) throws Exception {
        Set<Thread> threads = ConcurrentHashMap.newKeySet();
        List<Future<?>> calls = new ArrayList<>();
        result(vertx.deployVerticle(
                context -> {
                    VertxLoop loop = newLoop();
                    for (int i = 0; i < CALLS; i++) {
                        calls.add(context.executeBlocking(
                                () -> BlockingCall.begin(loop, () -> {
                                            threads.add(Thread.currentThread());
                                            assertTrue(Context.isOnEventLoopThread());
                                            return Future.succeededFuture();
                                        })
                                        .get(Long.MAX_VALUE),
                                false));
                    }
                    return Future.succeededFuture();
                },
                new DeploymentOptions().setThreadingModel(model)));
        result(Future.all(calls));
        assertEquals(1, threads.size(), () -> "threads: " + threads);
    }

    /** Code that the loop calls is on its context, and so are the workers that this code starts. */
    @Test
    void runsOnItsOwnThreadWhenItsWorkersCall() throws Exception {
        VertxLoop loop = newLoop();
        CompletableFuture<Boolean> isOnLoop = new CompletableFuture<>();
        loop.execute(() -> {
            Future<Object> work = vertx.executeBlocking(() -> {
                loop.execute(() -> isOnLoop.complete(Context.isOnEventLoopThread()));
                return null;
            });
            assertFalse(work.isComplete());
        });
        assertTrue(isOnLoop.get(60, TimeUnit.SECONDS));
    }

    @Test
    void aVerticleAndItsLoopShareAThread() throws Exception {
        CompletableFuture<Boolean> wasDoneAtOnce = new CompletableFuture<>();
        result(vertx.deployVerticle(context -> {
            VertxLoop loop = newLoop();
            AtomicBoolean done = new AtomicBoolean();
            loop.execute(() -> done.set(true));
            wasDoneAtOnce.complete(done.get());
            return Future.succeededFuture();
        }));
        assertTrue(wasDoneAtOnce.get(60, TimeUnit.SECONDS));
    }

    @ParameterizedTest
    @EnumSource(names = {"EVENT_LOOP", "WORKER"})
    void theLoopsOfOneVerticleShareAThread(ThreadingModel model) throws Exception {
        List<CompletableFuture<Thread>> threads = List.of(new CompletableFuture<>(), new CompletableFuture<>());
        result(vertx.deployVerticle(
                context -> {
                    threads.forEach(thread -> newLoop().execute(() -> thread.complete(Thread.currentThread())));
                    return Future.succeededFuture();
                },
                new DeploymentOptions().setThreadingModel(model)));
        assertEquals(threads.get(0).get(60, TimeUnit.SECONDS), threads.get(1).get(60, TimeUnit.SECONDS));
    }

    /** Otherwise nobody would tell a holder that its lease is over. */
    @Test
    void timersOutliveTheVerticleThatSetThem() throws Exception {
        CompletableFuture<Boolean> fired = new CompletableFuture<>();
        AtomicBoolean isUndeployed = new AtomicBoolean();
        String id = result(vertx.deployVerticle(context -> {
            tickUntil(newLoop(), isUndeployed, fired);
            return Future.succeededFuture();
        }));
        result(vertx.undeploy(id));
        isUndeployed.set(true);
        assertTrue(fired.get(60, TimeUnit.SECONDS));
    }

    private static void tickUntil(VertxLoop loop, AtomicBoolean isOver, CompletableFuture<Boolean> fired) {
        loop.after(20, isOver.get() ? () -> fired.complete(true) : () -> tickUntil(loop, isOver, fired));
    }

    @Test
    void aCancelledTimerDoesNotFire() throws Exception {
        VertxLoop loop = newLoop();
        AtomicBoolean fired = new AtomicBoolean();
        CompletableFuture<Boolean> later = new CompletableFuture<>();
        loop.execute(() -> {
            loop.after(1, () -> fired.set(true)).cancel();
            loop.after(2, () -> later.complete(fired.get()));
        });
        assertFalse(later.get(60, TimeUnit.SECONDS));
    }

    /** The first timer would fire in a day, and a cancelled one has set the shared alarm before the others are added. */
    @Test
    void timersFireInTheOrderOfTheirDeadlinesEvenIfOneFails() throws Exception {
        vertx.exceptionHandler(_ -> {});
        VertxLoop loop = newLoop();
        List<String> fired = new ArrayList<>();
        CompletableFuture<List<String>> all = new CompletableFuture<>();
        loop.execute(() -> {
            loop.after(TimeUnit.DAYS.toMillis(1), () -> fired.add("tomorrow"));
            loop.after(1, () -> fired.add("cancelled")).cancel();
            loop.after(5, () -> {
                fired.add("first");
                throw new IllegalStateException("planted");
            });
            loop.after(5, () -> fired.add("second"));
            loop.after(10, () -> loop.after(1, () -> all.complete(fired)));
        });
        assertEquals(List.of("first", "second"), all.get(60, TimeUnit.SECONDS));
    }

    @Test
    void theFailureOfATaskGoesToVertxAndNotToTheCaller() throws Exception {
        CompletableFuture<Throwable> reported = new CompletableFuture<>();
        vertx.exceptionHandler(reported::complete);
        RuntimeException planted = new IllegalStateException("planted");
        result(vertx.deployVerticle(context -> {
            newLoop().execute(() -> {
                throw planted;
            });
            return Future.succeededFuture();
        }));
        assertEquals(planted, reported.get(60, TimeUnit.SECONDS));
    }

    private VertxLoop newLoop() {
        return new VertxLoop(vertx, System::nanoTime, System::currentTimeMillis);
    }
}
