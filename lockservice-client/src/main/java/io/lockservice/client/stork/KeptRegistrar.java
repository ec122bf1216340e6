package io.lockservice.client.stork;

import io.lockservice.api.ProblemCode;
import io.lockservice.client.LockServiceException;
import io.lockservice.client.registry.Instance;
import io.lockservice.client.registry.NameRegistry;
import io.lockservice.client.registry.Registration;
import io.lockservice.client.registry.RegistrationListener;
import io.smallrye.mutiny.Uni;
import io.smallrye.stork.api.Metadata;
import io.smallrye.stork.api.MetadataKey;
import io.smallrye.stork.api.ServiceRegistrar;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Registers instances through a {@link NameRegistry}, which keeps them registered. A {@link Uni} starts its work on
 * subscription and completes when the cell has done it. Cancelling it does not undo a registration.
 */
final class KeptRegistrar implements ServiceRegistrar<Metadata.NoMetadataKey> {
    private final NameRegistry registry;
    private final String id;
    private final Map<String, Map<String, Registration>> held = new HashMap<>();

    /** {@code id} is the id of the instance; if it is empty, the address and port are used. */
    KeptRegistrar(NameRegistry registry, String id) {
        this.registry = registry;
        this.id = id;
    }

    @Override
    public Uni<Void> registerServiceInstance(
            String serviceName, Metadata<Metadata.NoMetadataKey> metadata, String ipAddress, int defaultPort) {
        checkAddressNotNull(ipAddress);
        return Uni.createFrom().deferred(() -> {
            Instance instance = Instance.at(ipAddress, defaultPort);
            // With wildcards, because Stork itself passes keys of other types than declared.
            Map<? extends MetadataKey, ?> all = metadata.getMetadata();
            for (Map.Entry<? extends MetadataKey, ?> each : all.entrySet()) {
                instance = instance.withMetadata(each.getKey().getName(), String.valueOf(each.getValue()));
            }
            return LocalDiscovery.answer(registry, register(serviceName, instance));
        });
    }

    @Override
    public Uni<Void> registerServiceInstance(RegistrarOptions options) {
        checkRegistrarOptionsNotNull(options);
        checkAddressNotNull(options.ipAddress());
        return Uni.createFrom()
                .deferred(() -> LocalDiscovery.answer(
                        registry,
                        register(
                                options.serviceName(),
                                new Instance(
                                        options.ipAddress(),
                                        options.defaultPort(),
                                        options.tags() == null ? List.of() : options.tags(),
                                        options.metadata() == null ? Map.of() : options.metadata(),
                                        1))));
    }

    /** Deregisters all instances of the service that were registered here. */
    @Override
    public Uni<Void> deregisterServiceInstance(String serviceName) {
        return Uni.createFrom().deferred(() -> LocalDiscovery.answer(registry, deregister(serviceName)));
    }

    private synchronized Future<Void> register(String service, Instance instance) {
        String name = id.isEmpty() ? instance.hostAndPort() : id;
        Map<String, Registration> ofService = held.computeIfAbsent(service, ignored -> new HashMap<>());
        Registration known = ofService.get(name);
        if (known != null) {
            return unlessRefused(known, known.update(instance));
        }
        Registration registration = registry.register(service, name, instance);
        ofService.put(name, registration);
        return unlessRefused(registration, registration.registered());
    }

    /**
     * Completes like {@code registered}, but fails if the cell rejects the instance as invalid, for example because of its
     * address. The registry would retry that forever without telling the caller, so this method also deregisters the instance.
     */
    private Future<Void> unlessRefused(Registration registration, Future<Void> registered) {
        AtomicReference<@Nullable LockServiceException> invalid = new AtomicReference<>();
        RegistrationListener refusals = new RegistrationListener() {
            @Override
            public void refused(Registration refused, LockServiceException reason) {
                if (reason.code().equals(ProblemCode.BAD_REQUEST.label())) {
                    invalid.set(reason);
                    // Fails the future.
                    // The caller, who may register again at once, then no longer finds this registration.
                    withdraw(refused);
                }
            }
        };
        registration.addListener(refusals);
        return registered
                .onComplete(ignored -> registration.removeListener(refusals))
                .recover(failure -> {
                    LockServiceException reason = invalid.get();
                    return Future.failedFuture(reason == null ? failure : reason);
                });
    }

    private synchronized void withdraw(Registration registration) {
        Map<String, Registration> ofService = held.get(registration.service());
        if (ofService != null) {
            ofService.remove(registration.id(), registration);
        }
        registration.deregister();
    }

    /**
     * Starts to deregister with the monitor held. A new registration of the same instance comes later, and waits for the
     * end of this one.
     */
    private synchronized Future<Void> deregister(String service) {
        Map<String, Registration> gone = held.remove(service);
        return gone == null
                ? Future.succeededFuture()
                : Future.join(gone.values().stream()
                                .map(Registration::deregister)
                                .toList())
                        .mapEmpty();
    }
}
