package io.lockservice.leader.step;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Name;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.cell.command.Command;
import io.lockservice.cell.repeat.RequestId;

/** What the leader's duties need from the replica around them. Called only during a step. */
public interface DutyHost {
    /** The monotonic time of the current step. */
    long nowNanos();

    /** The wall clock of the current step, in milliseconds since 1970. It can jump, so no lease may depend on it. */
    long wallMs();

    /** Proposes a command for the log. Returns false if too many commands are waiting. */
    boolean propose(Command command);

    /** Whether enough replicas have the disk space for a larger state. */
    boolean hasRoomToGrow();

    /** The smallest limit for the state on the heap of a member, in bytes. {@link Long#MAX_VALUE} if none is known. */
    long heapLimitBytes();

    /** Whether the state has reached the limit of a member, and has hardly shrunk since. */
    boolean isHeapFull();

    /** Answers a call through the replica that received it from the client. */
    void answer(RequestId requestId, Reply reply);

    /**
     * Asks the replica that received the call from the client to send it again under a new number, because the cell
     * does not execute it under this one.
     */
    void renumber(RequestId requestId);

    /** Tells the replica that received a call what that waits for. That replica says so if the call times out. */
    void delayed(RequestId requestId, String awaited);

    /** Tells the operator that a write to {@code name} has waited long for a cache entry of {@code reader}. */
    void reportSlowReader(Name name, String reader);

    /** Answers a read from this replica's state. */
    Reply read(ClientCall call);

    /** Runs {@code reading} in this step if that has room for a long reply, or else in a later one. */
    default void whenRoomToRead(ClientCall call, Runnable reading) {
        reading.run();
    }

    /**
     * Executes a request that concerns the cell itself, not the replicated state. Answers it now or later, by {@code
     * LeaderTerm.administered}.
     */
    void administer(RequestId requestId, Request.Administer request);

    /** Whether this replica has been elected. It may not be allowed to propose yet. */
    boolean isElected();

    /** Whether this replica holds the leader lease, so that no other replica can lead now. */
    boolean hasLease();

    /** Whether this replica is known to have led at {@code sinceNanos} or after it. */
    boolean ledAt(long sinceNanos);

    /** Asks a majority to confirm that this replica leads. */
    void confirm();
}
