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
    /**
     * The refusal that the leader stores for a {@link RequestId} after asking the sending replica to resend the call under a new id. It
     * keeps a late retry with the old id from executing the call a second time.
     */
    private static final Problem OLD_REQUEST_ID_REFUSAL =
            new Problem(ProblemCode.OVERLOADED, "this call was sent again under another number");

    private final StateMachine state;
    private final DutyHost host;
    private final PendingCalls pendingCalls;
    private final Refusals refusals;
    private final ChunkScheduler chunkScheduler;
    private final WriteAdmission admission;
    private final CacheGate cacheGate;
    private final ProposedWrites proposedWrites;
    private final ReadIndex readIndex;

    /** For each replica id, the incarnation of the process that sent the latest write. */
    private final Map<Integer, Long> lastIncarnationByReplica = new HashMap<>();

    WritePath(
            StateMachine state,
            DutyHost host,
            PendingCalls pendingCalls,
            Refusals refusals,
            ChunkScheduler chunkScheduler,
            WriteAdmission admission,
            CacheGate cacheGate,
            ProposedWrites proposedWrites,
            ReadIndex readIndex) {
        this.state = state;
        this.host = host;
        this.pendingCalls = pendingCalls;
        this.refusals = refusals;
        this.chunkScheduler = chunkScheduler;
        this.admission = admission;
        this.cacheGate = cacheGate;
        this.proposedWrites = proposedWrites;
        this.readIndex = readIndex;
    }

    /** Refuses a write that has reached the leader, holds it back, or proposes it once no client caches what it changes. */
    void admit(PendingCall write) {
        RequestId requestId = write.requestId();
        dropCallsOfPreviousProcess(requestId);
        Problem refused = refusals.find(write.key());
        if ((refused == null && chunkScheduler.holdsBack(write))
                || (hasOutdatedIncarnation(requestId) && host.renumber(requestId))) {
            return;
        } else if (OLD_REQUEST_ID_REFUSAL.equals(refused)) {
            // This is a retry with the old request id. Ask the sending replica again to use a new id, because it may
            // have missed that message.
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
            refused = cacheGate.write(write, () -> refuseIfProblem(write, admission.propose(write, mayWait)));
        }
        refuseIfProblem(write, refused);
    }

    /**
     * Whether this is a new write that the state machine would refuse for lack of permission.
     *
     * <p>Usually the state machine refuses such a write, after replication. The leader checks earlier in two cases. If any client caches,
     * an unauthorized write must not invalidate its cache. If admission control refuses the write, an unauthorized caller must not see that
     * refusal, which could reveal how full a directory is.
     */
    private boolean isUnauthorized(PendingCall write) {
        return state.refusalOfCaller(write.call()) != null
                && !state.isRepeat(write.requestId(), write.call())
                && !proposedWrites.hasSameAs(write);
    }

    /**
     * Refuses a write whose caller lacks the permission. This reads the replicated state, so call it only once the leadership is confirmed.
     * If the caller has gained the permission meanwhile, there is no answer, and the caller's replica retries.
     */
    private void refuseUnauthorized(PendingCall write) {
        if (!pendingCalls.contains(write.key())) {
            refuseIfProblem(write, state.refusalOfCaller(write.call()));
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
     * Drops the waiting calls of a replica's previous process, if the replica has restarted with a lower incarnation number. The cell keeps
     * outcomes only for a replica's highest incarnation, so executing one of the old calls would discard the outcomes of the new process.
     *
     * <p>The number falls if the replica gets a new data directory while its clock is behind.
     */
    private void dropCallsOfPreviousProcess(RequestId requestId) {
        Long last = lastIncarnationByReplica.put(requestId.replicaId(), requestId.incarnation());
        if (last != null && last > requestId.incarnation()) {
            pendingCalls.in(PendingCalls.Phase.HELD).stream()
                    .map(PendingCall::key)
                    .filter(key ->
                            key.replicaId() == requestId.replicaId() && key.incarnation() > requestId.incarnation())
                    .forEach(pendingCalls::cancel);
        }
    }

    /**
     * Refuses the write if {@code problem} is not null, and remembers the refusal so that no retry is executed either.
     *
     * <p>A duplicate of a write that was already executed is not refused, but left unanswered. Its replica then retries, and gets the
     * stored outcome once the leader has capacity.
     */
    private void refuseIfProblem(PendingCall write, @Nullable Problem problem) {
        if (problem != null && !state.isRepeat(write.requestId(), write.call())) {
            refusals.put(write.key(), problem);
            host.answer(write.requestId(), new Reply.Failed(problem));
        }
    }

    /**
     * Called after the state machine has applied a write that was proposed in this term. Returns the pending call to answer with
     * {@code reply}, or null if no call is to be answered now.
     *
     * @param reply null if the write has no result yet: it either started a large change that is applied in chunks, or must wait for one
     */
    @Nullable
    PendingCall onWriteApplied(CallKey key, @Nullable Reply reply) {
        PendingCall write = proposedWrites.remove(key);
        if (reply == null) {
            // A write whose client has given up must not be proposed again.
            if (write != null && !write.isAbandoned()) {
                chunkScheduler.holdsBack(write);
            }
            return null;
        }
        write = write == null ? chunkScheduler.remove(key) : write;
        if (write != null && wasSkippedAsPossibleDuplicate(write, reply) && host.renumber(write.requestId())) {
            // Remember to refuse the old request id. The sending replica uses it again if it misses the message that
            // asks for a new id.
            refusals.put(key, OLD_REQUEST_ID_REFUSAL);
            return null;
        }
        return write;
    }

    /**
     * Whether the state machine skipped a new write because it could not tell whether the write was a duplicate. This happens if the write
     * was overtaken in the log by too many later calls, or by a call from a higher incarnation of its replica.
     */
    private static boolean wasSkippedAsPossibleDuplicate(PendingCall write, Reply reply) {
        return write.isNew()
                && reply instanceof Reply.Failed failed
                && failed.problem().code() == ProblemCode.NO_LEADER;
    }
}
