package io.lockservice.client.stork;

import io.lockservice.client.registry.NameRegistry;
import io.smallrye.stork.api.observability.ObservationCollector;
import io.smallrye.stork.spi.StorkInfrastructure;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Passes a {@link NameRegistry} to Stork, for services of the type {@code lockservice}:
 * {@code Stork.initialize(LockServiceInfrastructure.of(registry))}. Thread-safe.
 */
public final class LockServiceInfrastructure implements StorkInfrastructure {
    private final NameRegistry registry;
    private final StorkInfrastructure delegate;

    private LockServiceInfrastructure(NameRegistry registry, StorkInfrastructure delegate) {
        this.registry = registry;
        this.delegate = delegate;
    }

    /**
     * Combines this registry with Stork's default infrastructure. The caller remains responsible for
     * closing the registry.
     */
    public static LockServiceInfrastructure of(NameRegistry registry) {
        return of(registry, new CachingInfrastructure());
    }

    /**
     * Returns an infrastructure that provides {@code registry} to Stork, and forwards all other requests to {@code delegate}. The caller
     * remains responsible for closing the registry.
     */
    public static LockServiceInfrastructure of(NameRegistry registry, StorkInfrastructure delegate) {
        return new LockServiceInfrastructure(registry, delegate);
    }

    @Override
    public <T> T get(Class<T> utilityClass, Supplier<T> defaultSupplier) {
        return utilityClass == NameRegistry.class
                ? utilityClass.cast(registry)
                : delegate.get(utilityClass, defaultSupplier);
    }

    @Override
    public ObservationCollector getObservationCollector() {
        return delegate.getObservationCollector();
    }

    /** Caches one utility object per class. It replaces Stork's default infrastructure, which would need another dependency. */
    private static final class CachingInfrastructure implements StorkInfrastructure {
        private final Map<Class<?>, Object> utilities = new ConcurrentHashMap<>();

        @Override
        public <T> T get(Class<T> utilityClass, Supplier<T> defaultSupplier) {
            return utilityClass.cast(utilities.computeIfAbsent(utilityClass, _ -> defaultSupplier.get()));
        }
    }
}
