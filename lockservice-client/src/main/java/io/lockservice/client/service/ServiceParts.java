package io.lockservice.client.service;

import io.lockservice.LockService;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.SessionOptions;
import java.util.Optional;

/**
 * What a {@link LockService} is built on, for the starter and the test kit.
 *
 * @hidden
 */
public record ServiceParts(LockServiceClient client, SessionOptions sessions, boolean isClosed) {
    /**
     * Looks into a service, also through proxies and wrappers that pass {@code async()} on. Empty for any other implementation, which
     * includes another copy of these classes.
     */
    public static Optional<ServiceParts> of(LockService service) {
        return service.async() instanceof AsyncService own
                ? Optional.of(new ServiceParts(
                        own.calls().client,
                        own.services().sessions(),
                        own.calls().isClosing()))
                : Optional.empty();
    }
}
