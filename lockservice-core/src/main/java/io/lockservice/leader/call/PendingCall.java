package io.lockservice.leader.call;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Name;
import io.lockservice.api.Request;
import io.lockservice.api.codec.MeasuredCall;
import io.lockservice.cell.StateMachine;
import io.lockservice.cell.repeat.RequestId;
import io.lockservice.request.Footprint;
import org.jspecify.annotations.Nullable;

/** A call that has reached the leader. It is one object in all stages of {@link PendingCalls}. */
public final class PendingCall {
    private final CallKey key;
    private final RequestId requestId;
    private final ClientCall call;
    private final Footprint footprint;
    private final int bytes;
    private long waitEndNanos;
    private boolean isNew;
    private boolean isAbandoned;

    /** Null while the call is in no stage. */
    PendingCalls.@Nullable Stage<?> stage;

    public PendingCall(RequestId requestId, MeasuredCall measured, long waitEndNanos) {
        this.key = CallKey.of(requestId);
        this.requestId = requestId;
        this.call = measured.call();
        this.footprint = measured.footprint();
        this.bytes = measured.bytes();
        this.waitEndNanos = waitEndNanos;
    }

    public CallKey key() {
        return key;
    }

    public RequestId requestId() {
        return requestId;
    }

    public ClientCall call() {
        return call;
    }

    public Footprint footprint() {
        return footprint;
    }

    /** The encoded length of the call. */
    public int bytes() {
        return bytes;
    }

    public boolean isKeepAlive() {
        return call.request() instanceof Request.KeepAlive;
    }

    /** The lock that the call asks for on its own, not in a transaction; else null. */
    public @Nullable AskedLock askedLock() {
        return call.request() instanceof Request.Acquire acquire ? new AskedLock(acquire.name(), call.session()) : null;
    }

    /** A lock, and the session that asks for it. */
    public record AskedLock(Name name, @Nullable String session) {}

    /** When the wait for a lock or an event ends. */
    public long waitEndNanos() {
        return waitEndNanos;
    }

    /** Call this before a wait: afterwards, the cell may have forgotten which calls it has executed. */
    public void noteIfNew(StateMachine state) {
        isNew = isNew || state.isNew(requestId);
    }

    /** Whether the call had certainly not been executed when it began to wait. */
    public boolean isNew() {
        return isNew;
    }

    /** The client no longer waits, but the command is in the log. If that makes a queue entry, the entry is withdrawn at once. */
    public void abandon(long nowNanos) {
        waitEndNanos = nowNanos;
        isAbandoned = true;
    }

    public boolean isAbandoned() {
        return isAbandoned;
    }
}
