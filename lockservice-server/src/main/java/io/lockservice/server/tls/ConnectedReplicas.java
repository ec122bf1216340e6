package io.lockservice.server.tls;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The replicas that have opened a connection to this one, by the names in their certificates. The event bus does not tell on
 * which connection a message has arrived.
 *
 * <p>Threading: any thread.
 */
final class ConnectedReplicas {
    /** The number of open connections by the common name. */
    private final Map<String, Integer> open = new ConcurrentHashMap<>();

    /** Counts the connection of {@code handler} from the end of its handshake until it is closed. */
    void add(SslHandler handler) {
        handler.handshakeFuture().addListener(ended -> {
            @Nullable
            String name = ended.isSuccess() ? CommonName.ofPeer(handler.engine().getSession()) : null;
            if (name != null && ended.getNow() instanceof Channel connection) {
                open.merge(name, 1, Integer::sum);
                connection
                        .closeFuture()
                        .addListener(_ -> open.computeIfPresent(name, (_, count) -> count == 1 ? null : count - 1));
            }
        });
    }

    boolean contains(int replicaId) {
        return open.containsKey(CommonName.ofReplica(replicaId));
    }
}
