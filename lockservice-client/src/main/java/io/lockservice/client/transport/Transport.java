package io.lockservice.client.transport;

import io.vertx.core.Future;
import java.util.Collection;
import java.util.function.Function;

/**
 * Sends a call to one replica, once. Failover, retries and deadlines are up to the caller.
 *
 * <p>The future succeeds with any answer, including a refusal. It fails with {@link NotSentException} if the replica
 * cannot have received the call, and with another exception if it may have. It may complete on any thread.
 *
 * @hidden
 */
public interface Transport {
    /** Sends {@code call}. The future completes soon after {@code timeoutMs} at the latest. */
    Future<Response> send(Call call);

    /**
     * The connections to this address bring no answers. Several replicas may stand behind it, so the next call should get a new connection.
     * Calls in progress go on.
     */
    default void reopen(Address address) {}

    /** The client may need these addresses from now on, and no others. */
    default void expect(Collection<Address> addresses) {}

    /**
     * Sets the callback for a replica that shuts down and asks the client to leave. The transport closes that connection once the returned
     * future has completed. The callback runs on the client's loop.
     */
    default void onDrain(Function<Address, Future<?>> leave) {}

    /** Closes all connections. Calls in progress fail. */
    Future<Void> close();
}
