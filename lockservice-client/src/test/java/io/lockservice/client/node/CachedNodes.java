package io.lockservice.client.node;

import io.lockservice.api.Stat;
import io.lockservice.client.LockServiceClient;
import io.lockservice.derived.Copy;
import java.util.List;
import java.util.stream.Stream;

/** Shows the checker the nodes and directories in the caches of a client. */
public final class CachedNodes {
    private CachedNodes() {}

    /** The copies that the sessions of {@code client} would use now. */
    public static Stream<Copy> of(LockServiceClient client, String label) {
        return ClientCaches.of(client).open().stream()
                .flatMap(cache -> cache.usable()
                        .map(entry ->
                                copy(label + "/" + System.identityHashCode(cache), entry.getKey(), entry.getValue())));
    }

    private static Copy copy(String label, String name, Seen seen) {
        if (seen instanceof Seen.Listing listing) {
            List<String> children = listing.directory().children().stream()
                    .map(CachedNodes::describe)
                    .toList();
            return new Copy(label, Copy.Kind.CHILDREN, name, children);
        }
        return new Copy(
                label,
                Copy.Kind.NODE,
                name,
                seen instanceof Seen.Node node ? List.of(describe(node.stat())) : List.of());
    }

    private static String describe(Stat stat) {
        return Copy.node(
                stat.name(),
                stat.ephemeral(),
                stat.instance(),
                stat.contentGeneration(),
                stat.lockGeneration(),
                stat.aclGeneration(),
                stat.childGeneration());
    }
}
