package io.lockservice.server.driver;

import io.lockservice.api.Content;
import io.lockservice.api.JobFile;
import io.lockservice.api.Name;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.Stat;
import io.lockservice.api.event.Event;
import io.lockservice.api.event.EventPosition;
import io.lockservice.replica.ReplicaStatus;
import io.lockservice.request.SessionOrigin;
import io.lockservice.request.UngrantedUse;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a port may learn of its replica without a call of a client.
 *
 * <p>Threading: callbacks run on the replica's event loop. Only that loop may ask about the state: {@link #inspect}, {@link #mayRead},
 * {@link #entryPoints}, {@link #ungrantedUses}, {@link #contentOf}, {@link #originOf}, {@link #jobs}, {@link #sizeOf}, {@link #newestEvents}, {@link #onSessionsEnded} and {@link #checkpointProgress}. Any thread may call the other methods.
 */
public interface ReplicaView {
    /** The response to the calls that are open when the replica stops. */
    Problem STOPPING = new Problem(
            ProblemCode.STOPPING,
            "this replica is stopping; ask another one. Retry a write with the same Idempotency-Key,"
                    + " because it may have been executed");

    /** Reads the state of this replica with all rights. Null if the read has to wait for a large change. */
    @Nullable
    Reply inspect(Request.Read request);

    /**
     * Calls {@code happened} after this replica has applied changes that match {@code what}. One call may stand for
     * several changes, and some calls come without a change. Its argument is the revision of the first of them, or 0 if that is
     * not known. The returned action ends the watch and can run on any thread.
     */
    Runnable watch(Request.ReadEvents what, LongConsumer happened);

    /** How far the checkpoint is that includes {@code revision}. */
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

    /** The names at which {@code principal} can begin to look around, by this replica's state. */
    default List<Name> entryPoints(String principal) {
        return List.of();
    }

    /** The access that this replica has seen, and that the cell will deny when its upgrade is finished. */
    default List<UngrantedUse> ungrantedUses() {
        return List.of();
    }

    /** Like {@link #mayRead(Name, String)}, but without the ACLs of znodes, which the ZooKeeper port checks itself. */
    default boolean mayReadAsZnode(Name name, String principal) {
        return mayRead(name, principal);
    }

    /** Like {@link #mayRead(Event, String)}, but without the ACLs of znodes. */
    default boolean mayReadAsZnode(Event event, String principal) {
        return mayRead(event, principal);
    }

    /** The content of a file in this version, if this replica has that now and {@code principal} may read it; else null. */
    default @Nullable Content contentOf(Stat version, String principal) {
        return null;
    }

    /** Where a session was opened; null if this replica does not have it, or not yet. */
    default @Nullable SessionOrigin originOf(String session) {
        return SessionOrigin.UNKNOWN;
    }

    /**
     * The records of the jobs at and below {@code top}, regardless of who may read them. They are in name order, and begin after
     * {@code after} unless that is null. The stream is lazy, so consume it before the replica's next step.
     */
    default Stream<JobFile> jobs(Name top, @Nullable Name after) {
        return Stream.empty();
    }

    /** All events after a position, also those that the log has dropped. Null unless they are all from the replica's last step. */
    default @Nullable List<Event> newestEvents(EventPosition after) {
        return null;
    }

    /** Sets the one action that gets the sessions whose end this replica has applied. A fetched checkpoint ends sessions without it. */
    default void onSessionsEnded(Consumer<List<String>> action) {}

    /** A directory with all that is below it. {@code ephemerals} are the nodes that belong to a session. */
    record Size(int nodes, int ephemerals, long contentBytes) {}

    /** The size of a child of the cell's root. */
    default Size sizeOf(Name directory) {
        return new Size(0, 0, 0);
    }

    /** The status of the replica after its last step, which is at most an eighth of a second ago. Any thread. */
    ReplicaStatus status();

    /** Whether this replica's state is known to differ from that of the majority. Any thread. */
    default boolean differs() {
        return false;
    }

    /** Whether a graceful shutdown has begun. The replica still serves, but should get no new clients. Any thread. */
    default boolean isStopping() {
        return false;
    }

    /** A problem that an operator should look at although the replica serves, or an empty text. Any thread. */
    default String warning() {
        return "";
    }
}
