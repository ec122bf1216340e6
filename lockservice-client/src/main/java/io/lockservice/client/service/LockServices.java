package io.lockservice.client.service;

import io.lockservice.LockService;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.SessionOptions;

/** Creates a {@link LockService} on top of a full client, for programs that use both APIs. */
public final class LockServices {
    private LockServices() {}

    /**
     * Returns a {@link LockService} that uses the connections of {@code client}. Closing the client also closes the returned service.
     * Closing the service leaves the client open.
     *
     * @param sessions the options of the session that holds the locks. Service registrations have separate sessions, which use only the
     *     lease and the metadata of these options
     */
    public static LockService over(LockServiceClient client, SessionOptions sessions) {
        return over(client, sessions, "");
    }

    /** Same as {@link #over(LockServiceClient, SessionOptions)}, with a {@linkplain LockService.Builder#baseDirectory base directory}. */
    public static LockService over(LockServiceClient client, SessionOptions sessions, String baseDirectory) {
        return over(client, sessions, baseDirectory, false);
    }

    /** The same, with the option {@link LockService.Builder#startInBackground}. */
    public static LockService over(
            LockServiceClient client, SessionOptions sessions, String baseDirectory, boolean startsInBackground) {
        return new BlockingService(new Calls(client, baseDirectory, startsInBackground), sessions, false);
    }
}
