package io.lockservice.spring.boot;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Session;
import io.lockservice.client.SessionOptions;
import io.lockservice.client.engine.BlockingCall;
import io.lockservice.client.internal.session.SessionKeeper;
import io.vertx.core.Future;
import java.util.concurrent.TimeoutException;

/**
 * Provides the application's shared session, and replaces it after it has ended. Thread-safe.
 *
 * <p>The session is opened on first use, and closed with the client: do not close it yourself. If the session ends, the next use opens a
 * new one, which inherits no locks or ephemeral nodes. So ask this object for the session each time, instead of keeping the session in a
 * field.
 *
 * <p>There are two ways to get a separate session, which is neither shared nor replaced:
 *
 * <ul>
 *   <li>Inject a plain {@code Session}. If your bean is in the refresh scope, a refresh closes the session.
 *   <li>Call {@code getObject()} on an {@code ObjectProvider<Session>}. Each call opens a new session, which you must close.
 * </ul>
 */
public final class RenewingSession {
    private final LockServiceClient client;
    private final SessionKeeper keeper;

    RenewingSession(LockServiceClient client, SessionOptions options) {
        this.client = client;
        this.keeper = new SessionKeeper(client, options);
    }

    /**
     * Returns a future of the current session, and opens a new session if none is open. Fails like {@link LockServiceClient#openSession};
     * the next call then tries again.
     */
    public Future<Session> current() {
        return client.loop().call(keeper::current);
    }

    /**
     * Blocks until {@link #current} completes, and returns the session or throws the failure.
     *
     * @throws IllegalStateException on an event loop, which must not wait
     */
    public Session get() {
        try {
            // No timeout is needed here, because the client's operation timeout limits the wait.
            return BlockingCall.begin(client.loop(), keeper::current).getUninterruptibly(Long.MAX_VALUE);
        } catch (TimeoutException e) {
            throw new IllegalStateException("a wait without a limit has timed out", e);
        }
    }
}
