package io.lockservice.leader;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Grant;
import io.lockservice.api.Name;
import io.lockservice.api.Problem;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.cell.command.Applied;
import io.lockservice.cell.command.Command;
import io.lockservice.cell.repeat.RequestId;
import io.lockservice.check.Check;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Calls that wait for a lock. The queue itself is replicated; this class only knows which calls to answer, and until
 * when they wait. When a wait ends, a command withdraws the queue entry, so that a grant decided in the meantime is not
 * lost. The entry stays if another call of the session waits for the same lock. Retries with the same idempotency key
 * wait together and get the same answer, because the client waits for only one of them and the leader cannot know
 * which.
 */
final class LockWaits {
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

    private final DutyHost host;
    private final Proposals proposals;
    private final Backlog backlog;
    private final Map<CallKey, Wait> waits = new HashMap<>();
    private final Map<Place, LinkedHashMap<CallKey, Wait>> byPlace = new HashMap<>();
    private final Deadlines<CallKey> deadlines = new Deadlines<>();

    LockWaits(DutyHost host, Proposals proposals, Backlog backlog) {
        this.backlog = backlog;
        this.host = host;
        this.proposals = proposals;
    }

    boolean isParked(CallKey key) {
        return waits.containsKey(key);
    }

    /** Makes a call that has a queue entry wait until {@code endNanos}. */
    void park(RequestId requestId, ClientCall call, long ticket, long endNanos) {
        CallKey key = CallKey.of(requestId);
        Request.Acquire request = (Request.Acquire) call.request();
        Place place = new Place(request.name().path(), Check.present(call.session(), "only a session waits"));
        // A retry is the same call, whichever earlier key it lets the cell forget.
        Wait wait = new Wait(requestId, request, call.forgetting(null).idempotency(), place, ticket);
        waits.put(key, wait);
        byPlace.computeIfAbsent(place, any -> new LinkedHashMap<>()).put(key, wait);
        deadlines.put(key, endNanos);
    }

    /** Answers the calls that wait for a lock which was granted. */
    void granted(Grant grant, long leaseRemainingMs) {
        for (Wait wait : take(new Place(grant.name(), grant.session()))) {
            host.answer(wait.requestId(), new Reply.Granted(grant, leaseRemainingMs));
        }
    }

    /** Answers the calls whose queue entry is gone with the reason. */
    void lost(Applied.Place lost) {
        for (Wait wait : take(new Place(lost.name(), lost.session()))) {
            backlog.run(() -> host.answer(wait.requestId(), new Reply.Failed(lost.problem())));
        }
    }

    /** Ends up to {@code most} of the waits that have timed out. {@code places} is the view of the replicated queues. */
    void tick(long nowNanos, int most, Places places) {
        for (CallKey key : deadlines.takeDue(nowNanos, most)) {
            over(key, nowNanos, places);
        }
    }

    /** Ends the wait of a call whose client no longer waits. */
    void gone(CallKey key, long nowNanos, Places places) {
        deadlines.remove(key);
        over(key, nowNanos, places);
    }

    private void over(CallKey key, long nowNanos, Places places) {
        Wait wait = waits.get(key);
        if (wait != null) {
            Name name = wait.request().name();
            Integer position = places.positionOf(name, wait.place().session());
            if (wait.request().keepPlace() && position != null) {
                forget(key, wait);
                host.answer(wait.requestId(), new Reply.Queued(position));
            } else if (position == null || !isStillWaitingElsewhere(wait)) {
                if (places.isAskedAgain(name, wait.place().session())) {
                    deadlines.put(key, nowNanos + ASKED_AGAIN_NANOS);
                } else {
                    end(key, wait, nowNanos, position == null ? null : places.refusal(name));
                }
            }
        }
    }

    /** Ends the wait of a call and its retries. {@code refusal} is null if the queue entry is already gone. */
    private void end(CallKey key, Wait wait, long nowNanos, @Nullable Problem refusal) {
        if (refusal != null && othersWaitWith(wait)) {
            // The session has asked again, perhaps because it lost this call.
            // The queue entry now belongs to the other call too.
            refuse(wait, refusal);
        } else {
            // Retried until the entry is gone or has become a grant:
            // the proposal is refused if too many commands are waiting.
            proposals.propose(
                    new Command.Withdraw(wait.request().name(), wait.place().session(), wait.ticket()));
            deadlines.put(key, nowNanos + RETRY_NANOS);
        }
    }

    /** The replicated lock queues. */
    interface Places {
        /** The position of a session in the queue of a lock, from 1, or null if it does not wait. */
        @Nullable
        Integer positionOf(Name name, String session);

        /** Whether the log has another request of the session for that lock, which will share the queue entry. */
        boolean isAskedAgain(Name name, String session);

        /** The answer to a call whose wait has ended while another call of its session still waits. */
        Problem refusal(Name name);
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

    /** Whether a call waits here for the session's entry in the queue of a lock. */
    boolean isAwaited(Name name, String session) {
        return byPlace.containsKey(new Place(name.path(), session));
    }

    /** The time until the next wait ends, see {@link Deadlines#restNanos}. */
    long restNanos(long nowNanos) {
        return deadlines.restNanos(nowNanos);
    }

    void clear() {
        waits.clear();
        byPlace.clear();
        deadlines.clear();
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
