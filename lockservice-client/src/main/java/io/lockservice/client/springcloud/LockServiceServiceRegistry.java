package io.lockservice.client.springcloud;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.registry.Health;
import io.lockservice.client.registry.NameRegistry;
import io.lockservice.client.registry.Registration;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;

/**
 * Service registration for Spring Cloud, based on a {@link NameRegistry}. The registry registers an instance again whenever the cell has
 * lost it, until it is deregistered. So {@link #register} does not wait, and an application starts even while the cell is unreachable.
 *
 * <p>An instance is up if both its operator ({@link #setStatus}) and its application ({@link #report}) say so. {@code DOWN} is the cell's
 * status {@code down}, and {@code OUT_OF_SERVICE} is {@code draining}.
 *
 * <p>Thread-safe. Methods that deregister an instance, or take it out of service, wait until the cell has done so, up to a time limit. On
 * an event loop they return at once. An unfinished change continues in the background.
 */
public final class LockServiceServiceRegistry implements ServiceRegistry<LockServiceRegistration> {
    /** The status of an instance that other programs can find. */
    public static final String UP = "UP";

    /**
     * The status of an instance that other programs cannot find, because it was marked as down or is not registered in the cell at the
     * moment.
     */
    public static final String DOWN = "DOWN";

    /** The status of an instance that was taken out of service; other programs cannot find it. */
    public static final String OUT_OF_SERVICE = "OUT_OF_SERVICE";

    /** The status of an instance that was not registered through this object. */
    public static final String UNKNOWN = "UNKNOWN";

    private static final long DEFAULT_WAIT_MS = 3_000;
    private static final String SET_STATUS_REASON = "set through Spring Cloud";

    private final NameRegistry registry;
    private final long waitMs;
    private final Map<Key, Entry> entries = new HashMap<>();

    /** The health that the application has reported for each instance that is not up. A report may come before the registration. */
    private final Map<Key, Health> reportedHealth = new HashMap<>();

    private record Key(String service, String id) {
        static Key of(LockServiceRegistration registration) {
            return new Key(registration.getServiceId(), registration.getInstanceId());
        }
    }

    /** A registered instance. */
    private static final class Entry {
        private final Registration registration;
        private Health operatorHealth = Health.UP;

        /** Whether the cell has ever stored this instance with the status up. */
        private volatile boolean wasEverUp;

        Entry(Registration registration) {
            this.registration = registration;
        }
    }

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
     * Registers the instance, or updates its address, tags, metadata and weight if it is already registered. Returns at once. Null is
     * ignored.
     *
     * @throws IllegalArgumentException if the service or instance id is not a valid name
     * @throws IllegalStateException if other code has registered the instance with the same {@link NameRegistry}, or that is closed
     */
    @Override
    public synchronized void register(@Nullable LockServiceRegistration registration) {
        if (registration != null) {
            register(registration, Health.UP);
        }
    }

    private synchronized Entry register(LockServiceRegistration registration, Health operatorHealth) {
        Key key = Key.of(registration);
        Entry entry = entries.get(key);
        if (entry == null) {
            entry = new Entry(registry.register(
                    key.service(), key.id(), registration.instance(), effectiveHealth(key, operatorHealth)));
            entries.put(key, entry);
            recordWhenStoredAsUp(entry, effectiveHealth(key, operatorHealth));
        } else if (operatorHealth.isUp()) {
            entry.registration.update(registration.instance());
        }
        if (!operatorHealth.equals(entry.operatorHealth)) {
            entry.operatorHealth = operatorHealth;
            sendHealth(key, entry);
        }
        return entry;
    }

    /** Reports whether the instance is ready for traffic. May be called before the instance is registered. Returns at once. */
    public synchronized void report(LockServiceRegistration registration, Health health) {
        Key key = Key.of(registration);
        reportedHealth.compute(key, (same, before) -> health.isUp() ? null : health);
        Entry entry = entries.get(key);
        if (entry != null) {
            sendHealth(key, entry);
        }
    }

    /**
     * Reports the instance as draining, and waits for the cell.
     *
     * @return false if the instance is not registered, or its current registration was never stored as up
     */
    public boolean drain(LockServiceRegistration registration, String reason) {
        Entry entry;
        synchronized (this) {
            report(registration, Health.draining(reason));
            entry = entries.get(Key.of(registration));
        }
        if (entry != null && (entry.wasEverUp || entry.registration.isRegistered())) {
            awaitStatus(entry);
        }
        return entry != null && entry.wasEverUp;
    }

    private Health effectiveHealth(Key key, Health operatorHealth) {
        return operatorHealth.isUp() ? reportedHealth.getOrDefault(key, Health.UP) : operatorHealth;
    }

    private void sendHealth(Key key, Entry entry) {
        Health health = effectiveHealth(key, entry.operatorHealth);
        entry.registration.report(health);
        recordWhenStoredAsUp(entry, health);
    }

    private static void recordWhenStoredAsUp(Entry entry, Health health) {
        if (health.isUp()) {
            entry.registration.registered().onSuccess(stored -> entry.wasEverUp = true);
        }
    }

    private void awaitStatus(Entry entry) {
        await("the traffic to " + entry.registration, entry.registration::registered);
    }

    /** Deregisters the instance. Null, or an instance that was not registered here, is ignored. */
    @Override
    public void deregister(@Nullable LockServiceRegistration registration) {
        if (registration == null) {
            return;
        }
        List<Registration> leaving = new ArrayList<>();
        synchronized (this) {
            startDeregistration(entries.remove(Key.of(registration)), leaving);
        }
        awaitDeregistrations(leaving);
    }

    /** Deregisters all instances that were registered here. This object can still register instances afterwards. */
    @Override
    public void close() {
        List<Registration> leaving = new ArrayList<>();
        synchronized (this) {
            entries.values().forEach(each -> startDeregistration(each, leaving));
            entries.clear();
        }
        awaitDeregistrations(leaving);
    }

    /**
     * Sets the status to {@code UP}, {@code DOWN} or {@code OUT_OF_SERVICE}, and registers the instance if necessary. Case is
     * ignored.
     *
     * @throws IllegalArgumentException for any other status
     */
    @Override
    public void setStatus(LockServiceRegistration registration, String status) {
        String wanted = status.toUpperCase(Locale.ROOT);
        switch (wanted) {
            case UP -> register(registration);
            case DOWN -> awaitStatus(register(registration, Health.down(SET_STATUS_REASON)));
            case OUT_OF_SERVICE -> awaitStatus(register(registration, Health.draining(SET_STATUS_REASON)));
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
        return (T) statusOf(registration);
    }

    private synchronized String statusOf(LockServiceRegistration registration) {
        Entry known = entries.get(Key.of(registration));
        if (known == null) {
            return UNKNOWN;
        }
        return switch (effectiveHealth(Key.of(registration), known.operatorHealth)
                .status()) {
            case UP -> known.registration.isRegistered() ? UP : DOWN;
            case DOWN -> DOWN;
            case DRAINING -> OUT_OF_SERVICE;
        };
    }

    /**
     * Starts to deregister the entry's instance, and adds its registration to {@code leaving}. Call it with the registry's monitor held, so
     * that a concurrent {@link #register} of the same instance is ordered after the deregistration.
     */
    private static void startDeregistration(@Nullable Entry entry, List<Registration> leaving) {
        Registration held = entry == null ? null : entry.registration;
        if (held != null) {
            held.deregister();
            leaving.add(held);
        }
    }

    /** Waits for all these deregistrations in parallel, so that many instances take no longer than one. */
    private void awaitDeregistrations(List<Registration> leaving) {
        if (leaving.isEmpty()) {
            return;
        }
        await(
                "the registrations " + leaving,
                () -> Future.join(leaving.stream().map(Registration::deregister).toList()));
    }

    private void await(String what, Supplier<Future<?>> end) {
        LockServiceClient client = registry.client();
        client.closing().close(what, () -> client.loop().within(waitMs, end.get()));
    }
}
