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

/**
 * Handles a write at the leader, from its arrival to its answer. The write waits for conflicting large changes, passes admission control,
 * waits until clients have invalidated their caches, and then goes into the log.
 */
final class WritePath {
    /** The refusal that is stored for the old request id of a renumbered call, so that a retry under the old id is never executed. */
    private static final Problem RENUMBERED =
            new Problem(ProblemCode.OVERLOADED, "this call was sent again under another number");

    private final StateMachine state;
    private final DutyHost host;
    private final PendingCalls pendingCalls;
    private final Refusals refusals;
    private final ChunkScheduler chunks;
    private final WriteAdmission admission;
    private final CacheGate cacheGate;
    private final ProposedWrites proposedWrites;
    private final ReadIndex readIndex;

    /** For each replica id, the incarnation of the process that sent the latest write. */
    private final Map<Integer, Long> lastIncarnations = new HashMap<>();

    WritePath(
            StateMachine state,
            DutyHost host,
            PendingCalls pendingCalls,
            Refusals refusals,
            ChunkScheduler chunks,
            WriteAdmission admission,
            CacheGate cacheGate,
            ProposedWrites proposedWrites,
            ReadIndex readIndex) {
        this.state = state;
        this.host = host;
        this.pendingCalls = pendingCalls;
        this.refusals = refusals;
        this.chunks = chunks;
        this.admission = admission;
        this.cacheGate = cacheGate;
        this.proposedWrites = proposedWrites;
        this.readIndex = readIndex;
    }

    /** Refuses a write that has reached the leader, holds it back, or proposes it once no client caches what it changes. */
    void admit(PendingCall write) {
        RequestId requestId = write.requestId();
        forgetDeadProcess(requestId);
        Problem refused = refusals.find(write.key());
        if ((refused == null && chunks.holdsBack(write))
                || (hasOutdatedIncarnation(requestId) && host.renumber(requestId))) {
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
            refused = cacheGate.write(write, () -> refuseIf(write, admission.propose(write, mayWait)));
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
                && !proposedWrites.hasSameAs(write);
    }

    /**
     * Refuses a write whose caller lacks the permission. This reads the state, so call it only once the leadership is confirmed. If the
     * caller has gained the permission meanwhile, there is no answer, and the caller's replica retries.
     */
    private void refuseUnauthorized(PendingCall write) {
        if (!pendingCalls.contains(write.key())) {
            refuseIf(write, state.refusalOfCaller(write.call()));
        }
    }

    /**
     * Whether the cell has executed a call from a higher incarnation of the sending replica. If so, the cell executes no call of the
     * incarnation in {@code requestId}.
     */
    private boolean hasOutdatedIncarnation(RequestId requestId) {
        return state.incarnationOf(requestId.replicaId()) > requestId.incarnation();
    }

    /**
     * Drops the waiting calls of the sending replica's previous process, if that process had a higher incarnation than the new one. This
     * happens if the replica restarted with a new data directory while its clock was behind. Executing such a call would make the cell
     * forget the outcomes of the new process.
     */
    private void forgetDeadProcess(RequestId requestId) {
        Long last = lastIncarnations.put(requestId.replicaId(), requestId.incarnation());
        if (last != null && last > requestId.incarnation()) {
            pendingCalls.in(PendingCalls.Phase.HELD).stream()
                    .map(PendingCall::key)
                    .filter(key ->
                            key.replicaId() == requestId.replicaId() && key.incarnation() > requestId.incarnation())
                    .forEach(pendingCalls::cancel);
        }
    }

    /**
     * If there is a {@code problem}, refuses the write, and remembers the refusal so that no retry is executed either. A write that was
     * executed before gets no answer: its replica retries, and gets the stored outcome once the leader has capacity.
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
     * @param reply null if the write has to wait until a large change has been applied in chunks. The write may itself be that change
     */
    @Nullable
    PendingCall applied(CallKey key, @Nullable Reply reply) {
        PendingCall write = proposedWrites.remove(key);
        if (reply == null) {
            // A write whose client has given up must not be proposed again.
            if (write != null && !write.isAbandoned()) {
                chunks.holdsBack(write);
            }
            return null;
        }
        write = write == null ? chunks.remove(key) : write;
        if (write != null && wasSkippedAsPossibleRepeat(write, reply) && host.renumber(write.requestId())) {
            // Remember the old number: the replica sends it again if it misses the request to renumber.
            refusals.put(key, RENUMBERED);
            return null;
        }
        return write;
    }

    /**
     * Whether the cell did not execute a new call because it could not rule out an earlier execution. This happens if too many later calls, or
     * a call from a process with a higher number, came before it in the log.
     */
    private static boolean wasSkippedAsPossibleRepeat(PendingCall write, Reply reply) {
        return write.isNew()
                && reply instanceof Reply.Failed failed
                && failed.problem().code() == ProblemCode.NO_LEADER;
    }
}
