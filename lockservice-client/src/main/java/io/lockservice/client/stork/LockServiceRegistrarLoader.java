package io.lockservice.client.stork;

import io.smallrye.stork.api.Metadata;
import io.smallrye.stork.api.ServiceRegistrar;
import io.smallrye.stork.api.config.ConfigWithType;
import io.smallrye.stork.spi.StorkInfrastructure;
import io.smallrye.stork.spi.internal.ServiceRegistrarLoader;
import java.util.Map;
import java.util.Set;

/**
 * Provides the service registrar type {@code lockservice} for Stork, which finds this class by itself. Instances stay
 * registered across lost sessions and restarts of the cell until they are deregistered. Parameters:
 *
 * <ul>
 *   <li>{@code instance}: the id of the instance, unique in its service; by default Stork's instance name, or else {@code address:port};
 *   <li>{@code urls} and the parameters for TLS and token files: as in {@link LockServiceDiscoveryLoader};
 *   <li>{@code client}: the client name, required if {@code urls} is set and not allowed otherwise. Keep the name the same across restarts,
 *       so that the program can replace its earlier registrations at once. No other program may use the name;
 *   <li>{@code enabled}: defined by Stork.
 * </ul>
 */
public final class LockServiceRegistrarLoader implements ServiceRegistrarLoader<Metadata.NoMetadataKey> {
    private static final Set<String> ALLOWED_PARAMETERS = Set.of("instance", "urls", "client", "enabled");

    /** Called by Java's {@code ServiceLoader}. */
    public LockServiceRegistrarLoader() {}

    @Override
    public String type() {
        return LockServiceDiscoveryLoader.loaderTypeName();
    }

    /** Creates the registrar of one service. Throws an {@link IllegalArgumentException} if the configuration is invalid. */
    @Override
    public ServiceRegistrar<Metadata.NoMetadataKey> createServiceRegistrar(
            ConfigWithType config, String serviceName, StorkInfrastructure storkInfrastructure) {
        ConfiguredRegistries.check(config, serviceName, ALLOWED_PARAMETERS);
        Map<String, String> parameters = config.parameters();
        if (parameters.containsKey("urls") != parameters.containsKey("client")) {
            throw new IllegalArgumentException(
                    "service '" + serviceName + "': to register instances, set both urls and client, or neither");
        }
        return new KeptRegistrar(
                ConfiguredRegistries.ofRegistrar(config, serviceName, storkInfrastructure),
                parameters.getOrDefault("instance", ""));
    }
}
