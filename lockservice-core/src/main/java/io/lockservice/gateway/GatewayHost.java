package io.lockservice.gateway;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Problem;
import io.lockservice.api.Reply;
import io.lockservice.api.codec.MeasuredCall;
import io.lockservice.cell.repeat.RequestId;
import org.jspecify.annotations.Nullable;

/** What the gateway needs from the replica around it. Called only during a step. */
public interface GatewayHost {
    /** The replica that is believed to lead, or 0 if there is none. */
    int leader();

    /** Whether this replica knows a leader. If it leads itself, a majority must answer it. */
    boolean hasLeader();

    /** Identifies the leader's current term. Increases with each term. */
    long leaderSequence();

    /** Passes a call to this replica's own leader duties. */
    void handleHere(RequestId requestId, MeasuredCall call, long waitLeftMs);

    /**
     * Sends a call to the leader. Only the term {@code sequence} of that leader may execute it.
     *
     * @return why the call was not sent, or null if it was
     */
    @Nullable
    Problem forward(int leader, long sequence, RequestId requestId, ClientCall call, long waitLeftMs);

    /** Tells the leader that the client no longer waits for the answer to a call. */
    void gone(int leader, long incarnation, long number);

    /** Answers a client of this replica. */
    void respond(long callId, Reply reply);

    /** See {@link io.lockservice.wire.Lines#isBusy}. */
    default boolean isLineBusy(int leader) {
        return false;
    }
}
