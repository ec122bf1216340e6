package io.lockservice.client.registry;

import io.lockservice.client.LockServiceClient;
import io.lockservice.derived.Copy;
import java.util.stream.Stream;

/** Shows the checker the services that a client keeps up to date. */
public final class CachedServices {
    private CachedServices() {}

    /** The copies of all registries of {@code client}. */
    public static Stream<Copy> of(LockServiceClient client, String label) {
        return ClientRegistries.of(client)
                .known()
                .map(service -> new Copy(
                        label + "/" + System.identityHashCode(service),
                        Copy.Kind.SERVICE,
                        service.name(),
                        service.instances().stream()
                                .map(each -> Copy.instance(each.id(), each.address(), each.port(), each.session()))
                                .toList()));
    }
}
