package io.lockservice.client.internal;

/** The client is closed or is being closed. {@link io.lockservice.LockService} reports this with the code {@code closed}. */
public final class ClientClosedException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    public ClientClosedException() {
        super("this client is closed");
    }
}
