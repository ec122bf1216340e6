package io.lockservice.gateway;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.codec.MeasuredCall;
import io.lockservice.cell.repeat.RequestId;
import io.lockservice.cell.repeat.RequestOutcomes;
import io.lockservice.collect.AscendingMap;
import io.lockservice.request.Footprint;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the open calls of this replica's clients. A call is open from the time it is accepted until it is answered, times out, or is
 * abandoned by its client.
 *
 * <p>The gateway sends each call to the current leader, and resends it for as long as it is open. The cell recognizes a resent write by its
 * {@link RequestId} and executes it only once. A client therefore sees a change of leader as a pause, not as an error.
 *
 * <p>A follower answers most reads from its own state instead of forwarding them to the leader. See {@link FollowerReads}.
 */
public final class Gateway {
    private static final long FIRST_RETRY_DELAY_NANOS = 300_000_000;
    private static final long MAX_RETRY_DELAY_NANOS = 2_000_000_000;

    /**
     * The maximum number of times in a row that the retry of a large write is postponed. Retries are postponed while the link from the
     * leader is busy, because the answer may still be on its way. The limit ensures that a lost write is eventually retried.
     */
    private static final int MAX_RETRY_POSTPONEMENTS = 10;

    /**
     * How many newer writes may follow an unanswered write before it is retried ahead of schedule. The cell remembers outcomes only for
     * each replica's most recent writes, so the retry must arrive before newer writes evict the outcome of the first attempt.
     */
    static final int RESEND_AFTER_WRITES = RequestOutcomes.KEPT / 4;

    /** The value of the {@code orderingKey} parameter that lets a call overtake other calls on its way to the leader. */
    public static final long NO_ORDERING_KEY = 0;

    /**
     * The maximum number of calls to retry or time out in one step (one iteration of the replica's main loop). The limit keeps each step
     * much shorter than a leader's lease.
     */
    static final int MAX_DUE_CALLS_PER_STEP = 1_000;

    /**
     * The maximum number of requests to open a session that may be in flight at once. Further requests wait in the gateway, so that when
     * many clients start together, their requests reach the leader only as fast as it answers them.
     */
    static final int NEW_SESSIONS_IN_FLIGHT = 128;

    private static final class OpenCall extends DueCalls.Call {
        final MeasuredCall measured;
        final ClientCall call;
        final OpenCallLimiter.Place limiterPermit;
        final long waitEndsAtNanos;
        final long deadlineNanos;
        long incarnation;

        /**
         * The call's number in its {@link RequestId}. It changes if the leader asks the gateway to {@linkplain Gateway#renumber renumber}
         * the call.
         */
        long number;

        /**
         * A snapshot of {@link Gateway#writeCount}, used to count how many newer writes have followed this one. It is taken when this write
         * gets its {@link #number}, and again whenever {@link Gateway#resendOldestWrite} resends the write.
         */
        long writeCountAtLastSend;

        int sentToLeaderId;

        /** The term ({@link Leadership#sequence}) of the leader that this call was last sent to. */
        long sentToTermSequence;

        long retryDelayNanos = FIRST_RETRY_DELAY_NANOS;
        boolean isClosed;
        boolean everSent;

        /**
         * Whether this is a read that this replica will try to answer from its own state. Once the read has been passed to the leader, the
         * flag stays false, so all retries go to the leader too.
         */
        boolean staysHere;

        /**
         * How many more times the next retry may be postponed while the link from the leader is busy. It is 0 for a new or renumbered call,
         * so the first attempt is never postponed.
         */
        int retryPostponementsLeft;

        /**
         * A human-readable description of what the leader is waiting for before it executes this call; null if it has reported no delay.
         */
        @Nullable
        String delayReason;

        /**
         * The call's entry in {@link Gateway#largeWrites} or {@link Gateway#newSessions}, or null if neither applies. Each of these windows
         * limits how much is in flight, and queues the remaining calls. A queued call gets its {@link #number} only when the window allows
         * it to be sent.
         */
        WriteWindow<OpenCall>.@Nullable Write turn;

        /**
         * Whether this call goes through {@link Gateway#largeWrites}. That is the case for a large write, and for a small write that must
         * stay behind a queued write with the same ordering key.
         */
        boolean isAmongLarge;

        OpenCall(long callId, OpenCallLimiter.Place place, long waitEndsAtNanos, long deadlineNanos) {
            super(callId);
            this.measured = place.call();
            this.call = measured.call();
            this.limiterPermit = place;
            this.waitEndsAtNanos = waitEndsAtNanos;
            this.deadlineNanos = deadlineNanos;
        }

        boolean waitsForTurn() {
            return turn != null && turn.isWaiting();
        }

        void leaveWindow() {
            if (turn != null) {
                turn.leave();
            }
        }
    }

    /**
     * The step by which {@link #incarnationAbove} raises an incarnation number (the number that identifies one run of a replica).
     *
     * <p>Adding 2^32 leaves the low 32 bits unchanged, so two runs never end up with the same number. This works because each run starts
     * with a unique number that fits in 32 bits, derived from the Unix time in seconds.
     */
    private static final long INCARNATION_MODULUS = 1L << 32;

    private final int self;
    private final long initialIncarnation;
    private long incarnation;
    private final OpenCallLimiter admission;
    private final WriteWindow<OpenCall> largeWrites;
    private final WriteWindow<OpenCall> newSessions = new WriteWindow<>(NEW_SESSIONS_IN_FLIGHT);
    private final GatewayHost host;
    private final OwnState own;
    private final FollowerReads<OpenCall> followerReads = new FollowerReads<>();

    /** The open calls by call id, in the order of their arrival. */
    private final AscendingMap<OpenCall> openCalls = new AscendingMap<>();

    /** The open writes by their number in the {@link RequestId}. */
    private final AscendingMap<OpenCall> writesByNumber = new AscendingMap<>();

    /** The other open calls by their number. */
    private final AscendingMap<OpenCall> othersByNumber = new AscendingMap<>();

    /** Open calls by the time at which {@link #processDueCalls} sends them again or ends them. */
    private final DueCalls<OpenCall> callsByDueTime = new DueCalls<>();

    private long lastCallNumber;
    private long writeCount;
    private int knownLeaderId;
    private long leaderTermSequence;
    private boolean mustResendAll;

    /**
     * Creates the gateway of replica {@code self}.
     *
     * @param incarnation the number that distinguishes this process from earlier processes of the replica
     * @param maxCalls the maximum number of open calls; further calls are refused
     * @param windowBytes how many bytes of large writes may be in flight
     */
    public Gateway(int self, long incarnation, int maxCalls, long windowBytes, GatewayHost host, OwnState own) {
        this.self = self;
        this.initialIncarnation = incarnation;
        this.incarnation = incarnation;
        this.admission = new OpenCallLimiter(maxCalls);
        this.largeWrites = new WriteWindow<>(windowBytes);
        this.host = host;
        this.own = own;
    }

    /** Limits the total size of open calls to {@code bytes}. */
    public void limitOpenCallBytes(long bytes) {
        admission.limit(bytes);
    }

    /** Returns the limiter that counts the open calls of each caller. */
    public OpenCallLimiter admission() {
        return admission;
    }

    /** Accepts a call from a client, without an ordering key: the call may overtake other calls on its way to the leader. */
    public void acceptCall(long callId, ClientCall clientCall, long timeoutMs, long sinceNanos, long nowNanos) {
        acceptCall(callId, clientCall, NO_ORDERING_KEY, timeoutMs, sinceNanos, nowNanos);
    }

    /**
     * Accepts a call from a client.
     *
     * @param callId identifies the call; it must be greater than the id of every earlier call
     * @param orderingKey writes with equal keys go to the leader in the order of their arrival
     * @param timeoutMs how long the client waits for an answer, on top of any time that the request itself asks to wait ({@code waitMs})
     * @param sinceNanos the earliest time at which the client may have sent the call; the deadline is computed from it. If this replica was
     *     stalled, the call may have been waiting unread, so this time is earlier than {@code nowNanos}
     */
    public void acceptCall(
            long callId, ClientCall clientCall, long orderingKey, long timeoutMs, long sinceNanos, long nowNanos) {
        accept(callId, clientCall, false, orderingKey, timeoutMs, sinceNanos, nowNanos);
    }

    /** Accepts a linearizable read that a follower can answer from its own state. */
    public void acceptRead(long callId, ClientCall read, long orderingKey, long timeoutMs, long nowNanos) {
        accept(callId, read, true, orderingKey, timeoutMs, nowNanos, nowNanos);
    }

    /**
     * Opens a call, unless this replica is overloaded. A large write or a request for a session first waits for its turn in a queue, and any
     * other call starts immediately. {@link #startCall} gives the call its request id and sends it.
     *
     * @param staysHere whether this is a read that this replica will try to answer from its own state
     * @param orderingKey writes with equal keys go to the leader in the order of their arrival
     */
    private void accept(
            long callId,
            ClientCall clientCall,
            boolean staysHere,
            long orderingKey,
            long timeoutMs,
            long sinceNanos,
            long nowNanos) {
        Request request = clientCall.request();
        OpenCallLimiter.Place place = admission.admit(MeasuredCall.of(clientCall));
        if (place == null) {
            refuseAsOverloaded(
                    callId,
                    "this replica has too many open calls, or this caller has its share of them; nothing was done, try again");
            return;
        }
        // Under load, the limiter replaces a long-polling keep-alive with a copy that is answered immediately. The wait
        // time of the original request then no longer applies.
        Footprint footprint = place.call().footprint();
        long waitMs = footprint.isTransaction()
                ? 0
                : footprint.operations().getFirst().waitMs();
        long waitEndsAtNanos = sinceNanos + waitMs * 1_000_000;
        OpenCall call = new OpenCall(callId, place, waitEndsAtNanos, waitEndsAtNanos + timeoutMs * 1_000_000);
        if (hasTimedOut(call, nowNanos)) {
            place.giveBack();
            refuseAsOverloaded(
                    callId,
                    "this replica was stalled and may have read the request after its timeout; nothing was done, try again");
            return;
        }
        checkForNewLeader();
        call.staysHere = staysHere;
        openCalls.put(call.callId, call);
        call.turn = largeWrites.addIfLarge(place.count().tenant(), orderingKey, request, call.measured.bytes(), call);
        call.isAmongLarge = call.turn != null;
        if (call.turn == null && request instanceof Request.OpenSession) {
            call.turn = newSessions.add(place.count().tenant(), call);
        }
        if (call.turn != null) {
            schedule(call, call.deadlineNanos);
            startWaiting(call.isAmongLarge ? largeWrites : newSessions, nowNanos);
        } else {
            startCall(call, nowNanos);
        }
    }

    private void startWaiting(WriteWindow<OpenCall> window, long nowNanos) {
        for (OpenCall call = window.next(); call != null; call = window.next()) {
            startCall(call, nowNanos);
        }
    }

    private void startCall(OpenCall call, long nowNanos) {
        assignNumber(call, Math.max(lastCallNumber + 1, call.callId));
        sendToLeader(call, nowNanos);
        if (call.call.request() instanceof Request.Write) {
            writeCount++;
            resendOldestWrite(nowNanos);
        }
    }

    private void refuseAsOverloaded(long callId, String why) {
        host.respond(callId, new Reply.Failed(new Problem(ProblemCode.OVERLOADED, why)));
    }

    private static boolean hasTimedOut(OpenCall call, long nowNanos) {
        return nowNanos - call.deadlineNanos >= 0;
    }

    private void assignNumber(OpenCall call, long number) {
        byNumber(call).remove(call.number);
        lastCallNumber = number;
        call.incarnation = incarnation;
        call.number = number;
        call.retryPostponementsLeft = 0;
        call.writeCountAtLastSend = writeCount;
        byNumber(call).put(number, call);
    }

    private AscendingMap<OpenCall> byNumber(OpenCall call) {
        return call.call.request() instanceof Request.Write ? writesByNumber : othersByNumber;
    }

    /** Resends the oldest unanswered write each time that more than {@link #RESEND_AFTER_WRITES} newer writes have followed it. */
    private void resendOldestWrite(long nowNanos) {
        OpenCall oldest = writesByNumber.firstValue();
        if (oldest != null && writeCount - oldest.writeCountAtLastSend > RESEND_AFTER_WRITES) {
            oldest.writeCountAtLastSend = writeCount;
            sendToLeader(oldest, nowNanos);
        }
    }

    private static boolean isKeepAlive(OpenCall call) {
        return call.call.request() instanceof Request.KeepAlive;
    }

    /** Sends the call to the current leader and schedules its retry. If there is no leader, the call waits for one until it times out. */
    private void sendToLeader(OpenCall call, long nowNanos) {
        int leader = knownLeaderId;
        if (leader == 0 || hasTimedOut(call, nowNanos)) {
            schedule(call, call.deadlineNanos);
            return;
        }
        if (call.staysHere) {
            if (leader != self
                    && own.follows(leader)
                    && followerReads.add(call, own.appliedSlot(), host.isLineBusy(leader))) {
                scheduleRetry(call, FIRST_RETRY_DELAY_NANOS, nowNanos);
                return;
            }
            call.staysHere = false;
            followerReads.remove(call);
        }
        call.sentToLeaderId = leader;
        call.sentToTermSequence = leaderTermSequence;
        boolean wasSent = call.everSent;
        call.everSent = true;
        call.retryPostponementsLeft = MAX_RETRY_POSTPONEMENTS;
        long waitLeftMs = Math.max(0, (call.waitEndsAtNanos - nowNanos) / 1_000_000);
        // A keep-alive is a long poll, so add its remaining wait time to the retry delay (which is still capped if the
        // leader is remote). Early retries would be costly, because every session has a keep-alive open.
        long keepAliveWaitNanos = isKeepAlive(call) ? waitLeftMs * 1_000_000 : 0;
        // Use a long retry delay if this replica is the leader. The call does not cross the network, so it can only be
        // lost through overload.
        long retryDelayNanos = leader == self
                ? keepAliveWaitNanos + MAX_RETRY_DELAY_NANOS
                : Math.min(keepAliveWaitNanos + call.retryDelayNanos, MAX_RETRY_DELAY_NANOS);
        scheduleRetry(call, retryDelayNanos, nowNanos);
        long answeredBelow = writesByNumber.isEmpty() ? lastCallNumber + 1 : writesByNumber.firstKey();
        RequestId requestId = new RequestId(self, call.incarnation, call.number, answeredBelow);
        if (leader == self) {
            host.handleHere(requestId, call.measured, waitLeftMs);
            return;
        }
        Problem notSent = host.forward(leader, leaderTermSequence, requestId, call.call, waitLeftMs);
        // If forwarding failed, report the failure only for a read or a first attempt. For any other call, an earlier
        // attempt may have modified the cell, so the call stays open until it is answered or times out.
        if (notSent != null && (!wasSent || call.call.request() instanceof Request.Read)) {
            closeCall(call.callId);
            host.respond(call.callId, new Reply.Failed(notSent));
        }
    }

    /**
     * Handles the leader's answer to {@link OwnState#askPosition}. The leader's position is the last log slot that it has applied. The
     * reads that were waiting for this answer may run once this replica has applied that slot too.
     *
     * @param askedBy the initial incarnation number of the process that asked; an answer to an earlier run of this replica is ignored
     * @param question the sequence number of the request that the leader is answering
     * @param slot the leader's position
     */
    public void onPosition(long askedBy, long question, long slot) {
        if (askedBy == initialIncarnation) {
            followerReads.answered(question, slot);
        }
    }

    private void startReads(long nowNanos) {
        long slot = own.appliedSlot();
        for (OpenCall next = followerReads.next(slot); next != null; next = followerReads.next(slot)) {
            OpenCall read = next;
            schedule(read, read.deadlineNanos);
            own.whenRoom(read.call, () -> readHere(read, nowNanos));
        }
    }

    private void readHere(OpenCall read, long sinceNanos) {
        if (!read.staysHere || read.isClosed) {
            return;
        }
        Reply reply = own.read(read.call);
        if (reply == null) {
            read.staysHere = false;
            schedule(read, sinceNanos);
        } else {
            closeCall(read.callId);
            host.respond(read.callId, reply);
        }
    }

    private void askPosition(long nowNanos) {
        if (nanosUntilQuestion(nowNanos) <= 0) {
            long question = followerReads.ask(nowNanos);
            // Ask only if another replica leads and this replica has caught up with the log. Otherwise the waiting
            // reads are handled when their next retry is due.
            if (knownLeaderId != 0 && knownLeaderId != self && own.follows(knownLeaderId)) {
                own.askPosition(knownLeaderId, initialIncarnation, question);
            }
        }
    }

    /**
     * Returns the time until {@link #processDueCalls} asks the leader for its position (the last log slot that it has applied), or
     * {@link Long#MAX_VALUE} if no read needs a new request for the position.
     */
    public long nanosUntilQuestion(long nowNanos) {
        return followerReads.nanosUntilQuestion(nowNanos);
    }

    private void scheduleRetry(OpenCall call, long retryDelayNanos, long nowNanos) {
        schedule(call, nowNanos + Math.min(retryDelayNanos, call.deadlineNanos - nowNanos));
    }

    private void schedule(OpenCall call, long dueAtNanos) {
        if (!call.isClosed) {
            callsByDueTime.schedule(call, dueAtNanos);
        }
    }

    /**
     * Identifies one term of a leader.
     *
     * @param leader the leader's replica id
     * @param sequence the term's number, which is the sequence part of the leader's Paxos proposal number
     */
    public record Leadership(int leader, long sequence) {}

    /**
     * Passes a leader's answer to the client, unless the call is already closed.
     *
     * <p>A leader can refuse a call {@linkplain ProblemCode#isBeforeLog without putting it into the log}. Such a refusal is ignored unless
     * it comes from the leader and term that the call was last sent to, because a newer attempt may still succeed.
     *
     * @param number the call's number in its {@link RequestId}
     * @param term the leader that answered, and its term
     * @param respond answers the client, given the client's call id
     */
    public void onAnswer(long callIncarnation, long number, Leadership term, Reply reply, LongConsumer respond) {
        OpenCall call = findOpenCall(callIncarnation, number);
        if (call == null) {
            return;
        }
        if (!isRefusedBeforeLog(reply) || wasLastSentTo(call, term)) {
            closeCall(call.callId);
            respond.accept(call.callId);
        }
    }

    private @Nullable OpenCall findOpenCall(long callIncarnation, long number) {
        OpenCall write = writesByNumber.get(number);
        OpenCall call = write == null ? othersByNumber.get(number) : write;
        return call == null || call.incarnation != callIncarnation ? null : call;
    }

    private static boolean wasLastSentTo(OpenCall call, Leadership to) {
        return call.sentToLeaderId == to.leader() && call.sentToTermSequence == to.sequence();
    }

    /**
     * Gives a call a new {@link RequestId} and schedules an immediate resend. This is safe because the cell has not executed the call under
     * the old id, and never will.
     *
     * <p>The leader asks for a new id in two cases:
     *
     * <ul>
     *   <li>The id contains an outdated incarnation number (the number that identifies one run of this replica).
     *   <li>So many newer calls have overtaken this call that the cell can no longer reliably deduplicate it.
     * </ul>
     */
    public void renumber(long callIncarnation, long number, Leadership term, long nowNanos) {
        OpenCall call = findOpenCall(callIncarnation, number);
        if (call != null && wasLastSentTo(call, term)) {
            assignNumber(call, lastCallNumber + 1);
            schedule(call, nowNanos);
        }
    }

    /**
     * Records that {@code leader} is delaying a call. {@code delayReason} is a human-readable description of what the leader is waiting
     * for.
     */
    public void onCallDelayed(long callIncarnation, long number, int leader, String delayReason) {
        OpenCall call = findOpenCall(callIncarnation, number);
        if (call != null && call.sentToLeaderId == leader) {
            call.delayReason = delayReason;
            // The leader may delay this call for a long time, so let the waiting writes go ahead of it.
            call.leaveWindow();
        }
    }

    private static boolean isRefusedBeforeLog(Reply reply) {
        return reply instanceof Reply.Failed failed && failed.problem().code().isBeforeLog();
    }

    /**
     * Raises the incarnation number, which identifies this run of the replica, if an earlier run used a higher one. Otherwise the cell
     * would ignore this run's calls as outdated.
     *
     * <p>Incarnation numbers normally grow with each run, starting from the creation time of the data directory. They can go backwards if
     * the directory is recreated while the clock is behind.
     *
     * @param known the highest incarnation number in any call that the cell has executed for this replica
     */
    public void raiseIncarnationAbove(long known) {
        if (known > incarnation) {
            incarnation = incarnationAbove(known, initialIncarnation);
        }
    }

    /**
     * Returns the lowest incarnation number above {@code known} that this process may use. A process uses only its
     * {@code initialIncarnation} plus multiples of {@link #INCARNATION_MODULUS}, so two processes never use the same number.
     */
    static long incarnationAbove(long known, long initialIncarnation) {
        return known + 1 + Math.floorMod(initialIncarnation - known - 1, INCARNATION_MODULUS);
    }

    /** Closes a call whose client has stopped waiting, and tells the leader to drop the call unless it is already in the log. */
    public void abandonCall(long callId) {
        OpenCall call = closeCall(callId);
        if (call != null && call.sentToLeaderId != 0) {
            host.gone(call.sentToLeaderId, call.incarnation, call.number);
        }
    }

    private @Nullable OpenCall closeCall(long callId) {
        OpenCall closed = openCalls.remove(callId);
        if (closed != null) {
            closed.isClosed = true;
            byNumber(closed).remove(closed.number);
            callsByDueTime.remove(closed);
            followerReads.remove(closed);
            closed.limiterPermit.giveBack();
            closed.leaveWindow();
        }
        return closed;
    }

    /**
     * Handles the leader's report that a call carried an outdated term: adopts the new term, and marks all open calls for resending.
     * Ignores the report unless it concerns a call from this process, comes from the known leader, and names a newer term.
     *
     * @param sequence the leader's current term
     */
    public void onOutdatedTerm(long callIncarnation, int leader, long sequence) {
        boolean isOwn = callIncarnation == incarnation || callIncarnation == initialIncarnation;
        if (isOwn && leader == knownLeaderId && sequence > leaderTermSequence) {
            leaderTermSequence = sequence;
            markAllForResend();
        }
    }

    /**
     * Marks all open calls to be sent again when this replica stops leading. This is necessary because a leader that steps down discards
     * the calls that it was processing.
     */
    public void forgetOwnLeadership() {
        knownLeaderId = 0;
        leaderTermSequence = 0;
        markAllForResend();
    }

    private void markAllForResend() {
        mustResendAll = true;
        for (OpenCall call : openCalls.values()) {
            call.sentToLeaderId = 0;
            call.delayReason = null;
        }
    }

    /** Marks all open calls to be sent again if there is a new leader, or a new term of the same leader. */
    private void checkForNewLeader() {
        int leader = host.leader();
        if (leader != knownLeaderId || host.leaderSequence() > leaderTermSequence) {
            knownLeaderId = leader;
            leaderTermSequence = host.leaderSequence();
            markAllForResend();
        }
    }

    /** Sends calls to a new leader, retries unanswered calls and ends those that have timed out. */
    public void processDueCalls(long nowNanos) {
        startReads(nowNanos);
        checkForNewLeader();
        if (mustResendAll && knownLeaderId != 0) {
            mustResendAll = false;
            sendAllToNewLeader(nowNanos);
        }
        for (int left = MAX_DUE_CALLS_PER_STEP; left > 0 && nanosUntilDue(nowNanos) <= 0; left--) {
            OpenCall call = callsByDueTime.first();
            if (hasTimedOut(call, nowNanos)) {
                abandonCall(call.callId);
                host.respond(call.callId, new Reply.Failed(timeoutProblem(call)));
            } else if (call.isAmongLarge && call.retryPostponementsLeft > 0 && host.isLineBusy(knownLeaderId)) {
                // Postpone the retry, because the answer is probably just late. The leader first replicates the large
                // write to this replica, and the answer queues up behind that data on the busy link.
                call.retryPostponementsLeft--;
                scheduleRetry(call, FIRST_RETRY_DELAY_NANOS, nowNanos);
            } else {
                call.retryDelayNanos = Math.min(MAX_RETRY_DELAY_NANOS, call.retryDelayNanos * 2);
                sendToLeader(call, nowNanos);
            }
        }
        startWaiting(largeWrites, nowNanos);
        startWaiting(newSessions, nowNanos);
        askPosition(nowNanos);
    }

    /**
     * Sends the open calls to a new leader.
     *
     * <p>If there are more than {@link #MAX_DUE_CALLS_PER_STEP} keep-alives, sending them all at once would stall the replica's main loop.
     * In that case, the keep-alives are left for {@link #processDueCalls} to send in batches.
     */
    private void sendAllToNewLeader(long nowNanos) {
        boolean hasManyKeepAlives = admission.keepAlives().used() > MAX_DUE_CALLS_PER_STEP;
        for (OpenCall call : openCalls.values()) {
            if (hasManyKeepAlives && isKeepAlive(call) && call.sentToLeaderId == 0) {
                schedule(call, nowNanos);
            } else {
                sendIfUnsent(call, nowNanos);
            }
        }
    }

    /** Returns the time until the next call must be sent again or times out; {@link Long#MAX_VALUE} if no call is open. */
    public long nanosUntilDue(long nowNanos) {
        return callsByDueTime.nanosUntilDue(nowNanos);
    }

    /**
     * Sends a call to the new leader. Does nothing if the call:
     *
     * <ul>
     *   <li>has already been sent to that leader;
     *   <li>is still queued in {@link #largeWrites} or {@link #newSessions};
     *   <li>was answered in the meantime, while other calls were being sent; or
     *   <li>has timed out.
     * </ul>
     */
    private void sendIfUnsent(OpenCall call, long nowNanos) {
        if (call.sentToLeaderId == 0 && !call.waitsForTurn() && !call.isClosed && !hasTimedOut(call, nowNanos)) {
            sendToLeader(call, nowNanos);
        }
    }

    private Problem timeoutProblem(OpenCall call) {
        if (call.waitsForTurn() && knownLeaderId != 0) {
            return new Problem(
                    ProblemCode.OVERLOADED,
                    "too many " + (call.isAmongLarge ? "large writes" : "new sessions")
                            + " were before this one; nothing was done, try again");
        }
        String advice = "; nothing was changed, try again";
        if (call.everSent && call.call.request() instanceof Request.Write) {
            advice = "; the write may have been done, retry it with the same Idempotency-Key to find out";
        } else if (call.everSent && call.call.request() instanceof Request.Administer) {
            advice = "; the cell may have been changed, check /v1/cell before you try again";
        }
        if (!host.hasLeader()) {
            return new Problem(ProblemCode.NO_LEADER, "no leader responded in time" + advice);
        }
        String why = call.delayReason == null
                ? "the cell has a leader, but the response did not come in time"
                : "the leader waited for " + call.delayReason;
        return new Problem(ProblemCode.TIMED_OUT, why + advice);
    }
}
