package io.lockservice.client.springcloud;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.internal.log.PlainLog;
import io.lockservice.client.registry.NameRegistry;
import io.lockservice.client.registry.Registration;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;

/**
 * Service registration for Spring Cloud, based on a {@link NameRegistry}. The registry registers an instance again whenever the
 * cell has lost it, until it is deregistered. So {@link #register} does not wait, and an application starts even while the cell
 * is unreachable.
 *
 * <p>The cell does not store a status. An instance that is set to {@code DOWN} or {@code OUT_OF_SERVICE} is deregistered, and
 * other programs cannot find it until it is {@code UP} again.
 *
 * <p>Thread-safe. Methods that deregister an instance wait until the cell has done so, up to a limit, and not at all on an
 * event loop. After that the deregistration continues in the background.
 */
public final class LockServiceServiceRegistry implements ServiceRegistry<LockServiceRegistration> {
    /** The status of an instance that other programs can find. */
    public static final String UP = "UP";

    /**
     * The status of an instance that other programs cannot find, because it was set or because the cell does not have it
     * at the moment.
     */
    public static final String DOWN = "DOWN";

    /** The status of an instance that was taken out of service; other programs cannot find it. */
    public static final String OUT_OF_SERVICE = "OUT_OF_SERVICE";

    /** The status of an instance that was not registered through this object. */
    public static final String UNKNOWN = "UNKNOWN";

    private static final System.Logger LOG = PlainLog.of(LockServiceServiceRegistry.class);
    private static final long DEFAULT_WAIT_MS = 3_000;

    private final NameRegistry registry;
    private final long waitMs;
    private final Map<Key, Entry> entries = new HashMap<>();

    private record Key(String service, String id) {
        static Key of(LockServiceRegistration registration) {
            return new Key(registration.getServiceId(), registration.getInstanceId());
        }
    }

    /** The status that was set. {@code registration} is null unless the status is {@code UP}. */
    private record Entry(String status, @Nullable Registration registration) {}

    private LockServiceServiceRegistry(NameRegistry registry, long waitMs) {
        if (waitMs < 1) {
            throw new IllegalArgumentException("waitMs must be at least 1, not " + waitMs);
        }
        this.registry = registry;
        this.waitMs = waitMs;
    }

    /**
     * Creates a registry that waits at most 3 s for a deregistration. The caller remains responsible for closing
     * {@code registry}.
     */
    public static LockServiceServiceRegistry of(NameRegistry registry) {
        return of(registry, DEFAULT_WAIT_MS);
    }

    /** Creates a registry that waits at most {@code waitMs} for a deregistration: at least 1, and no longer than 10 s. */
    public static LockServiceServiceRegistry of(NameRegistry registry, long waitMs) {
        return new LockServiceServiceRegistry(registry, waitMs);
    }

    /**
     * Registers the instance, or updates its address and description if it is already registered. Returns at once.
     * Null is ignored.
     *
     * @throws IllegalArgumentException if the service or instance id is not a valid name
     * @throws IllegalStateException if other code has registered the instance with the same {@link NameRegistry}, or
     *     that is closed
     */
    @Override
    public synchronized void register(@Nullable LockServiceRegistration registration) {
        if (registration == null) {
            return;
        }
        Entry known = entries.get(Key.of(registration));
        Registration held = known == null ? null : known.registration();
        if (held == null) {
            held = registry.register(
                    registration.getServiceId(), registration.getInstanceId(), registration.instance());
            entries.put(Key.of(registration), new Entry(UP, held));
        } else {
            held.update(registration.instance())
                    .onFailure(
                            failure -> LOG.log(System.Logger.Level.DEBUG, registration + " was not updated", failure));
        }
    }

    /** Deregisters the instance. Null, or an instance that was not registered here, is ignored. */
    @Override
    public void deregister(@Nullable LockServiceRegistration registration) {
        if (registration == null) {
            return;
        }
        List<Registration> leaving = new ArrayList<>();
        synchronized (this) {
            leave(entries.remove(Key.of(registration)), leaving);
        }
        await(leaving);
    }

    /** Deregisters all instances that were registered here. This object can still register instances afterwards. */
    @Override
    public void close() {
        List<Registration> leaving = new ArrayList<>();
        synchronized (this) {
            entries.values().forEach(each -> leave(each, leaving));
            entries.clear();
        }
        await(leaving);
    }

    /**
     * Registers the instance for {@code UP}, and deregisters it for {@code DOWN} and {@code OUT_OF_SERVICE}. Case is ignored.
     *
     * @throws IllegalArgumentException for any other status
     */
    @Override
    public void setStatus(LockServiceRegistration registration, String status) {
        String wanted = status.toUpperCase(Locale.ROOT);
        switch (wanted) {
            case UP -> register(registration);
            case DOWN, OUT_OF_SERVICE -> {
                List<Registration> leaving = new ArrayList<>();
                synchronized (this) {
                    leave(entries.put(Key.of(registration), new Entry(wanted, null)), leaving);
                }
                await(leaving);
            }
            default ->
                throw new IllegalArgumentException(
                        "a status must be " + UP + ", " + DOWN + " or " + OUT_OF_SERVICE + ", not " + status);
        }
    }

    /**
     * Returns the status as a {@code String}. An instance that should be {@code UP} is {@code DOWN} while the cell
     * does not have it.
     */
    @Override
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
    public <T> T getStatus(LockServiceRegistration registration) {
        return (T) status(registration);
    }

    private synchronized String status(LockServiceRegistration registration) {
        Entry known = entries.get(Key.of(registration));
        if (known == null) {
            return UNKNOWN;
        }
        Registration held = known.registration();
        return held != null && !held.isRegistered() ? DOWN : known.status();
    }

    /**
     * Starts to deregister. Call it with the monitor held, so that a new registration of the same instance comes later and
     * waits for the end of this one.
     */
    private static void leave(@Nullable Entry entry, List<Registration> leaving) {
        Registration held = entry == null ? null : entry.registration();
        if (held != null) {
            held.deregister();
            leaving.add(held);
        }
    }

    /** Waits for all at once, so that many instances take no longer than one. */
    private void await(List<Registration> leaving) {
        if (leaving.isEmpty()) {
            return;
        }
        LockServiceClient client = registry.client();
        client.closing()
                .close(
                        "the registrations " + leaving,
                        () -> client.loop()
                                .within(
                                        waitMs,
                                        Future.join(leaving.stream()
                                                .map(Registration::deregister)
                                                .toList())));
    }
}
