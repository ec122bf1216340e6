package io.lockservice.server.driver;

import io.lockservice.api.Answer;
import io.lockservice.api.ClientCall;
import io.lockservice.api.Content;
import io.lockservice.api.Name;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.Stat;
import io.lockservice.api.event.Event;
import io.lockservice.replica.ReplicaStatus;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The replica as seen by the HTTP and DNS servers.
 *
 * <p>Threading: callbacks run on the replica's event loop. Only that loop may ask about the state: {@link #mayRead},
 * {@link #isQueued}, {@link #contentOf}, {@link #readNow} and {@link #checkpointProgress}. Any thread may call the other methods.
 */
public interface ReplicaCalls {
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

    /** Same as {@link #call}, on a {@linkplain io.lockservice.replica.Input.Called#line line}. */
    default Runnable callOn(long line, ClientCall call, long timeoutMs, long maxStaleMs, Consumer<Answer> answer) {
        return call(call, timeoutMs, maxStaleMs, answer);
    }

    /**
     * Calls {@code happened} after this replica has applied changes that match {@code what}. One call may stand for
     * several changes, and some calls come without a change. Its argument is the revision of the first of them, or 0 if that is
     * not known. The returned action ends the watch and can run on any thread.
     */
    Runnable watch(Request.ReadEvents what, LongConsumer happened);

    /**
     * Gets a checkpoint with at least {@code revision}, and takes one if the newest is older. {@code taken} is called once,
     * however long that takes. It gets null if the checkpoint could not be written, or if the work no longer advances. The
     * log then says why.
     *
     * @return an action that ends the wait, but not the work; any thread
     */
    Runnable checkpoint(long revision, Consumer<CheckpointStorage.@Nullable Stored> taken);

    /** How far the checkpoint is that a caller of {@link #checkpoint} waits for. */
    CheckpointProgress checkpointProgress(long revision);

    /**
     * Calls {@code then} once this replica has applied {@code revision}.
     *
     * @return an action that cancels the wait; any thread
     */
    Runnable whenApplied(long revision, Runnable then);

    /**
     * Whether {@code principal} may read the node or, if it does not exist, the nearest one above it, by this replica's state.
     */
    boolean mayRead(Name name, String principal);

    /** Whether {@code principal} may see an event, by the ACL that its node has now and the one that it had then. */
    default boolean mayRead(Event event, String principal) {
        return event.name() == null || mayRead(new Name(event.name()), principal);
    }

    /**
     * Answers a read at once, from the state with the revision of {@link #status}, however old that is. Null if the read has to wait for the chunks of a large change.
     */
    default @Nullable Reply readNow(ClientCall call) {
        return null;
    }

    /** Whether {@code session} is in the queue of a lock, by this replica's state. */
    default boolean isQueued(Name name, String session) {
        return false;
    }

    /** The content of a file in this version, if this replica has that now and {@code principal} may read it; else null. */
    default @Nullable Content contentOf(Stat version, String principal) {
        return null;
    }

    /** The status of the replica after its last step, which is at most an eighth of a second ago. Any thread. */
    ReplicaStatus status();

    /** Whether this replica's state is known to differ from that of the majority. Any thread. */
    default boolean differs() {
        return false;
    }

    /** A problem that an operator should look at although the replica serves, or an empty text. Any thread. */
    default String warning() {
        return "";
    }
}
