package io.lockservice.client.service;

import io.lockservice.Hold;
import io.lockservice.LockOption;
import io.lockservice.LockService;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.SessionOptions;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Exposes the client and the session options behind a {@link LockService} to the Spring Boot starter and the test kit.
 *
 * @hidden
 */
public record ServiceParts(LockServiceClient client, SessionOptions sessions, boolean isClosed) {
    /**
     * Marks the candidacy of a Spring bean. The bean stays a candidate after any error.
     *
     * @param stopTimeout how long the context waits for the callback
     * @param isClosing whether the context is shutting down. Its client may belong to a parent context that stays open
     * @hidden
     */
    public record BeanOption(Duration stopTimeout, BooleanSupplier isClosing) implements LockOption {}

    /** Same as {@link Hold#isHeld}, but does not record that the application has checked its hold. */
    public static boolean isHeld(Hold hold) {
        return hold instanceof ClientHold own ? own.isActive() : hold.isHeld();
    }

    /** Asks the cell whether a hold is still valid, and throws if it was lost. Does nothing for another implementation. */
    public static void verifyBeforeCommit(Hold hold) {
        if (hold instanceof NestedHold nested) {
            nested.parts().forEach(ClientHold::verifyBeforeCommit);
        } else if (hold instanceof ClientHold own) {
            own.verifyBeforeCommit();
        }
    }

    /**
     * Asks the candidates and shard owners of a service to stop, and rejects new ones. Does nothing for another implementation.
     *
     * @return a task that blocks until their callbacks have returned or their stop timeouts have expired
     */
    public static Runnable endElected(LockService service) {
        return inside(service).map(own -> endElected(own.calls())).orElse(() -> {});
    }

    private static Runnable endElected(Calls calls) {
        calls.loop.execute(calls.lifecycle::resign);
        return () -> calls.client.closing().closeWithCallbacks("the elected work", calls.lifecycle::resign);
    }

    /**
     * Returns the parts of a service, even behind proxies and wrappers that delegate {@code async()}. The result is empty for any other
     * implementation, including a shaded copy of these classes.
     */
    public static Optional<ServiceParts> of(LockService service) {
        return inside(service)
                .map(own -> new ServiceParts(
                        own.calls().client,
                        own.services().sessions(),
                        own.calls().isClosing()));
    }

    /** Returns whether this is a Mockito mock. The client must not call a mock, because a test may verify that it has no interactions. */
    public static boolean isMock(Object service) {
        return service.getClass().getName().contains("$MockitoMock$");
    }

    private static Optional<AsyncService> inside(LockService service) {
        try {
            return !isMock(service) && service.async() instanceof AsyncService own
                    ? Optional.of(own)
                    : Optional.empty();
        } catch (RuntimeException notImplemented) {
            return Optional.empty();
        }
    }
}
