package io.lockservice.leader;

import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.cell.StateMachine;
import io.lockservice.cell.repeat.RequestId;
import io.lockservice.leader.admission.ProposedWrites;
import io.lockservice.leader.admission.WriteAdmission;
import io.lockservice.leader.cache.CacheGate;
import io.lockservice.leader.call.CallKey;
import io.lockservice.leader.call.PendingCall;
import io.lockservice.leader.call.PendingCalls;
import io.lockservice.leader.call.Refusals;
import io.lockservice.leader.chunk.ChunkScheduler;
import io.lockservice.leader.step.DutyHost;
import io.lockservice.leader.step.ReadIndex;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Takes a write from its arrival to its answer: past large changes, admission and the caches of clients, and through the log. */
final class WritePath {
    /** Refuses a retry of a call that its replica has sent, or will send, again under another number. */
    private static final Problem RENUMBERED =
            new Problem(ProblemCode.OVERLOADED, "this call was sent again under another number");

    private final StateMachine state;
    private final DutyHost host;
    private final PendingCalls pending;
    private final Refusals refusals;
    private final ChunkScheduler chunks;
    private final WriteAdmission admission;
    private final CacheGate gate;
    private final ProposedWrites proposed;
    private final ReadIndex readIndex;

    /** The process of each replica that has sent the last write. */
    private final Map<Integer, Long> processes = new HashMap<>();

    WritePath(
            StateMachine state,
            DutyHost host,
            PendingCalls pending,
            Refusals refusals,
            ChunkScheduler chunks,
            WriteAdmission admission,
            CacheGate gate,
            ProposedWrites proposed,
            ReadIndex readIndex) {
        this.state = state;
        this.host = host;
        this.pending = pending;
        this.refusals = refusals;
        this.chunks = chunks;
        this.admission = admission;
        this.gate = gate;
        this.proposed = proposed;
        this.readIndex = readIndex;
    }

    void admit(PendingCall write) {
        RequestId requestId = write.requestId();
        forgetDeadProcess(requestId);
        Problem refused = refusals.find(write.key());
        if ((refused == null && chunks.holdsBack(write)) || (isOvertaken(requestId) && host.renumber(requestId))) {
            return;
        } else if (RENUMBERED.equals(refused)) {
            // The replica may have missed the first request to renumber the call.
            host.renumber(requestId);
            return;
        }
        if (refused == null) {
            refused = admission.refusal(write);
            if ((refused != null || state.isAnyCaching()) && isUnauthorized(write)) {
                readIndex.whenCurrent(host.nowNanos(), () -> refuseUnauthorized(write));
                return;
            }
        }
        if (refused == null) {
            write.noteIfNew(state);
            boolean mayWait = state.isAnyCaching();
            refused = gate.write(write, () -> refuseIf(write, admission.propose(write, mayWait)));
        }
        refuseIf(write, refused);
    }

    /**
     * Whether the state would refuse the caller. Such a write usually goes through the log like any other. But it must not make others
     * drop their cache entries first, nor tell the caller how full a directory is.
     */
    private boolean isUnauthorized(PendingCall write) {
        return state.refusalOfCaller(write.call()) != null
                && !state.isRepeat(write.requestId(), write.call())
                && !proposed.hasSameAs(write);
    }

    /** The refusal is a read of the state, so this leader must be current. If the state has changed meanwhile, the replica asks again. */
    private void refuseUnauthorized(PendingCall write) {
        if (!pending.contains(write.key())) {
            refuseIf(write, state.refusalOfCaller(write.call()));
        }
    }

    /** Whether the cell has executed a call from a process of that replica with a higher number. It then executes none from this one. */
    private boolean isOvertaken(RequestId requestId) {
        return state.incarnationOf(requestId.replicaId()) > requestId.incarnation();
    }

    /**
     * Drops the waiting calls of a dead process of the same replica that has a higher number. This happens if the replica restarted with a new
     * data directory while its clock was behind. To execute one of them would make the cell forget the outcomes of the new process.
     */
    private void forgetDeadProcess(RequestId requestId) {
        Long last = processes.put(requestId.replicaId(), requestId.incarnation());
        if (last != null && last > requestId.incarnation()) {
            pending.in(PendingCalls.Phase.HELD).stream()
                    .map(PendingCall::key)
                    .filter(key ->
                            key.replicaId() == requestId.replicaId() && key.incarnation() > requestId.incarnation())
                    .forEach(pending::cancel);
        }
    }

    /**
     * Answers that the write was not executed, and makes sure that its retries are not executed either. A write that was executed before gets
     * no answer: its replica retries, and gets the stored outcome once the leader has capacity.
     */
    private void refuseIf(PendingCall write, @Nullable Problem problem) {
        if (problem != null && !state.isRepeat(write.requestId(), write.call())) {
            refusals.put(write.key(), problem);
            host.answer(write.requestId(), new Reply.Failed(problem));
        }
    }

    /**
     * Called after a write of this term was applied. Returns the call that gets {@code reply}, or null if none does.
     *
     * @param reply null if the write has to wait for chunks, which may be its own
     */
    @Nullable
    PendingCall applied(CallKey key, @Nullable Reply reply) {
        PendingCall write = proposed.remove(key);
        if (reply == null) {
            // A write whose client has given up must not be proposed again.
            if (write != null && !write.isAbandoned()) {
                chunks.holdsBack(write);
            }
            return null;
        }
        write = write == null ? chunks.remove(key) : write;
        if (write != null && wasPassedOver(write, reply) && host.renumber(write.requestId())) {
            // If the replica misses the request to renumber, it sends the old number again.
            refusals.put(key, RENUMBERED);
            return null;
        }
        return write;
    }

    /**
     * Whether the cell did not execute a new call because it could not rule out an earlier execution. This happens if too many later calls, or
     * a call from a process with a higher number, came before it in the log.
     */
    private static boolean wasPassedOver(PendingCall write, Reply reply) {
        return write.isNew()
                && reply instanceof Reply.Failed failed
                && failed.problem().code() == ProblemCode.NO_LEADER;
    }
}
