package io.lockservice.client.registry;

import io.lockservice.client.LockServiceException;

/**
 * Receives the changes of a registration in order. Called on the client's event loop, so it must not block. No reaction is
 * needed: the registry retries by itself.
 */
public interface RegistrationListener {
    /** Called when the cell has registered the instance, for the first time or after a loss. Other programs find it while it is up. */
    default void registered(Registration registration) {}

    /**
     * Other programs no longer find the instance: the session expired ({@code session-expired}), somebody deleted the entry
     * ({@code registration-lost}), or another session has registered it ({@link InstanceTakenException}). It is registered
     * again as soon as possible; after an {@link InstanceTakenException} that is when the other registration is gone.
     */
    default void lost(Registration registration, LockServiceException reason) {}

    /**
     * The cell refused the registration: {@link InstanceTakenException} if it belongs to another client, otherwise
     * {@code reason} says what is wrong. The registry retries with increasing pauses and does not report the same reason
     * twice in a row.
     */
    default void refused(Registration registration, LockServiceException reason) {}
}
