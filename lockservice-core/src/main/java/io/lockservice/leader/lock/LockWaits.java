package io.lockservice.leader.lock;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Grant;
import io.lockservice.api.Name;
import io.lockservice.api.Problem;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.cell.StateMachine;
import io.lockservice.cell.command.Applied;
import io.lockservice.cell.command.Command;
import io.lockservice.cell.read.QueuePlace;
import io.lockservice.cell.repeat.RequestId;
import io.lockservice.check.Check;
import io.lockservice.leader.call.CallKey;
import io.lockservice.leader.call.PendingCall;
import io.lockservice.leader.call.PendingCalls;
import io.lockservice.leader.step.Backlog;
import io.lockservice.leader.step.Deadlines;
import io.lockservice.leader.step.Duty;
import io.lockservice.leader.step.DutyHost;
import io.lockservice.leader.step.Proposals;
import io.lockservice.leader.step.StepBudget;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Calls that wait for a lock. The queue itself is replicated; this class only knows which calls to answer, and until
 * when they wait. When a wait ends, a command withdraws the queue entry, so that a grant decided in the meantime is not
 * lost. The entry stays if another call of the session waits for the same lock. Retries with the same idempotency key
 * wait together and get the same answer, because the client waits for only one of them and the leader cannot know
 * which.
 */
public final class LockWaits implements Duty {
    /**
     * Time until the next check if the session has another request for the lock in the log. It is usually applied by
     * then.
     */
    private static final long ASKED_AGAIN_NANOS = 20_000_000;

    private static final long RETRY_NANOS = 250_000_000;

    private record Place(String name, String session) {}

    private record Wait(
            RequestId requestId,
            Request.Acquire request,
            ClientCall.@Nullable Idempotency key,
            Place place,
            long ticket) {
        boolean isSameCallAs(Wait other) {
            return requestId.equals(other.requestId) || (key != null && key.equals(other.key));
        }
    }

    private final StateMachine state;
    private final DutyHost host;
    private final Proposals proposals;
    private final BiPredicate<Name, String> isAskedAgain;
    private final Backlog backlog;
    private final StepBudget.Share share;
    private final PendingCalls.Stage<Wait> waits;
    private final Map<Place, LinkedHashMap<CallKey, Wait>> byPlace = new HashMap<>();
    private final Deadlines<CallKey> deadlines = new Deadlines<>();

    /** {@code isAskedAgain}: whether the log has another request of a session for a lock, which will share the queue entry. */
    public LockWaits(
            StateMachine state,
            DutyHost host,
            Proposals proposals,
            BiPredicate<Name, String> isAskedAgain,
            Backlog backlog,
            PendingCalls pending,
            StepBudget budget) {
        this.state = state;
        this.host = host;
        this.proposals = proposals;
        this.isAskedAgain = isAskedAgain;
        this.backlog = backlog;
        this.share = budget.share(StepBudget.Cost.CALL);
        this.waits = pending.stage(PendingCalls.Phase.LOCK_QUEUE, this::cancel);
    }

    /** Makes a request for a lock wait if its session is in the queue. Returns whether it is. */
    public boolean park(PendingCall pending) {
        ClientCall call = pending.call();
        CallKey key = pending.key();
        if (!(call.request() instanceof Request.Acquire request)) {
            // It has the key and the fingerprint of a request for a lock.
            return false;
        }
        Place place = new Place(request.name().path(), Check.present(call.session(), "only a session waits"));
        QueuePlace queued = state.queued(request.name(), place.session());
        if (queued == null) {
            return false;
        }
        // A retry is the same call, whichever earlier key it lets the cell forget.
        Wait wait = new Wait(pending.requestId(), request, call.forgetting(null).idempotency(), place, queued.ticket());
        waits.add(pending, wait);
        byPlace.computeIfAbsent(place, _ -> new LinkedHashMap<>()).put(key, wait);
        deadlines.put(key, pending.waitEndNanos());
        return true;
    }

    /** Answers the calls that wait for a lock which was granted. */
    public void granted(Grant grant, long leaseRemainingMs) {
        for (Wait wait : take(new Place(grant.name(), grant.session()))) {
            host.answer(wait.requestId(), new Reply.Granted(grant, leaseRemainingMs));
        }
    }

    /** Answers the calls whose queue entry is gone with the reason. */
    public void lost(Applied.Place lost) {
        for (Wait wait : take(new Place(lost.name(), lost.session()))) {
            backlog.run(() -> host.answer(wait.requestId(), new Reply.Failed(lost.problem())));
        }
    }

    @Override
    public void tick(long nowNanos) {
        deadlines.takeDue(nowNanos, share).forEach(key -> over(key, nowNanos));
    }

    /** Withdraws all entries that have timed out before anything else is proposed. Otherwise a release could grant a lock to such a call. */
    @Override
    public void stalled(long nanos, long nowNanos) {
        deadlines.takeDue(nowNanos, Integer.MAX_VALUE).forEach(key -> over(key, nowNanos));
    }

    private void cancel(CallKey key) {
        deadlines.remove(key);
        over(key, host.nowNanos());
    }

    private void over(CallKey key, long nowNanos) {
        Wait wait = waits.find(key);
        if (wait != null) {
            Name name = wait.request().name();
            QueuePlace queued = state.queued(name, wait.place().session());
            if (wait.request().keepPlace() && queued != null) {
                forget(key, wait);
                host.answer(wait.requestId(), new Reply.Queued(queued.position()));
            } else if (queued == null || !isStillWaitingElsewhere(wait)) {
                if (isAskedAgain.test(name, wait.place().session())) {
                    deadlines.put(key, nowNanos + ASKED_AGAIN_NANOS);
                } else {
                    end(key, wait, nowNanos, queued != null);
                }
            }
        }
    }

    /** Ends the wait of a call and its retries. */
    private void end(CallKey key, Wait wait, long nowNanos, boolean isQueued) {
        if (isQueued && othersWaitWith(wait)) {
            // The session has asked again, perhaps because it lost this call.
            // The queue entry now belongs to the other call too.
            refuse(
                    wait,
                    state.lockHeld(
                            wait.request().name(),
                            "others held the lock until the wait ended; another request of this session still waits for it"));
        } else {
            // Retried until the entry is gone or has become a grant:
            // the proposal is refused if too many commands are waiting.
            proposals.propose(
                    new Command.Withdraw(wait.request().name(), wait.place().session(), wait.ticket()));
            deadlines.put(key, nowNanos + RETRY_NANOS);
        }
    }

    /** Whether a retry of the same call waits for the same lock and has not timed out. */
    private boolean isStillWaitingElsewhere(Wait wait) {
        return at(wait.place()).entrySet().stream()
                .anyMatch(other -> other.getValue().isSameCallAs(wait) && deadlines.dueNanos(other.getKey()) != null);
    }

    /** Whether a different call of the session waits for the same lock. */
    private boolean othersWaitWith(Wait wait) {
        return at(wait.place()).values().stream().anyMatch(other -> !other.isSameCallAs(wait));
    }

    /** Answers a call and its retries with {@code problem}. The queue entry stays. */
    private void refuse(Wait wait, Problem problem) {
        new LinkedHashMap<>(at(wait.place())).forEach((key, other) -> {
            if (other.isSameCallAs(wait)) {
                forget(key, other);
                host.answer(other.requestId(), new Reply.Failed(problem));
            }
        });
    }

    private Map<CallKey, Wait> at(Place place) {
        LinkedHashMap<CallKey, Wait> here = byPlace.get(place);
        return here == null ? Map.of() : here;
    }

    /** Whether a call waits here, or is about to, for the session's entry in the queue of a lock. */
    boolean isAwaited(Name name, String session) {
        return byPlace.containsKey(new Place(name.path(), session)) || isAskedAgain.test(name, session);
    }

    @Override
    public long nanosUntilDue(long nowNanos) {
        return deadlines.nanosUntilDue(nowNanos);
    }

    private List<Wait> take(Place place) {
        LinkedHashMap<CallKey, Wait> here = byPlace.remove(place);
        if (here == null) {
            return List.of();
        }
        here.keySet().forEach(key -> {
            waits.remove(key);
            deadlines.remove(key);
        });
        return List.copyOf(here.values());
    }

    private void forget(CallKey key, Wait wait) {
        waits.remove(key);
        LinkedHashMap<CallKey, Wait> here = byPlace.get(wait.place());
        if (here != null && here.remove(key) != null && here.isEmpty()) {
            byPlace.remove(wait.place());
        }
    }
}
