package io.lockservice.client.grpc;

import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.StatusOr;
import io.lockservice.client.internal.libraries.Libraries;
import io.lockservice.client.registry.NameRegistry;
import java.net.InetAddress;
import java.net.URI;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the gRPC targets {@code lockservice:///web} and {@code lockservice:///web?tag=blue} to the instances of a service that
 * are up. Register it with {@link io.grpc.NameResolverRegistry} before you build a channel. Thread-safe.
 *
 * <ul>
 *   <li>With several {@code tag} parameters, an instance must have all tags. Weights are not used.
 *   <li>With TLS, certificates are checked against the service's name, unless you call {@code overrideAuthority}.
 *   <li>Host names are looked up in the background, and unknown ones are left out. Channels use no HTTP proxy.
 *   <li>If no instance is up, calls fail with {@code UNAVAILABLE}, or wait if they use {@code withWaitForReady()}.
 *   <li>If the cell is unreachable when a service is first needed, calls fail after the client's timeout, and the channel tries again.
 *   <li>Do not call {@code disableServiceConfigLookUp()}. The resolver uses a service config to disconnect the channel when a service's
 *       last instance is drained. Without that config, {@code round_robin} would keep calling the drained instance.
 * </ul>
 */
public final class LockServiceNameResolverProvider extends NameResolverProvider {
    private static final String SCHEME = "lockservice";

    /**
     * Lower than the priority of gRPC's DNS provider, which is 5, so that DNS still resolves the targets that have no scheme.
     */
    private static final int PRIORITY = 1;

    private final NameRegistry registry;

    private LockServiceNameResolverProvider(NameRegistry registry) {
        this.registry = registry;
    }

    /**
     * Creates a provider. Close the gRPC channels before you close {@code registry}; otherwise they keep using the last known list of
     * service instances.
     */
    public static LockServiceNameResolverProvider of(NameRegistry registry) {
        return Libraries.GRPC.start(() -> {
            // Fail here, rather than at the first call, if gRPC is too old. Loading StatusOr checks that, because it is
            // the newest gRPC class that the resolver needs.
            StatusOr.fromValue(List.of());
            return new LockServiceNameResolverProvider(registry);
        });
    }

    /**
     * Creates a resolver, or returns null if the target has another scheme.
     *
     * @throws IllegalArgumentException if the target is invalid; building the channel then throws it
     */
    @Override
    public @Nullable NameResolver newNameResolver(URI target, NameResolver.Args args) {
        return SCHEME.equalsIgnoreCase(target.getScheme())
                ? new ServiceNameResolver(registry, ServiceTarget.of(target), args, InetAddress::getAllByName)
                : null;
    }

    @Override
    public String getDefaultScheme() {
        return SCHEME;
    }

    @Override
    protected boolean isAvailable() {
        return true;
    }

    @Override
    protected int priority() {
        return PRIORITY;
    }
}
