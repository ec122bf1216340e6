package io.lockservice.server.checks;

import io.lockservice.api.ClientCall;
import io.lockservice.api.InstanceMark;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.replica.Input;
import io.lockservice.server.driver.ReplicaCalls;
import io.lockservice.share.FairQueue;
import io.lockservice.share.Tenant;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.lang.System.Logger.Level;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends the writes of the checks to the replica, a few at a time. So the clients' calls do not wait behind thousands of instances that
 * fail together. Tenants take turns. Threading: the event loop of the checks.
 */
final class StatusWrites {
    private static final System.Logger LOG = System.getLogger(StatusWrites.class.getName());
    private static final String PRINCIPAL = ClientCall.operator("the cell's checks");
    private static final int AT_ONCE = 32;
    private static final long TIMEOUT_MS = 5_000;

    private final ReplicaCalls replica;
    private final Executor loop;
    private final FairQueue<Runnable> waiting = new FairQueue<>();
    private int open;
    private boolean isRefused;

    StatusWrites(ReplicaCalls replica, Executor loop) {
        this.replica = replica;
        this.loop = loop;
    }

    /** Sends what {@code write} returns when it is next in the queue. A write that fails is not repeated: the next check leads to it again. */
    Future<Void> send(Tenant tenant, Supplier<Request.@Nullable Transaction> write) {
        if (write.get() == null) {
            return Future.succeededFuture();
        }
        Promise<Void> over = Promise.promise();
        waiting.add(tenant, 1, () -> start(write.get(), over));
        startWaiting();
        return over.future();
    }

    private void startWaiting() {
        for (Runnable next; open < AT_ONCE && (next = waiting.next()) != null; ) {
            next.run();
        }
    }

    private void start(Request.@Nullable Transaction write, Promise<Void> over) {
        if (write == null) {
            over.complete();
            return;
        }
        open++;
        ClientCall call = new ClientCall(write, PRINCIPAL, null, null, null);
        replica.call(
                call,
                TIMEOUT_MS,
                Input.Called.LINEARIZABLE,
                answer -> loop.execute(() -> {
                    open--;
                    log(write, answer.reply());
                    over.complete();
                    startWaiting();
                }));
    }

    private void log(Request.Transaction write, Reply reply) {
        if (reply instanceof Reply.Failed failed && !isRefused) {
            LOG.log(
                    Level.WARNING,
                    "could not store the status of an instance: {0}",
                    failed.problem().detail());
        }
        isRefused = reply instanceof Reply.Failed;
        if (reply instanceof Reply.Transacted done
                && done.succeeded()
                && write.then().getFirst() instanceof Request.DeleteNode delete
                && InstanceMark.of(delete.name()) == null) {
            LOG.log(Level.INFO, "removed {0}, because it was down for longer than its removeAfterMs", delete.name());
        }
    }
}
