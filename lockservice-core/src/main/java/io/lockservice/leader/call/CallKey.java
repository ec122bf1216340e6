package io.lockservice.leader.call;

import io.lockservice.cell.repeat.RequestId;

/** Identifies a call permanently. A retry of the same call has the same key. */
public record CallKey(int replicaId, long incarnation, long callId) {
    public static CallKey of(RequestId requestId) {
        return new CallKey(requestId.replicaId(), requestId.incarnation(), requestId.callId());
    }
}
