package io.lockservice.client.coordination;

import io.lockservice.client.Backoff;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.LockServiceException;
import io.lockservice.client.Loop;
import io.lockservice.client.Session;
import io.lockservice.client.SessionOptions;
import io.lockservice.client.internal.log.PlainLog;
import io.lockservice.client.internal.session.SessionKeeper;
import io.lockservice.client.observe.UserCode;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a program in a group until it is closed. After a loss it joins again; that is a new membership with a larger token, and
 * the listener is called for both.
 */
public final class StandingMembership implements AutoCloseable {
    private static final System.Logger LOG = PlainLog.of(StandingMembership.class);
    private static final long FIRST_PAUSE_MS = 200;
    private static final long MAX_PAUSE_MS = 5_000;

    private final GroupMembership group;
    private final LockServiceClient client;
    private final Loop loop;
    private final String id;
    private final SessionKeeper sessions;
    private final Listener listener;
    private final Backoff pauses;
    private final Supplier<Future<Void>> closer = this::shutdown;
    private Buffer data;
    private volatile @Nullable Membership membership;
    private boolean closed;
    private int failures;

    /** Called on the client's event loop, so it must not block. */
    public interface Listener {
        /** The program is in the group, for the first time or again. */
        void joined(Membership membership);

        /**
         * The last membership has ended; the program tries to join again. Not called after {@link StandingMembership#close}.
         */
        default void lost(LockServiceException reason) {}
    }

    StandingMembership(
            GroupMembership group,
            LockServiceClient client,
            String id,
            Buffer data,
            SessionOptions options,
            Listener listener) {
        this.group = group;
        this.client = client;
        this.pauses = client.retries().backoff(FIRST_PAUSE_MS, MAX_PAUSE_MS);
        this.loop = client.loop();
        this.id = id;
        this.data = data;
        this.sessions = new SessionKeeper(client, options);
        this.listener = listener;
    }

    StandingMembership begun() {
        client.checkOpen();
        client.addCloser(closer);
        loop.execute(this::join);
        return this;
    }

    /** Returns the current membership, or empty if there is none. Thread-safe. */
    public Optional<Membership> membership() {
        Membership now = membership;
        return now != null && now.isMember() ? Optional.of(now) : Optional.empty();
    }

    /** Replaces the data that the group can read, also for later memberships. */
    public Future<Void> setData(Buffer value) {
        return loop.call(() -> {
            data = value;
            Membership now = membership;
            return now == null ? Future.succeededFuture() : now.setData(value);
        });
    }

    /** Leaves the group and closes this object's session. Completes when both are done. */
    public Future<Void> shutdown() {
        return loop.call(() -> {
            closed = true;
            client.removeCloser(closer);
            Membership now = membership;
            membership = null;
            // The member's file would outlast the session while another session has it open.
            return sessions.closeAfter(now == null ? Future.succeededFuture() : now.leave());
        });
    }

    /** Calls {@link #shutdown} and waits up to 10 s for it, but not on an event loop. */
    @Override
    public void close() {
        client.closing().close("the member " + id, this::shutdown);
    }

    private void join() {
        if (!closed) {
            sessions.current().onComplete(this::join, this::again);
        }
    }

    private void join(Session with) {
        Buffer told = data;
        group.join(with, id, told)
                .onComplete((joined, failure) -> loop.execute(() -> {
                    if (failure != null) {
                        again(failure);
                    } else if (closed) {
                        joined.leave();
                    } else {
                        in(joined, told);
                    }
                }));
    }

    private void in(Membership joined, Buffer told) {
        failures = 0;
        membership = joined;
        // Report the join first: if the membership is already lost, onLost reports that at once.
        tell(() -> listener.joined(joined));
        joined.onLost(reason -> {
            membership = null;
            tell(() -> listener.lost(reason));
            join();
        });
        if (told != data) {
            joined.setData(data)
                    .onFailure(failure ->
                            LOG.log(System.Logger.Level.DEBUG, "could not publish the newest data", failure));
        }
    }

    /** Retries after a pause. If the last session has expired here but not yet in the cell, its member still blocks the id. */
    private void again(Throwable failure) {
        failures++;
        client.retries().report(LOG, id + " has not joined " + group.directory() + " yet", failure, failures);
        loop.after(pauses.delayMs(failures), this::join);
    }

    private static void tell(Runnable what) {
        UserCode.run("the listener of a membership", what::run);
    }
}
