package io.lockservice.client.vertx;

import io.lockservice.client.registry.Balancer;
import io.lockservice.client.registry.NameRegistry;
import io.lockservice.client.registry.Service;
import io.lockservice.client.registry.ServiceInstance;
import io.lockservice.text.HostPort;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.net.Address;
import io.vertx.core.net.AddressResolver;
import io.vertx.core.net.SocketAddress;
import io.vertx.core.net.endpoint.LoadBalancer;
import io.vertx.core.net.endpoint.ServerEndpoint;
import io.vertx.core.spi.endpoint.EndpointBuilder;
import io.vertx.core.spi.endpoint.EndpointResolver;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Lets the HTTP client of Vert.x call services by name. Only the first call for a name queries the cell. Later calls use a cached list of
 * instances, which is updated in the background, so they work even while the cell is unreachable. Thread-safe.
 *
 * <p>A Vert.x client uses its resolver for every address, so a client with this resolver can only call services.
 *
 * <p>A call fails with an {@code IllegalStateException} from Vert.x if the service has no instances. If the first call for a name cannot
 * query the cell, the call fails with the same exception as {@link NameRegistry#resolve}.
 */
public final class ServiceResolver implements AddressResolver<ServiceAddress> {
    private final NameRegistry registry;

    private ServiceResolver(NameRegistry registry) {
        this.registry = registry;
    }

    /** Creates a resolver that uses this registry. The caller remains responsible for closing the registry. */
    public static ServiceResolver of(NameRegistry registry) {
        return new ServiceResolver(registry);
    }

    /**
     * Returns a Vert.x load balancer that delegates to {@code balancer}, which can choose instances by weight and metadata. Only for
     * clients with a {@link ServiceResolver}.
     *
     * <p>Such a client can also use the built-in load balancers of Vert.x.
     */
    public static LoadBalancer balancing(Balancer balancer) {
        return servers -> {
            List<ServiceInstance> instances = servers.stream()
                    .map(ServerEndpoint::unwrap)
                    .map(ServiceInstance.class::cast)
                    .toList();
            return () -> balancer.choose(instances).map(instances::indexOf).orElse(-1);
        };
    }

    @Override
    public EndpointResolver<ServiceAddress, ?, ?, ?> endpointResolver(Vertx vertx) {
        return new Resolver<>(registry);
    }

    /** A resolved address: its service, and the Vert.x endpoint (the servers to balance over) for the service's last known instances. */
    private static final class ResolvedService<E> {
        private final Service service;
        private final ServiceAddress address;
        private final EndpointBuilder<E, ServiceInstance> emptyBuilder;
        private volatile @Nullable BuiltEndpoint<E> lastBuiltEndpoint;

        ResolvedService(Service service, ServiceAddress address, EndpointBuilder<E, ServiceInstance> emptyBuilder) {
            this.service = service;
            this.address = address;
            this.emptyBuilder = emptyBuilder;
        }

        /**
         * Returns the servers to balance over, which Vert.x calls an endpoint. Building a new endpoint resets the load balancer's state, so
         * the last one is reused until the service's instances change.
         */
        E endpoint() {
            List<ServiceInstance> currentInstances = service.instances();
            BuiltEndpoint<E> last = lastBuiltEndpoint;
            if (last != null && last.instances.equals(currentInstances)) {
                return last.endpoint;
            }
            String tag = address.tag();
            EndpointBuilder<E, ServiceInstance> builder = emptyBuilder;
            for (ServiceInstance each : currentInstances) {
                if ((tag == null || each.tags().contains(tag)) && each.tags().containsAll(address.moreTags())) {
                    builder = builder.addServer(each, each.id());
                }
            }
            BuiltEndpoint<E> next = new BuiltEndpoint<>(currentInstances, builder.build());
            lastBuiltEndpoint = next;
            return next.endpoint;
        }
    }

    private record BuiltEndpoint<E>(List<ServiceInstance> instances, E endpoint) {}

    private static final class Resolver<E>
            implements EndpointResolver<ServiceAddress, ServiceInstance, ResolvedService<E>, E> {
        private final NameRegistry registry;

        Resolver(NameRegistry registry) {
            this.registry = registry;
        }

        @Override
        public @Nullable ServiceAddress tryCast(Address address) {
            if (address instanceof ServiceAddress.WithoutHost wrapped) {
                return wrapped.address();
            }
            return address instanceof ServiceAddress service ? service : null;
        }

        @Override
        public SocketAddress addressOf(ServiceInstance server) {
            // Put an IPv6 address in brackets, because Vert.x copies this host into the request unchanged.
            return SocketAddress.inetSocketAddress(server.port(), HostPort.host(server.address()));
        }

        @Override
        public Future<ResolvedService<E>> resolve(ServiceAddress address, EndpointBuilder<E, ServiceInstance> builder) {
            return registry.resolve(address.service()).map(service -> new ResolvedService<>(service, address, builder));
        }

        @Override
        public E endpoint(ResolvedService<E> state) {
            return state.endpoint();
        }

        @Override
        public boolean isValid(ResolvedService<E> state) {
            return !state.service.isClosed();
        }

        /** Does nothing: the registry keeps the service up to date for other users and later calls. */
        @Override
        public void dispose(ResolvedService<E> state) {}

        @Override
        public void close() {}
    }
}
