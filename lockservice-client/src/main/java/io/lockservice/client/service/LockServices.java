package io.lockservice.client.service;

import io.lockservice.LockService;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.SessionOptions;

/** For programs that use both {@link LockService} and the full client. */
public final class LockServices {
    private LockServices() {}

    /**
     * Returns a {@link LockService} that uses the connections of {@code client}. Closing the client closes the result, but not the other
     * way round.
     *
     * @param sessions for the session of its locks. Registrations take only the lease, the grace period and the metadata
     */
    public static LockService over(LockServiceClient client, SessionOptions sessions) {
        return new BlockingService(client, sessions, false);
    }
}
