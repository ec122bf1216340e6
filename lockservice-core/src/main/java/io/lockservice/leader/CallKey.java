package io.lockservice.leader;

import io.lockservice.cell.repeat.RequestId;

/** Identifies a call permanently. A retry of the same call has the same key. */
record CallKey(int replicaId, long incarnation, long callId) {
    static CallKey of(RequestId requestId) {
        return new CallKey(requestId.replicaId(), requestId.incarnation(), requestId.callId());
    }
}
