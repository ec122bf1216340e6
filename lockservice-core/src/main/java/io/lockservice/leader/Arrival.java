package io.lockservice.leader;

import io.lockservice.api.ClientCall;
import io.lockservice.cell.repeat.RequestId;

/**
 * A call that has reached the leader.
 *
 * @param isNew whether the call had certainly not been executed when it arrived
 */
record Arrival(RequestId requestId, ClientCall call, long waitEndNanos, boolean isNew) {
    /** The same call with its wait ending at {@code nanos}. */
    Arrival endingAt(long nanos) {
        return new Arrival(requestId, call, nanos, isNew);
    }
}
