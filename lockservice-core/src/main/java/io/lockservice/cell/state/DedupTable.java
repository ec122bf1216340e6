package io.lockservice.cell.state;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.cell.command.Command;
import io.lockservice.cell.repeat.KeyOutcomes;
import io.lockservice.cell.repeat.Outcome;
import io.lockservice.cell.repeat.RequestId;
import io.lockservice.cell.repeat.RequestOutcomes;
import io.lockservice.cell.repeat.Waits;
import io.lockservice.cell.table.Lock;
import io.lockservice.cell.table.Table;
import io.lockservice.check.Check;
import io.lockservice.wire.WireWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Remembers outcomes by request id and by idempotency key, so that a call is executed once, however often it arrives. The
 * outcome of a call that waits for a lock is open while its queue entry exists. Calls of one session that share an
 * entry share its outcome.
 */
public final class DedupTable {
    private final State state;
    private final RequestOutcomes requests = new RequestOutcomes(this::isUndecided, this::release);
    private final KeyOutcomes keys = new KeyOutcomes(this::release);
    private final Waits waits = new Waits();
    private final WireWriter scratch = new WireWriter();

    /** The latest one. A call with an idempotency key stores it under both its key and its request id, and encodes it only once. */
    private Outcome.@Nullable Final latest;

    private @Nullable Reply latestReply;

    public DedupTable(State state) {
        this.state = state;
    }

    /** The reply to a call that was executed before or is too old to tell; null for a new call. */
    @Nullable
    public Reply of(RequestId requestId) {
        Outcome outcome = requests.find(requestId);
        if (outcome != null) {
            return resolve(outcome);
        }
        return requests.isForgotten(requestId)
                ? new Reply.Failed(new Problem(
                        ProblemCode.NO_LEADER,
                        "the outcome of this old call is no longer known, it was not executed again; read what is"
                                + " there"))
                : null;
    }

    /** The reply to a call whose idempotency key was used before; null if the key is new or missing. */
    @Nullable
    public Reply of(ClientCall call) {
        ClientCall.Idempotency idempotency = call.idempotency();
        if (idempotency == null) {
            return null;
        }
        KeyOutcomes.Kept kept = keys.find(scope(call), idempotency.key());
        if (kept == null) {
            return null;
        }
        Reply reply = kept.fingerprint() == idempotency.fingerprint() ? resolve(kept.outcome()) : null;
        if (reply == null || (reply instanceof Reply.Queued && isForAnotherLock(call))) {
            return new Reply.Failed(new Problem(
                    ProblemCode.IDEMPOTENCY_MISMATCH,
                    "the key '" + idempotency.key() + "' was used for another request; use a new key"));
        }
        return reply;
    }

    /** A client can choose two requests with the same fingerprint. */
    private boolean isForAnotherLock(ClientCall call) {
        return call.request() instanceof Request.Acquire acquire
                && call.session() != null
                && !state.sessions().of(call.session()).waiting().contains(acquire.name());
    }

    /** The heap of the outcome that is stored under the call's idempotency key, in bytes; 0 if there is none. */
    public int keptBytes(ClientCall call) {
        KeyOutcomes.Kept kept = call.idempotency() == null
                ? null
                : keys.find(scope(call), call.idempotency().key());
        return kept == null ? 0 : kept.outcome().heapBytes();
    }

    public void remember(Command.Client command, Reply reply) {
        requests.put(command.requestId(), outcome(command.call(), reply));
    }

    /**
     * Stores the outcome under the call's idempotency key, if it has one and the replicated state decided the outcome.
     */
    public void remember(ClientCall call, Reply reply, Change change) {
        KeyOutcomes.Scope scope = scope(call);
        boolean decided = !(reply instanceof Reply.Failed failed)
                || failed.problem().code().kept();
        if (call.idempotency() == null
                || !decided
                || (scope.inSession() && !state.sessions().isAlive(scope.name()))) {
            return;
        }
        keys.put(
                scope,
                call.idempotency().key(),
                call.idempotency().fingerprint(),
                change.revision(),
                outcome(call, reply));
    }

    /** Drops the outcome of the key that the caller will never send again, if the call names one. */
    public void forgetEarlierKey(ClientCall call) {
        String key = call.keyToForget();
        if (key != null) {
            keys.forget(scope(call), key);
        }
    }

    /** See {@code StateMachine.forgetting}. */
    public Command.@Nullable ForgetKey forgetting(ClientCall call) {
        String key = call.keyToForget();
        return key == null || keys.find(scope(call), key) == null ? null : new Command.ForgetKey(scope(call), key);
    }

    /** Notes which waits and sessions the command ended. */
    public void learn(Change change) {
        change.endedWaits().forEach(waits::end);
        change.ended().forEach(keys::forgetSession);
    }

    /**
     * Forgets old keys. A key stored by a command without a revision counts as stored at the next one. If there is such
     * a key, this command takes a revision, so that the key can be retired later.
     */
    public void retireKeys(long throughRevision, Change change) {
        keys.retire(throughRevision);
        if (keys.newestStoredAt() > state.revision()) {
            change.touch();
        }
    }

    public int keyCount() {
        return keys.count();
    }

    /** Who the key of a call belongs to. Calls that open or close a session are made outside it. */
    public static KeyOutcomes.Scope scope(ClientCall call) {
        boolean aboutSession =
                call.request() instanceof Request.OpenSession || call.request() instanceof Request.CloseSession;
        return KeyOutcomes.Scope.of(aboutSession ? null : call.session(), ClientCall.nameOf(call.principal()));
    }

    private Outcome outcome(ClientCall call, Reply reply) {
        if (!(reply instanceof Reply.Queued) || !(call.request() instanceof Request.Acquire acquire)) {
            return decided(reply);
        }
        Lock.Waiting place = placeOf(call);
        waits.refer(place.ticket(), acquire.name(), place.session());
        return new Outcome.Open(place.ticket());
    }

    /** The queue entry of a call whose reply is {@link Reply.Queued}. */
    public Lock.Waiting placeOf(ClientCall call) {
        Lock lock =
                state.namespace().at(((Request.Acquire) call.request()).name()).lock();
        return Check.present(
                lock.placeOf(Check.present(call.session(), "only a session waits")), "a queued call has a place");
    }

    @SuppressWarnings("ReferenceEquality") // Reuses the result for the same reply object.
    private Outcome decided(Reply reply) {
        Outcome.Final outcome = latest;
        if (outcome == null || latestReply != reply) {
            outcome = new Outcome.Final(reply, scratch);
            latest = outcome;
            latestReply = reply;
        }
        return outcome;
    }

    private Reply resolve(Outcome outcome) {
        if (outcome instanceof Outcome.Final known) {
            return known.reply();
        }
        long ticket = ((Outcome.Open) outcome).ticket();
        Waits.Wait wait = Check.present(waits.find(ticket), "an open outcome has its wait");
        if (wait.ended() != null) {
            return wait.ended();
        }
        Lock lock = state.namespace().at(wait.name()).lock();
        Lock.Waiting place = Check.present(lock.placeOf(wait.session()), "a wait that has not ended has its place");
        Check.that(place.ticket() == ticket, "a wait has its own place", place.ticket(), ticket);
        return new Reply.Queued(lock.positionOf(place));
    }

    /** Whether the call still has a queue entry. */
    private boolean isUndecided(Outcome outcome) {
        Waits.Wait wait = outcome instanceof Outcome.Open open ? waits.find(open.ticket()) : null;
        return wait != null && wait.ended() == null;
    }

    /** Called for every outcome that is forgotten. */
    private void release(Outcome outcome) {
        if (outcome instanceof Outcome.Open open) {
            waits.release(open.ticket());
        }
    }

    /** The tables of the outcomes. */
    public List<Table> tables() {
        return List.of(requests, keys, waits);
    }

    /** The part of the digest that depends on the wording of refusals. */
    public long wording() {
        return requests.wording() + keys.wording() + waits.wording();
    }

    public RequestOutcomes requests() {
        return requests;
    }

    public KeyOutcomes keys() {
        return keys;
    }

    public Waits waits() {
        return waits;
    }
}
