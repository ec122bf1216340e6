package io.lockservice.client.stork;

import io.lockservice.client.internal.libraries.Shading;
import io.lockservice.client.registry.NameRegistry;
import io.smallrye.stork.api.ServiceDiscovery;
import io.smallrye.stork.api.config.ConfigWithType;
import io.smallrye.stork.api.config.ServiceConfig;
import io.smallrye.stork.spi.StorkInfrastructure;
import io.smallrye.stork.spi.internal.ServiceDiscoveryLoader;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Provides the service discovery type {@code lockservice} for Stork, which finds this class by itself. All
 * parameters are optional:
 *
 * <ul>
 *   <li>{@code service}: the name of the service in the cell; by default the same as in Stork;
 *   <li>{@code tag}: selects the instances with this tag;
 *   <li>{@code tags}: selects those with all of these tags, which are separated by commas;
 *   <li>{@code secure}: {@code true} to call all instances over TLS. By default, TLS is used for instances whose metadata contain
 *       {@code secure=true}, or a {@code scheme} of {@code https} or {@code wss};
 *   <li>{@code urls}: the URLs of the cell's replicas, separated by commas. By default, discovery uses the registry of a
 *       {@link LockServiceInfrastructure}. If there is none, it reads the same system properties and environment variables as
 *       {@code LockService.connect()}.
 * </ul>
 *
 * <p>These parameters apply only together with {@code urls}:
 *
 * <ul>
 *   <li>{@code client}: the client name of the registry;
 *   <li>{@code cell-id}: the id that the cell must have;
 *   <li>{@code authority}, {@code certificate}, {@code key} and {@code bearer-token-file}: files as in
 *       {@link io.lockservice.client.ClientOptions}.
 * </ul>
 *
 * <p>{@code ConfiguredRegistries.shutdown()} closes the clients that were created for {@code urls}.
 *
 * <p>In Stork, an instance's metadata appear as its labels, and the metadata entry {@code path} as its path.
 */
public final class LockServiceDiscoveryLoader implements ServiceDiscoveryLoader {
    /** The value of {@code service-discovery.type} for this discovery. */
    public static final String TYPE = "lockservice";

    private static final Set<String> ALLOWED_PARAMETERS = Set.of("service", "tag", "tags", "secure", "urls", "client");

    /** Called by Java's {@code ServiceLoader}. */
    public LockServiceDiscoveryLoader() {}

    @Override
    public String type() {
        return loaderTypeName();
    }

    /**
     * Returns the type name under which Stork knows this loader. Stork refuses to start if two loaders have the same type. So if both the
     * shaded and the unshaded client are on the class path, the shaded one appends {@code -shaded}.
     */
    static String loaderTypeName() {
        return Shading.isBesideOriginal(LockServiceDiscoveryLoader.class.getName()) ? TYPE + "-shaded" : TYPE;
    }

    /** Creates the discovery of one service. Throws an {@link IllegalArgumentException} if the configuration is invalid. */
    @Override
    public ServiceDiscovery createServiceDiscovery(
            ConfigWithType config,
            String serviceName,
            ServiceConfig serviceConfig,
            StorkInfrastructure storkInfrastructure) {
        ConfiguredRegistries.check(config, serviceName, ALLOWED_PARAMETERS);
        NameRegistry registry = ConfiguredRegistries.of(config, serviceName, storkInfrastructure);
        Map<String, String> parameters = config.parameters();
        return new LocalDiscovery(
                registry,
                parameters.getOrDefault("service", serviceName),
                Stream.concat(
                                Stream.of(parameters.getOrDefault("tag", "")),
                                Stream.of(parameters.getOrDefault("tags", "").split(",", -1))
                                        .map(String::strip))
                        .filter(tag -> !tag.isEmpty())
                        .toList(),
                Boolean.parseBoolean(parameters.get("secure")));
    }
}
