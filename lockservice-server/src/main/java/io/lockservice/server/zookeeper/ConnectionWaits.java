package io.lockservice.server.zookeeper;

import io.lockservice.api.Answer;
import io.lockservice.api.ClientCall;
import io.lockservice.api.Request;
import io.lockservice.replica.Input;
import io.lockservice.server.admission.Caller;
import io.lockservice.server.admission.ReplyQueue;
import io.lockservice.server.driver.LoopThrottler;
import io.lockservice.server.zookeeper.ZooKeeperPort.PortContext;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Lets the parts of one connection wait for the replica. Their actions run only while the connection is open, and can end it by a {@code Disconnect}. */
final class ConnectionWaits {
    private final PortContext port;
    private final Caller caller;
    private final long orderingKey;
    private final Consumer<Runnable> guard;

    /** What gives up each wait that is not over. */
    private final Set<Wait> waits = new HashSet<>();

    private static final class Wait {
        private Runnable giveUp = () -> {};
    }

    /** {@code guard} runs an action of the connection. */
    ConnectionWaits(PortContext port, Caller caller, long orderingKey, Consumer<Runnable> guard) {
        this.port = port;
        this.caller = caller;
        this.orderingKey = orderingKey;
        this.guard = guard;
    }

    ClientCall callOf(Request request, @Nullable String session) {
        return new ClientCall(request, caller.principal(), session, null, null);
    }

    /** Sends a request to the leader. {@code session} is null for requests that name it themselves. */
    void call(Request request, @Nullable String session, long timeoutMs, Consumer<Answer> next) {
        Wait wait = begin();
        wait.giveUp = caller.call(
                callOf(request, session),
                "",
                orderingKey,
                timeoutMs,
                Input.Called.LINEARIZABLE,
                answer -> end(wait, () -> next.accept(answer)));
    }

    /** See {@link Caller#callAsCell}. */
    void callAsCell(Request.Write request, long timeoutMs, Consumer<Answer> next) {
        Wait wait = begin();
        wait.giveUp = caller.callAsCell(request, timeoutMs, answer -> end(wait, () -> next.accept(answer)));
    }

    /** Runs {@code next} once this replica has applied the revision, which may be at once. */
    void whenApplied(long revision, Runnable next) {
        Wait wait = begin();
        wait.giveUp = port.replica().whenApplied(revision, () -> end(wait, next));
    }

    /** Runs {@code next} once the clients are notified of all that this replica has applied, which may be at once. */
    void whenNotified(Runnable next) {
        Wait wait = begin();
        port.notifier().whenCurrent(() -> end(wait, next));
    }

    /** Runs {@code next}, which lists this many names, at once or in a later turn of the event loop. */
    void inTurn(int names, Runnable next) {
        Wait wait = begin();
        Runnable leave = port.turns().add(caller.tenant(), names, _ -> end(wait, next));
        if (leave != null) {
            wait.giveUp = leave;
        }
    }

    /** A claim on room for the connection's replies. {@code onTurn} runs after each wait for it. */
    ReplyQueue.Claim replyClaim(Runnable onTurn) {
        Context loop = port.vertx().getOrCreateContext();
        return caller.replies()
                .claim((ms, task) -> LoopThrottler.afterWrites(loop, ms, task), () -> guard.accept(onTurn));
    }

    void after(long delayMs, Runnable next) {
        Wait wait = begin();
        long timer = port.vertx().setTimer(delayMs, _ -> end(wait, next));
        wait.giveUp = () -> port.vertx().cancelTimer(timer);
    }

    /** Runs {@code work}, which may block, in a worker thread. */
    <T extends @Nullable Object> void inWorker(Callable<T> work, Consumer<AsyncResult<T>> next) {
        Wait wait = begin();
        port.vertx().executeBlocking(work, false).onComplete(result -> end(wait, () -> next.accept(result)));
    }

    private Wait begin() {
        Wait wait = new Wait();
        waits.add(wait);
        return wait;
    }

    private void end(Wait wait, Runnable next) {
        if (waits.remove(wait)) {
            guard.accept(next);
        }
    }

    /** Gives up all waits. A write that is not in the log yet is then not executed. */
    void close() {
        List<Wait> all = List.copyOf(waits);
        waits.clear();
        // Not at once, because the replica may be going through its own list of these waits.
        port.vertx().runOnContext(_ -> all.forEach(wait -> wait.giveUp.run()));
    }
}
