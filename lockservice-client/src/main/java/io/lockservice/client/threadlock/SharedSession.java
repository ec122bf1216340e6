package io.lockservice.client.threadlock;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Loop;
import io.lockservice.client.Session;
import io.lockservice.client.SessionOptions;
import io.lockservice.client.internal.session.SessionKeeper;
import io.vertx.core.Future;
import org.jspecify.annotations.Nullable;

/**
 * A session for recipes that need one only now and then. It is opened for the first user, shared by all users, replaced after
 * it has ended, and closed after 5 s without users. So a recipe that is never closed leaves nothing behind in the cell.
 * Confined to the loop.
 *
 * @hidden
 */
public final class SharedSession {
    private static final long IDLE_MS = 5_000;

    private final Loop loop;
    private final SessionKeeper keeper;
    private int users;
    private Loop.@Nullable Timer idle;
    private boolean closed;

    /** The session is opened at the first {@link #use}. */
    public SharedSession(LockServiceClient client, SessionOptions options) {
        this.loop = client.loop();
        this.keeper = new SessionKeeper(client, options);
    }

    /** Returns the session to one more user. Each call needs a later call of {@link #done}, even if its future fails. */
    public Future<Session> use() {
        users++;
        if (idle != null) {
            idle.cancel();
            idle = null;
        }
        return closed
                ? Future.failedFuture(new IllegalStateException("these locks were closed"))
                : keeper.current().andThen(opened -> dropIfUnused());
    }

    /** Whether the session is being opened right now. */
    public boolean isOpening() {
        return keeper.isOpening();
    }

    /** One user no longer needs the session. */
    public void done() {
        users--;
        if (users == 0) {
            idle = loop.after(IDLE_MS, this::dropIfUnused);
        }
    }

    /** Closes the session, which releases everything that it holds. Later calls of {@link #use} fail. */
    public void close() {
        shutdown(Future.succeededFuture());
    }

    /** Closes the session when {@code due} is complete. Later calls of {@link #use} fail at once. */
    Future<Void> shutdown(Future<Void> due) {
        closed = true;
        return keeper.closeWhen(due);
    }

    private void dropIfUnused() {
        if (users == 0) {
            keeper.drop();
        }
    }
}
