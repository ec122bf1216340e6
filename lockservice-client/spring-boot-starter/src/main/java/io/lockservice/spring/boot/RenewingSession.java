package io.lockservice.spring.boot;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Session;
import io.lockservice.client.SessionOptions;
import io.lockservice.client.engine.BlockingCall;
import io.lockservice.client.internal.session.SessionKeeper;
import io.vertx.core.Future;
import java.util.concurrent.TimeoutException;

/**
 * The application's session. It is opened at its first use, replaced at the first use after it has ended, and closed with the
 * client. So ask for it each time, and do not keep it in a field. The new session does not get the locks or ephemeral nodes of the old one.
 *
 * <p>All users share the session: do not close it. Thread-safe.
 *
 * <p>A bean that injects a plain {@code Session} gets a separate session, which is not replaced when it ends. If the bean is in the refresh
 * scope, a refresh closes that session. Each call of {@code getObject()} on an {@code ObjectProvider<Session>} opens a new session, which
 * you must close.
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
