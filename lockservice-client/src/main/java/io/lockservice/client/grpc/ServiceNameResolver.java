package io.lockservice.client.grpc;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.grpc.SynchronizationContext;
import io.lockservice.client.internal.HostLookups;
import io.lockservice.client.registry.NameRegistry;
import io.lockservice.client.registry.Service;
import io.lockservice.client.registry.ServiceInstance;
import io.lockservice.client.registry.ServiceListener;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tells one channel the instances of a service. Confined to the channel's synchronization context. A channel that becomes idle
 * shuts its resolver down, and starts a new one for the next call.
 */
final class ServiceNameResolver extends NameResolver {
    /** Nothing reports that a host name has another address, or that the program has closed the shared {@link Service}. */
    private static final long REFRESH_SECONDS = 10;

    private static final Map<String, ?> PICK_FIRST =
            Map.of("loadBalancingConfig", List.of(Map.of("pick_first", Map.of())));

    private final NameRegistry registry;
    private final ServiceTarget target;
    private final Args args;
    private final SynchronizationContext context;
    private final HostLookups hosts;
    private final ServiceListener changes;

    /** Null before the start and after the shutdown. */
    private @Nullable Listener2 channel;

    private SynchronizationContext.@Nullable ScheduledHandle timer;
    private @Nullable Service service;
    private Set<EquivalentAddressGroup> told = Set.of();
    private boolean isAccepted;
    private boolean isResolving;

    ServiceNameResolver(NameRegistry registry, ServiceTarget target, Args args, HostLookups.Dns dns) {
        this.registry = registry;
        this.target = target;
        this.args = args;
        this.context = args.getSynchronizationContext();
        this.hosts = new HostLookups(
                dns,
                Objects.requireNonNullElse(args.getOffloadExecutor(), ForkJoinPool.commonPool()),
                () -> context.execute(this::update));
        this.changes = _ -> fromLoop(this::update);
    }

    @Override
    public String getServiceAuthority() {
        return target.authority();
    }

    @Override
    public void start(Listener2 listener) {
        channel = listener;
        timer = context.scheduleWithFixedDelay(
                this::refresh, REFRESH_SECONDS, REFRESH_SECONDS, TimeUnit.SECONDS, args.getScheduledExecutorService());
        resolve();
    }

    /** The channel calls this after an error, with growing pauses, and whenever it loses a connection. */
    @Override
    public void refresh() {
        if (channel == null) {
            return;
        }
        if (service == null || service.isClosed()) {
            resolve();
        } else {
            hosts.renew();
            update();
        }
    }

    /** The service stays open, because the registry shares it with other channels and with the program. */
    @Override
    public void shutdown() {
        channel = null;
        hosts.follow(Stream.empty());
        if (timer != null) {
            timer.cancel();
        }
        if (service != null) {
            service.removeListener(changes);
        }
    }

    private void resolve() {
        if (!isResolving) {
            isResolving = true;
            registry.resolve(target.service())
                    .onComplete(found -> fromLoop(() -> resolved(found)), failure -> fromLoop(() -> failed(failure)));
        }
    }

    /** Enters the context from another thread. The context runs its tasks on its caller's thread, and they call the channel's executors. */
    private void fromLoop(Runnable task) {
        registry.client().loop().offload(() -> context.execute(task));
    }

    private void resolved(Service found) {
        isResolving = false;
        if (channel != null) {
            service = found;
            // Its first call brings the instances.
            found.addListener(changes);
        }
    }

    private void failed(Throwable failure) {
        isResolving = false;
        // An error would make some balancers close connections that work.
        if (channel != null && told.isEmpty()) {
            channel.onError(Status.UNAVAILABLE
                    .withDescription("cannot ask the cell for " + target + ": " + failure.getMessage())
                    .withCause(failure));
        }
    }

    private void update() {
        Listener2 listener = channel;
        if (listener == null || service == null) {
            return;
        }
        List<ServiceInstance> instances = target.instances(service);
        hosts.follow(instances.stream().map(ServiceInstance::address));
        Set<EquivalentAddressGroup> groups = groups(instances);
        if (groups.isEmpty()) {
            if (hosts.isComplete()) {
                tellNone(listener, instances.isEmpty() ? " is up" : " has an address that can be resolved");
            }
        } else if (!isAccepted || !groups.equals(told)) {
            List<EquivalentAddressGroup> shuffled = new ArrayList<>(groups);
            // With gRPC's default policy, all clients would otherwise call the same instance.
            Collections.shuffle(shuffled);
            told = groups;
            isAccepted = listener.onResult2(result(shuffled).build()).isOk();
        }
    }

    private Set<EquivalentAddressGroup> groups(List<ServiceInstance> instances) {
        Set<EquivalentAddressGroup> groups = new HashSet<>();
        for (ServiceInstance instance : instances) {
            List<SocketAddress> addresses = hosts.addresses(instance.address()).stream()
                    .<SocketAddress>map(address -> new InetSocketAddress(address, instance.port()))
                    .toList();
            if (!addresses.isEmpty()) {
                groups.add(new EquivalentAddressGroup(addresses));
            }
        }
        return groups;
    }

    /**
     * Most balancers take an empty list or an error for a fault of the resolver, and go on calling the instances that they know.
     * Then the last instance could not be drained. A change of policy closes their connections, after the calls in progress.
     * The second result gives the channel its own policy and service config back. Without
     * connections the error alone is sent, because an empty list fails the waiting calls with gRPC's own text.
     */
    private void tellNone(Listener2 listener, String lack) {
        if (!told.isEmpty()) {
            told = Set.of();
            listener.onResult2(result(List.of())
                    .setServiceConfig(args.getServiceConfigParser().parseServiceConfig(PICK_FIRST))
                    .build());
            listener.onResult2(result(List.of()).build());
        }
        listener.onError(Status.UNAVAILABLE.withDescription("no instance of " + target + lack));
    }

    private static ResolutionResult.Builder result(List<EquivalentAddressGroup> groups) {
        return ResolutionResult.newBuilder().setAddressesOrError(StatusOr.fromValue(groups));
    }
}
