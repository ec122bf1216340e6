package io.lockservice.server.driver;

import io.lockservice.api.Answer;
import io.lockservice.api.ClientCall;
import io.lockservice.api.Content;
import io.lockservice.api.Name;
import io.lockservice.api.Request;
import io.lockservice.api.Stat;
import io.lockservice.replica.ReplicaStatus;
import io.vertx.core.Context;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The replica, for callers that share an event loop other than the replica's. All callbacks run on that loop, in the order in
 * which the replica made them. As on a single loop, a callback no longer runs after the caller has cancelled it.
 */
public final class CallsFromOtherLoop implements ReplicaCalls {
    private final ReplicaCalls replica;
    private final Context callers;

    /** Passes calls to {@code replica}, and its callbacks to {@code callers}. */
    public CallsFromOtherLoop(ReplicaCalls replica, Context callers) {
        this.replica = replica;
        this.callers = callers;
    }

    @Override
    public Runnable call(ClientCall call, long timeoutMs, long maxStaleMs, Consumer<Answer> answer) {
        WayBack back = new WayBack();
        return back.cancelling(
                replica.call(call, timeoutMs, maxStaleMs, given -> back.run(() -> answer.accept(given))));
    }

    @Override
    public Runnable watch(Request.ReadEvents what, Runnable happened) {
        WayBack back = new WayBack();
        return back.cancelling(replica.watch(what, () -> back.run(happened)));
    }

    @Override
    public void checkpoint(long revision, Consumer<CheckpointStorage.@Nullable Stored> taken) {
        replica.checkpoint(revision, stored -> callers.runOnContext(back -> taken.accept(stored)));
    }

    @Override
    public Runnable whenApplied(long revision, Runnable then) {
        WayBack back = new WayBack();
        return back.cancelling(replica.whenApplied(revision, () -> back.run(then)));
    }

    @Override
    public boolean mayRead(Name name, String principal) {
        return replica.mayRead(name, principal);
    }

    @Override
    public boolean mayStillRead(Name name, String principal) {
        return replica.mayStillRead(name, principal);
    }

    @Override
    public @Nullable Content contentOf(Stat version, String principal) {
        return replica.contentOf(version, principal);
    }

    @Override
    public ReplicaStatus status() {
        return replica.status();
    }

    @Override
    public boolean differs() {
        return replica.differs();
    }

    @Override
    public String warning() {
        return replica.warning();
    }

    /** The way of one caller's callbacks. One may already be on it when the caller cancels. */
    private final class WayBack {
        private volatile boolean isCancelled;

        void run(Runnable callback) {
            callers.runOnContext(back -> {
                if (!isCancelled) {
                    callback.run();
                }
            });
        }

        Runnable cancelling(Runnable atReplica) {
            return () -> {
                isCancelled = true;
                atReplica.run();
            };
        }
    }
}
