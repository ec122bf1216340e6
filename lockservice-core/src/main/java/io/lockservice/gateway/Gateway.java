package io.lockservice.gateway;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.codec.CallLengths;
import io.lockservice.cell.repeat.RequestId;
import io.lockservice.cell.repeat.RequestOutcomes;
import io.lockservice.request.Footprint;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the open calls of this replica's clients. Each call is sent to the current leader, repeatedly, until it is
 * answered or times out. The {@link RequestId} makes retries harmless. So a client sees a change of leader as a pause, not
 * as an error.
 */
public final class Gateway {
    private static final long FIRST_RETRY_NANOS = 300_000_000;
    private static final long LAST_RETRY_NANOS = 2_000_000_000;

    /** A line may stay busy although the write was lost, so its retry waits at most this many times. */
    private static final int WAITS_FOR_LINE = 10;

    /**
     * A write is sent again at once if this many later writes have arrived since. The cell keeps a limited number of
     * outcomes per replica. For older calls it cannot tell whether they were executed.
     */
    static final int LATER_WRITES = RequestOutcomes.KEPT / 4;

    /** The ordering key of calls that have no order with others. */
    public static final long NO_ORDERING_KEY = 0;

    /** Maximum number of calls that are sent again or ended in one step, so that steps stay much shorter than a leader's lease. */
    static final int DUE_AT_ONCE = 1_000;

    private static final class OpenCall implements Comparable<OpenCall> {
        final long callId;
        final ClientCall call;
        final OpenCallLimiter.Place place;
        final long waitEndNanos;
        final long deadlineNanos;
        long incarnation;

        /** The call's number in its {@link RequestId}. It changes if the leader asks for a new one. */
        long number;

        /** The value of {@code writes} when this write got its number, or was last sent because of later writes. */
        long writesSeen;

        int sentTo;
        long sentSequence;
        long dueNanos;
        long retryNanos = FIRST_RETRY_NANOS;
        boolean everSent;

        /** How often the next retry may still wait for a busy line. 0 until the call is sent under its current number. */
        int waitsLeft;

        /** What the leader holds this call back for; null if it has not said so. */
        @Nullable
        String awaited;

        /** Null unless the call is a large write, or came behind one. It has no number until it has had its turn. */
        LargeWrites<OpenCall>.@Nullable Write large;

        OpenCall(long callId, OpenCallLimiter.Place place, long waitEndNanos, long deadlineNanos) {
            this.callId = callId;
            this.call = place.call();
            this.place = place;
            this.waitEndNanos = waitEndNanos;
            this.deadlineNanos = deadlineNanos;
        }

        boolean waitsForTurn() {
            return large != null && large.isWaiting();
        }

        void leaveWindow() {
            if (large != null) {
                large.leave();
            }
        }

        @Override
        public int compareTo(OpenCall other) {
            return dueNanos == other.dueNanos
                    ? Long.compare(callId, other.callId)
                    : Long.signum(dueNanos - other.dueNanos);
        }
    }

    /** Larger than any number that a data directory gives to a process: those are based on seconds since 1970. */
    private static final long PROCESSES = 1L << 32;

    private final int self;
    private final long process;
    private long incarnation;
    private final OpenCallLimiter admission;
    private final LargeWrites<OpenCall> largeWrites;
    private final GatewayHost host;
    private final CallLengths lengths = new CallLengths();
    /** By call id, in the order of arrival. */
    private final Map<Long, OpenCall> open = new LinkedHashMap<>();

    /** Open calls by their number in the {@link RequestId}. */
    private final Map<Long, OpenCall> numbered = new HashMap<>();

    private final TreeMap<Long, OpenCall> openWrites = new TreeMap<>();

    /** Open calls by the time at which {@link #look} sends them again or ends them. */
    private final TreeSet<OpenCall> due = new TreeSet<>();

    private long lastNumber;
    private long writes;
    private int lastLeader;
    private long lastSequence;
    private boolean leaderIsNew;

    /**
     * A gateway for process {@code incarnation} of replica {@code self}. Refuses calls beyond {@code maxCalls} open
     * ones, and lets {@code windowBytes} of large writes be in flight.
     */
    public Gateway(int self, long incarnation, int maxCalls, long windowBytes, GatewayHost host) {
        this.self = self;
        this.process = incarnation;
        this.incarnation = incarnation;
        this.admission = new OpenCallLimiter(maxCalls);
        this.largeWrites = new LargeWrites<>(windowBytes);
        this.host = host;
    }

    /** Limits the total size of open calls to {@code bytes}. */
    public void limit(long bytes) {
        admission.limit(bytes);
    }

    /** Who has how many calls open. */
    public OpenCallLimiter admission() {
        return admission;
    }

    /** Accepts a call that has no order with others. */
    public void called(long callId, ClientCall clientCall, long timeoutMs, long sinceNanos, long nowNanos) {
        called(callId, clientCall, NO_ORDERING_KEY, timeoutMs, sinceNanos, nowNanos);
    }

    /**
     * Accepts a call from a client.
     *
     * @param callId unique and increasing
     * @param orderingKey writes with equal keys go to the leader in the order of their arrival
     * @param timeoutMs how long the client waits for an answer, in addition to the {@code waitMs} of the call
     * @param sinceNanos the earliest time at which the client may have sent the call: before {@code nowNanos} if this
     *     replica was stalled
     */
    public void called(long callId, ClientCall clientCall, long orderingKey, long timeoutMs, long sinceNanos, long nowNanos) {
        Request request = clientCall.request();
        long bytes = lengths.of(clientCall);
        Footprint footprint = Footprint.of(request);
        OpenCallLimiter.Place place = admission.admit(clientCall, footprint.onlyFrees(), bytes);
        if (place == null) {
            refuse(
                    callId,
                    "this replica has too many open calls, or this caller has its share of them; nothing was done, try again");
            return;
        }
        // The limiter may have taken the wait from a keep-alive.
        long waitMs = place.call().request() == request && !footprint.isTransaction()
                ? footprint.operations().get(0).waitMs()
                : 0;
        long waitEndNanos = sinceNanos + waitMs * 1_000_000;
        OpenCall call = new OpenCall(callId, place, waitEndNanos, waitEndNanos + timeoutMs * 1_000_000);
        if (isOver(call, nowNanos)) {
            place.giveBack();
            refuse(
                    callId,
                    "this replica was stalled and may have read the request after its timeout; nothing was done, try again");
            return;
        }
        noticeLeader();
        open.put(call.callId, call);
        call.large = largeWrites.add(place.count().tenant(), orderingKey, request, bytes, call);
        if (call.large != null) {
            schedule(call, call.deadlineNanos);
            startLargeWrites(nowNanos);
        } else {
            start(call, nowNanos);
        }
    }

    private void startLargeWrites(long nowNanos) {
        for (OpenCall call = largeWrites.next(); call != null; call = largeWrites.next()) {
            start(call, nowNanos);
        }
    }

    private void start(OpenCall call, long nowNanos) {
        giveNumber(call, Math.max(lastNumber + 1, call.callId));
        bring(call, nowNanos);
        if (call.call.request() instanceof Request.Write) {
            writes++;
            hurryOldest(nowNanos);
        }
    }

    private void refuse(long callId, String why) {
        host.respond(callId, new Reply.Failed(new Problem(ProblemCode.OVERLOADED, why)));
    }

    private static boolean isOver(OpenCall call, long nowNanos) {
        return nowNanos - call.deadlineNanos >= 0;
    }

    private void giveNumber(OpenCall call, long number) {
        numbered.remove(call.number);
        openWrites.remove(call.number);
        lastNumber = number;
        call.incarnation = incarnation;
        call.number = number;
        call.waitsLeft = 0;
        numbered.put(number, call);
        if (call.call.request() instanceof Request.Write) {
            openWrites.put(number, call);
            call.writesSeen = writes;
        }
    }

    /** Sends the oldest open write again if {@link #LATER_WRITES} requires it. */
    private void hurryOldest(long nowNanos) {
        Map.Entry<Long, OpenCall> oldest = openWrites.firstEntry();
        if (oldest != null && writes - oldest.getValue().writesSeen > LATER_WRITES) {
            oldest.getValue().writesSeen = writes;
            bring(oldest.getValue(), nowNanos);
        }
    }

    private static boolean isKeepAlive(OpenCall call) {
        return call.call.request() instanceof Request.KeepAlive;
    }

    private void bring(OpenCall call, long nowNanos) {
        int leader = lastLeader;
        if (leader == 0 || isOver(call, nowNanos)) {
            schedule(call, call.deadlineNanos);
            return;
        }
        call.sentTo = leader;
        call.sentSequence = lastSequence;
        boolean wasSent = call.everSent;
        call.everSent = true;
        call.waitsLeft = WAITS_FOR_LINE;
        long waitLeftMs = Math.max(0, (call.waitEndNanos - nowNanos) / 1_000_000);
        // No answer to a keep-alive is expected while it waits, and there is one for each session.
        long quietNanos = isKeepAlive(call) ? waitLeftMs * 1_000_000 : 0;
        // A call cannot get lost on the way to this replica's own duties. They only drop it if they have no capacity.
        long retryNanos = leader == self
                ? quietNanos + LAST_RETRY_NANOS
                : Math.min(quietNanos + call.retryNanos, LAST_RETRY_NANOS);
        scheduleRetry(call, retryNanos, nowNanos);
        long answeredBelow = openWrites.isEmpty() ? lastNumber + 1 : openWrites.firstKey();
        RequestId requestId = new RequestId(self, call.incarnation, call.number, answeredBelow);
        if (leader == self) {
            host.handleHere(requestId, call.call, waitLeftMs);
            return;
        }
        Problem notSent = host.forward(leader, lastSequence, requestId, call.call, waitLeftMs);
        // An earlier attempt may have had an effect. Then the call waits for a leader that can tell.
        if (notSent != null && (!wasSent || call.call.request() instanceof Request.Read)) {
            close(call.callId);
            host.respond(call.callId, new Reply.Failed(notSent));
        }
    }

    private void scheduleRetry(OpenCall call, long retryNanos, long nowNanos) {
        schedule(call, nowNanos + Math.min(retryNanos, call.deadlineNanos - nowNanos));
    }

    private void schedule(OpenCall call, long dueNanos) {
        if (open.containsKey(call.callId)) {
            due.remove(call);
            call.dueNanos = dueNanos;
            due.add(call);
        }
    }

    /** One term of a leader. {@code sequence} is that of its proposal number. */
    public record Leadership(int leader, long sequence) {}

    /**
     * Accepts the answer to a call, or ignores it if the call is already closed. Results from the replicated state are
     * valid from any leader. A refusal that a leader made without consulting the state is valid only if the call was
     * not sent to another leader or in another term since, because it may be executed there.
     *
     * @param number the call's number in its {@link RequestId}
     * @param respond answers the client, given the client's call id
     */
    public void answered(long callIncarnation, long number, Leadership by, Reply reply, LongConsumer respond) {
        OpenCall call = find(callIncarnation, number);
        if (call == null) {
            return;
        }
        if (!isBeforeLog(reply) || wasBroughtLast(call, by)) {
            close(call.callId);
            respond.accept(call.callId);
        }
    }

    private @Nullable OpenCall find(long callIncarnation, long number) {
        OpenCall call = numbered.get(number);
        return call == null || call.incarnation != callIncarnation ? null : call;
    }

    private static boolean wasBroughtLast(OpenCall call, Leadership to) {
        return call.sentTo == to.leader() && call.sentSequence == to.sequence();
    }

    /**
     * Sends a call again under a new number. The leader has not executed it under {@code number} and never will: either
     * the cell has executed calls of a process with a higher number, or it may soon no longer know whether this call
     * was executed.
     */
    public void renumber(long callIncarnation, long number, Leadership by, long nowNanos) {
        OpenCall call = find(callIncarnation, number);
        if (call != null && wasBroughtLast(call, by)) {
            giveNumber(call, lastNumber + 1);
            schedule(call, nowNanos);
        }
    }

    /** Notes that {@code leader} holds a call back. {@code awaited} says in words what it waits for. */
    public void delayed(long callIncarnation, long number, int leader, String awaited) {
        OpenCall call = find(callIncarnation, number);
        if (call != null && call.sentTo == leader) {
            call.awaited = awaited;
            // It may wait for long, and delays no other command meanwhile.
            call.leaveWindow();
        }
    }

    private static boolean isBeforeLog(Reply reply) {
        return reply instanceof Reply.Failed failed && failed.problem().code().isBeforeLog();
    }

    /**
     * Raises this process's number if the cell has executed calls of process {@code known} of this replica, because the
     * cell ignores processes with lower numbers. A process number starts with the time at which the data directory was
     * created. So a process on older data has a higher number if the clock was behind when the current directory was
     * created.
     */
    public void follow(long known) {
        if (known > incarnation) {
            incarnation = numberAbove(known, process);
        }
    }

    /**
     * The first number above {@code known} that belongs to {@code process}. All numbers of a process have the same
     * remainder modulo {@link #PROCESSES}, so two processes never use the same number.
     */
    static long numberAbove(long known, long process) {
        return known + 1 + Math.floorMod(process - known - 1, PROCESSES);
    }

    /**
     * Closes a call whose client no longer waits, and tells the leader not to execute it if it is not in the log yet.
     */
    public void gone(long callId) {
        OpenCall call = close(callId);
        if (call != null && call.sentTo != 0) {
            host.gone(call.sentTo, call.incarnation, call.number);
        }
    }

    private @Nullable OpenCall close(long callId) {
        OpenCall closed = open.remove(callId);
        if (closed != null) {
            openWrites.remove(closed.number);
            numbered.remove(closed.number);
            due.remove(closed);
            closed.place.giveBack();
            closed.leaveWindow();
        }
        return closed;
    }

    /**
     * Called when {@code leader} rejected a call because it was sent to an earlier term. It now leads under
     * {@code sequence}.
     */
    public void outdated(long callIncarnation, int leader, long sequence) {
        boolean isOwn = callIncarnation == incarnation || callIncarnation == process;
        if (isOwn && leader == lastLeader && sequence > lastSequence) {
            lastSequence = sequence;
            bringAllAnew();
        }
    }

    /**
     * Called when this replica stops leading. Its duties have dropped their calls, so all open calls are sent again.
     */
    public void forgetOwnLeadership() {
        lastLeader = 0;
        lastSequence = 0;
        bringAllAnew();
    }

    private void bringAllAnew() {
        leaderIsNew = true;
        for (OpenCall call : open.values()) {
            call.sentTo = 0;
            call.awaited = null;
        }
    }

    /** Marks all open calls to be sent again if there is a new leader, or a new term of the same leader. */
    private void noticeLeader() {
        int leader = host.leader();
        if (leader != lastLeader || host.leaderSequence() > lastSequence) {
            lastLeader = leader;
            lastSequence = host.leaderSequence();
            bringAllAnew();
        }
    }

    /** Sends calls to a new leader, retries unanswered calls and ends those that have timed out. */
    public void look(long nowNanos) {
        noticeLeader();
        if (leaderIsNew && lastLeader != 0) {
            leaderIsNew = false;
            bringToNewLeader(nowNanos);
        }
        for (int left = DUE_AT_ONCE; left > 0 && restNanos(nowNanos) <= 0; left--) {
            OpenCall call = due.first();
            if (isOver(call, nowNanos)) {
                gone(call.callId);
                host.respond(call.callId, new Reply.Failed(tooLate(call)));
            } else if (call.large != null && call.waitsLeft > 0 && host.isLineBusy(lastLeader)) {
                // The write comes back as a proposal, and its answer waits behind that.
                call.waitsLeft--;
                scheduleRetry(call, FIRST_RETRY_NANOS, nowNanos);
            } else {
                call.retryNanos = Math.min(LAST_RETRY_NANOS, call.retryNanos * 2);
                bring(call, nowNanos);
            }
        }
        startLargeWrites(nowNanos);
    }

    /** Sends the open calls to a new leader. Many keep-alives are spread over the next steps instead, to keep this step short. */
    private void bringToNewLeader(long nowNanos) {
        boolean areMany = admission.keepAlives().used() > DUE_AT_ONCE;
        for (OpenCall call : List.copyOf(open.values())) {
            if (areMany && isKeepAlive(call) && call.sentTo == 0) {
                schedule(call, nowNanos);
            } else {
                bringIfOpen(call, nowNanos);
            }
        }
    }

    /** The time until a call must be checked, if nothing happens before. */
    public long restNanos(long nowNanos) {
        return due.isEmpty() ? Long.MAX_VALUE : due.first().dueNanos - nowNanos;
    }

    /** Does nothing if the call was answered while other calls were being sent. */
    private void bringIfOpen(OpenCall call, long nowNanos) {
        if (call.sentTo == 0 && !call.waitsForTurn() && open.containsKey(call.callId) && !isOver(call, nowNanos)) {
            bring(call, nowNanos);
        }
    }

    private Problem tooLate(OpenCall call) {
        if (call.waitsForTurn() && lastLeader != 0) {
            return new Problem(
                    ProblemCode.OVERLOADED, "too many large writes were before this one; nothing was done, try again");
        }
        String what = "; nothing was changed, try again";
        if (call.everSent && call.call.request() instanceof Request.Write) {
            what = "; the write may have been done, retry it with the same Idempotency-Key to find out";
        } else if (call.everSent && call.call.request() instanceof Request.Administer) {
            what = "; the cell may have been changed, look at /v1/cell before you try again";
        }
        String why = call.awaited == null ? "no leader answered in time" : "the leader waited for " + call.awaited;
        return new Problem(ProblemCode.NO_LEADER, why + what);
    }
}
