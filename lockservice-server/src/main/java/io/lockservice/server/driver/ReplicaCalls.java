package io.lockservice.server.driver;

import io.lockservice.api.Answer;
import io.lockservice.api.ClientCall;
import io.lockservice.api.Name;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * All that a replica does for its clients. The ports reach these calls only through {@code server.admission}.
 *
 * <p>Threading: callbacks run on the replica's event loop. Only that loop may call {@link #readNow} and {@link #isQueued}.
 */
public interface ReplicaCalls extends ReplicaView {
    /**
     * Passes a call to the replica. {@code answer} is called once, at the latest when the call times out. It is not
     * called if the client has disconnected.
     *
     * @param timeoutMs how long the client waits, in milliseconds, in addition to the {@code waitMs} of the call
     * @param maxStaleMs see {@link io.lockservice.replica.Input.Called}. The leader answers a stale read that has to wait for a large
     *     change, so a later answer can have a lower revision
     * @return an action to run if the client disconnects before it gets the answer, see
     *     {@link io.lockservice.replica.Input.Gone}; any thread
     */
    Runnable call(ClientCall call, long timeoutMs, long maxStaleMs, Consumer<Answer> answer);

    /** Same as {@link #call}, with an {@linkplain io.lockservice.replica.Input.Called#orderingKey ordering key}. */
    default Runnable callOn(
            long orderingKey, ClientCall call, long timeoutMs, long maxStaleMs, Consumer<Answer> answer) {
        return call(call, timeoutMs, maxStaleMs, answer);
    }

    /**
     * Gets a checkpoint with at least {@code revision}, and takes one if the newest is older. {@code taken} is called once,
     * however long that takes. It gets null if the checkpoint could not be written, or if the work no longer advances. The
     * log then says why.
     *
     * @return an action that ends the wait, but not the work; any thread
     */
    Runnable checkpoint(long revision, Consumer<CheckpointStorage.@Nullable Stored> taken);

    /**
     * Answers a read at once, from the state with the revision of {@link #status}, however old that is. Null if the read has to wait for the
     * chunks of a large change.
     */
    default @Nullable Reply readNow(ClientCall call) {
        return null;
    }

    /** Whether {@code session} is in the queue of a lock, by this replica's state. */
    default boolean isQueued(Name name, String session) {
        return false;
    }

    @Override
    default @Nullable Reply inspect(Request.Read request) {
        return readNow(new ClientCall(request, ClientCall.REPLICA, null, null, null));
    }
}
