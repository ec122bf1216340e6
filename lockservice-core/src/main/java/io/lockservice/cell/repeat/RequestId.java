package io.lockservice.cell.repeat;

/**
 * Identifies one call of a client. The replica that the client asked can send the call again with the same request id, even
 * to a new leader, and it is executed once. The outcome is remembered until {@code answeredBelow} has passed the call.
 *
 * @param replicaId the replica that the client asked
 * @param incarnation number of that replica's process; a new process has a higher one
 * @param callId number of the call; ascending within the process
 * @param answeredBelow the replica has no open write with a lower number
 */
public record RequestId(int replicaId, long incarnation, long callId, long answeredBelow) {
    /** Whether both ids belong to one call. Unlike {@code equals}, this ignores {@code answeredBelow}, which can change in a retry. */
    public boolean isSameCallAs(RequestId other) {
        return replicaId == other.replicaId && incarnation == other.incarnation && callId == other.callId;
    }
}
