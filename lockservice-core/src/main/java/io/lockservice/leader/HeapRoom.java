package io.lockservice.leader;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Name;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Request;
import io.lockservice.api.codec.CallLengths;
import io.lockservice.api.codec.ReplySize;
import io.lockservice.cell.Forecast;
import io.lockservice.cell.ReadBytes;
import io.lockservice.cell.StateMachine;
import io.lockservice.cell.Usage;
import io.lockservice.cell.command.Command;
import io.lockservice.cell.repeat.Outcome;
import io.lockservice.cell.repeat.RequestId;
import io.lockservice.cell.table.HeapLimit;
import io.lockservice.share.FairLimiter;
import io.lockservice.text.Utf8;
import io.lockservice.wire.Feature;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the state within the heap of every replica. Every write leaves an outcome and events, so every write counts:
 *
 * <ul>
 *   <li>Below the limit all writes are accepted, but only so many at once that they overshoot it by little.
 *   <li>A caller that has much must leave the last part to the others.
 *   <li>At the limit those that add data are refused, see {@link Growth}. The others use a reserve.
 *   <li>When the reserve is used up, only writes that really remove something are accepted.
 * </ul>
 */
final class HeapRoom {
    /** The reserve, as a part of the limit. */
    private static final int RESERVE_SHARE = 8;

    /** Writes on their way may take this part of the limit even if the heap is full. */
    private static final int UNDER_WAY_SHARE = 16;

    /** The heap is nearly full if only this part of the limit is left. */
    private static final int NEARLY_FULL_SHARE = 5;

    /** The events of names up to this length fit into the smallest heap, however many the log keeps. */
    private static final int SHORT_NAME_BYTES = 128;

    private static final Problem RESERVE_USED = new Problem(
            ProblemCode.STORAGE_FULL,
            "the heap of a replica is full, and this request would not remove anything; nothing was done. Delete data, close sessions,"
                    + " or wait until the outcomes of earlier writes expire");
    private static final Problem SHARE_USED = new Problem(
            ProblemCode.STORAGE_FULL,
            "the heap of a replica is nearly full, and this caller has had its share of it; nothing was done. Delete data, close"
                    + " sessions, or wait until the outcomes of its earlier writes expire");
    private static final Problem LARGE_OUTCOMES = new Problem(
            ProblemCode.STORAGE_FULL,
            "the outcomes of transactions that write and also read large files take half of the heap, or this caller's share of that;"
                    + " nothing was done. Read in a transaction of its own, send Lockservice-Forget-Key, or wait until these"
                    + " outcomes expire");
    private static final Problem LONG_EVENTS = new Problem(
            ProblemCode.STORAGE_FULL,
            "the events of long names fill their part of the heap; nothing was done. Use names of at most "
                    + SHORT_NAME_BYTES + " bytes, or ask the operators to finish the upgrade of the cell");
    private static final Problem TOO_MANY = new Problem(
            ProblemCode.OVERLOADED,
            "too many writes are on their way for the heap that is left; nothing was done, try again");

    private final StateMachine state;
    private final DutyHost host;
    private final ProposedCalls proposed;
    private final long mostReadBytes;
    private final Proposals proposals;
    private final CallLengths lengths = new CallLengths();

    /** The limit that this leader has proposed last, or found in the state. */
    private long loggedBytes;

    /** A transaction may always read one file of {@code maxContentBytes}. */
    HeapRoom(StateMachine state, DutyHost host, ProposedCalls proposed, Proposals proposals, int maxContentBytes) {
        this.proposals = proposals;
        this.state = state;
        this.host = host;
        this.proposed = proposed;
        this.mostReadBytes = Math.max(ReplySize.PAGE_BYTES, maxContentBytes);
    }

    /** Called when this replica starts to serve as leader. */
    void start() {
        loggedBytes = state.heapLimitBytes();
        tick();
    }

    /** Writes the limit into the log if it has changed. */
    void tick() {
        long limit = host.heapLimitBytes();
        if (limit != loggedBytes
                && limit != Long.MAX_VALUE
                && host.has(Feature.HEAP_LIMIT)
                && proposals.propose(new Command.LimitHeap(limit))) {
            loggedBytes = limit;
        }
    }

    /** The refusal of a transaction that reads too much from the current state; null if it does not. */
    @Nullable
    Problem tooLargeNow(ClientCall call) {
        return tooLarge(state.forecast().readBytes(call, name -> ReadBytes.Written.NOTHING));
    }

    private @Nullable Problem tooLarge(long readBytes) {
        return readBytes <= mostReadBytes
                ? null
                : ReplySize.tooLarge(
                        "the contents that this transaction reads",
                        readBytes,
                        mostReadBytes,
                        "nothing was done, read fewer files at once");
    }

    /** Why a write that was not executed before is refused, or null if it is not. */
    @Nullable
    Problem refusal(RequestId requestId, ClientCall call) {
        long limit = host.heapLimitBytes();
        long readBytes = readBytes(call);
        Problem tooLarge = tooLarge(readBytes);
        if (tooLarge != null) {
            return tooLarge;
        }
        if (readBytes > Outcome.LARGE_BYTES
                && call.idempotency() != null
                && state.forecast().largeKeyBytes()
                                + FairLimiter.leftBy(state.usage().largeOutcomeBytesOf(call))
                        > limit / 2) {
            return LARGE_OUTCOMES;
        }
        if (hasTooManyEvents(limit) && hasLongName(call.request()) && !removesSomething(call)) {
            return LONG_EVENTS;
        }
        long beyond = state.heapBytes() - limit;
        if (setsTree(call.request()) && beyond + state.forecast().addedBytes(call) > 0) {
            return Growth.REFUSAL;
        }
        boolean isFull = beyond >= 0 || host.isHeapFull();
        if (!isFull && !isBeyondShare(call, -beyond)) {
            return null;
        }
        // Only a write makes the cell forget the outcomes that its replica has delivered. They must not keep all writes
        // out.
        if (state.forecast().forgetsOutcomes(requestId, Math.max(0, beyond) + limit / UNDER_WAY_SHARE)) {
            return null;
        }
        if (!isFull) {
            return removesSomething(call) ? null : SHARE_USED;
        }
        if (Growth.isBy(call, state)) {
            return Growth.REFUSAL;
        }
        return isReserveUsed(limit) && !removesSomething(call) ? RESERVE_USED : null;
    }

    /** Applies the rule of {@link FairLimiter}. A write that adds no data can only add its outcome, so only outcomes count against it. */
    private boolean isBeyondShare(ClientCall call, long freeBytes) {
        // Nobody has more than all have, so most writes need not look up their caller.
        if (freeBytes >= FairLimiter.leftBy(state.heapBytes()) || ClientCall.isOperator(call.principal())) {
            return false;
        }
        Usage usage = state.usage();
        String owner = Usage.ownerOf(call);
        if (Growth.isBy(call, state)) {
            return freeBytes < FairLimiter.leftBy(usage.heapBytesOf(owner));
        }
        return call.idempotency() != null && freeBytes < FairLimiter.leftBy(usage.outcomeBytesOf(owner));
    }

    /** Such a write is small, but can add any amount. */
    private static boolean setsTree(Request request) {
        return request instanceof Request.SetAclRule || (request instanceof Request.SetAcl set && set.recursive());
    }

    private boolean isReserveUsed(long limit) {
        return state.heapBytes() - limit >= limit / RESERVE_SHARE;
    }

    private boolean removesSomething(ClientCall call) {
        return !Growth.isBy(call, state) && state.forecast().removesSomething(call);
    }

    /** Without a limit in the state, the event log keeps a fixed number of events. Only shorter ones make it smaller. */
    private boolean hasTooManyEvents(long limit) {
        return state.heapLimitBytes() == 0 && state.eventBytes() > HeapLimit.shareOf(limit);
    }

    private static boolean hasLongName(Request request) {
        if (request instanceof Request.Transaction all) {
            return all.operations().anyMatch(each -> each instanceof Request.Write && hasLongName(each));
        }
        Name name = request instanceof Request.OpenHandle open
                ? open.name()
                : request instanceof Request.OfNode of ? of.name() : null;
        return name != null && Utf8.length(name.path()) > SHORT_NAME_BYTES;
    }

    /** All earlier commands are in the state or among the proposed calls, so no file can be longer when this one is applied. */
    private long readBytes(ClientCall call) {
        return state.forecast().readBytes(call, proposed::writtenTo);
    }

    /** The heap that a write takes on its way through the log and in the state, in bytes. */
    long cost(ClientCall call) {
        Forecast forecast = state.forecast();
        return lengths.of(call) + forecast.addedBytes(call) + replyBytes(call);
    }

    /** A transaction that is repeated gets its first reply again, whatever the files contain now. */
    private long replyBytes(ClientCall call) {
        return call.request() instanceof Request.Transaction
                ? Math.max(readBytes(call), state.forecast().repeatedBytes(call))
                : 0;
    }

    /** Why a write of this {@link #cost} cannot be proposed at this very moment, or null if it can. */
    @Nullable
    Problem overload(RequestId requestId, ClientCall call, long cost) {
        long limit = host.heapLimitBytes();
        // The files may have grown while the write waited for clients to drop their copies.
        Problem tooLarge = tooLarge(readBytes(call));
        if (tooLarge != null && !state.isRepeat(requestId, call)) {
            return tooLarge;
        }
        // The cell keeps the outcomes of a replica's calls as long as an older call of that replica is open.
        if (replyBytes(call) > Outcome.LARGE_BYTES
                && state.forecast().leavesLargeOutcomes(requestId, limit / RESERVE_SHARE)) {
            return TOO_MANY;
        }
        if (proposed.bytes() == 0) {
            return null;
        }
        if (isReserveUsed(limit) && proposed.hasSameAs(call)) {
            // Only the first one removes something.
            return TOO_MANY;
        }
        long slack = limit / UNDER_WAY_SHARE;
        long missing = proposed.bytes() + cost - slack - Math.min(limit / 2, Math.max(0, limit - state.heapBytes()));
        if (missing <= 0) {
            return null;
        }
        if (!Growth.isBy(call, state)) {
            // Writes that add data must not crowd out releases and deletions.
            return missing <= slack ? null : TOO_MANY;
        }
        // Near the limit a retry would not help: the writes on their way fill the rest.
        return state.heapBytes() >= limit - limit / NEARLY_FULL_SHARE ? Growth.REFUSAL : TOO_MANY;
    }
}
