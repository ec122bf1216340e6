package io.lockservice.client.registry;

import io.lockservice.api.ProblemCode;
import io.lockservice.client.Backoff;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.LockServiceException;
import io.lockservice.client.Loop;
import io.lockservice.client.Operation;
import io.lockservice.client.OutcomeUnknownException;
import io.lockservice.client.Problems;
import io.lockservice.client.Session;
import io.lockservice.client.SessionExpiredException;
import io.lockservice.client.calls.NodeApi;
import io.lockservice.client.calls.Refusal;
import io.lockservice.client.calls.ServiceApi;
import io.lockservice.client.engine.Outcomes;
import io.lockservice.client.internal.Finality;
import io.lockservice.client.internal.GivingBack;
import io.lockservice.client.internal.log.PlainLog;
import io.lockservice.client.internal.session.SessionKeeper;
import io.lockservice.client.observe.Listeners;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * An instance that this program keeps registered. Its <i>entry</i> is the file that represents it in the cell. The client creates the entry
 * again if the session expires or the entry is deleted, and updates it after {@link #update} and {@link #report}. Thread-safe. Futures
 * complete as {@link LockServiceClient} describes.
 *
 * <p>Only one request is in flight at a time. A request with an unknown outcome is retried until the outcome is known, so that a delayed
 * old request cannot overwrite a newer one.
 *
 * <p>The registry notices within 10 s that the entry was deleted, or taken over by a program with the same client name. After a takeover,
 * it registers again only when the other program's entry is gone. If a client with another name has the entry, or the instance is invalid,
 * the registry retries with pauses of up to 5 s.
 *
 * <p>If the cell refuses an updated {@link Instance}, for example because of a quota, the registry still sends {@link Health} changes,
 * which then apply to the old instance. However, if the refused update has a new address, the registry does not report the old address as
 * up. The futures of {@link #update} and {@link #report} complete only when both the new instance and its health are stored.
 */
public final class Registration {
    private static final System.Logger LOG = PlainLog.of(Registration.class);
    private static final long FIRST_RETRY_PAUSE_MS = 200;
    private static final long MAX_RETRY_PAUSE_MS = 5_000;

    private enum State {
        /** Nothing was sent yet. Changes to {@link #SENDING} once any earlier registration of the same instance has been removed. */
        NEW,
        /**
         * The client is writing the entry, or deleting it because the cell is too old to store the health status. Changes to {@link #IDLE}
         * when the request succeeds or fails.
         */
        SENDING,
        /**
         * No request is in flight. Changes to {@link #SENDING} when the program updates the instance, when the entry or the session is
         * lost, or when a retry is due.
         */
        IDLE,
        /**
         * Another session has replaced the entry while this registration was idle. Changes to {@link #SENDING} when that session's entry is
         * gone.
         */
        TAKEN_OVER,
        /**
         * The program has deregistered the instance, but an earlier request may still write the entry. Changes to {@link #DELETING} when no
         * such request can take effect any more.
         */
        WAITING_TO_DELETE,
        /** The client is deleting the entry. Changes to {@link #GONE} when the entry is deleted or its session has ended. */
        DELETING,
        /** The registration has ended. Closing the registry moves a registration to this state from any other. */
        GONE
    }

    private final NameRegistry registry;
    private final LockServiceClient client;
    private final Loop loop;
    private final SessionKeeper sessionKeeper;
    private final NameRegistry.Entry entry;
    private final Backoff backoff;
    private final Listeners<RegistrationListener> listeners = new Listeners<>("a listener of a registration");
    private final List<Promise<Void>> waitingCallers = new ArrayList<>();
    private final Promise<Void> entryRemoved = Promise.promise();

    /** The result of {@link #deregister}. Unlike {@link #entryRemoved}, it may fail while the client still retries the deletion. */
    private final Promise<Void> deregisterResult = Promise.promise();

    private EntryContent wantedContent;
    private volatile @Nullable StoredEntry storedEntry;

    /**
     * The content that the cell was too old to store, or null if there is none. An older release cannot mark an instance as down or
     * draining, so the client deletes the entry instead and remembers the intended content here.
     */
    private @Nullable EntryContent contentUnsupportedByCell;

    /**
     * Whether the cell has refused the last update of the {@link Instance}, for example because of a quota. Reset when an update is stored.
     */
    private boolean isUpdateRefused;

    private @Nullable RegisterAttempt attemptWithUnknownOutcome;
    private Loop.@Nullable Timer retryTimer;
    private State state = State.NEW;
    private Future<Void> previousRegistrationRemoved = Future.succeededFuture();
    private @Nullable LockServiceException lastRefusal;
    private int consecutiveFailures;
    private long changeCount;

    /** What this program stores in its entry of the service registry: an {@link Instance} and its {@link Health}. */
    private record EntryContent(Instance instance, Health health) {}

    /** What the cell has stored for this registration. */
    private record StoredEntry(Session session, EntryContent content) {}

    /** A register request, kept so that it can be retried with the same idempotency key. */
    private record RegisterAttempt(Session session, EntryContent content, Operation operation) {
        RegisterAttempt withIdempotencyKey(String key) {
            return new RegisterAttempt(session, content, operation.idempotencyKey(key));
        }
    }

    Registration(
            NameRegistry registry,
            LockServiceClient client,
            SessionKeeper sessionKeeper,
            NameRegistry.Entry entry,
            Instance instance,
            Health health) {
        this.registry = registry;
        this.client = client;
        this.backoff = client.retries().backoff(FIRST_RETRY_PAUSE_MS, MAX_RETRY_PAUSE_MS);
        this.loop = client.loop();
        this.sessionKeeper = sessionKeeper;
        this.entry = entry;
        this.wantedContent = new EntryContent(instance, health);
    }

    /** Returns the name of the service. */
    public String service() {
        return entry.service();
    }

    /** Returns the id of the instance, unique in its service. */
    public String id() {
        return entry.id();
    }

    /**
     * Whether the instance is certainly registered now, with any status. This sends no request: it checks that the cell has confirmed the
     * registration, and that the session's lease is valid by the local clock. Thread-safe.
     */
    public boolean isRegistered() {
        StoredEntry current = storedEntry;
        return current != null && current.session().state() == Session.State.SAFE;
    }

    /**
     * Completes when the cell has stored the current {@link Instance} and {@link Health}. Fails with
     * {@link CancellationException} if the instance is deregistered first.
     */
    public Future<Void> registered() {
        return loop.call(() -> {
            StoredEntry current = storedEntry;
            if (!shouldStayRegistered()) {
                return Future.failedFuture(cancelledException());
            }
            if (wantedContent.equals(current == null ? contentUnsupportedByCell : current.content())
                    && state == State.IDLE
                    && attemptWithUnknownOutcome == null) {
                return Future.succeededFuture();
            }
            Promise<Void> promise = Promise.promise();
            waitingCallers.add(promise);
            return promise.future();
        });
    }

    /**
     * Replaces the registered {@link Instance}. The client also uses the new value whenever it has to register again. Completes like
     * {@link #registered()}.
     */
    public Future<Void> update(Instance instance) {
        return changeWantedContent(before -> new EntryContent(instance, before.health()));
    }

    /**
     * Reports whether the instance should get traffic. The client also uses this {@link Health} whenever it has to register again.
     * Completes like {@link #registered()}. An instance that an operator has drained gets no traffic, whatever it reports.
     *
     * <p>A cell cannot store a health status if it runs an older release or has not finished upgrading. With such a cell, the client
     * deregisters the instance for as long as the instance is down or draining.
     */
    public Future<Void> report(Health health) {
        return changeWantedContent(before -> new EntryContent(before.instance(), health));
    }

    private Future<Void> changeWantedContent(UnaryOperator<EntryContent> action) {
        loop.execute(() -> {
            wantedContent = action.apply(wantedContent);
            lastRefusal = null;
            changeCount++;
            sendIfIdle();
        });
        return registered();
    }

    /**
     * Deregisters the instance. Completes when the cell no longer has this registration. An entry that another session has registered in
     * the meantime is kept. If the cell refuses the deletion, the client retries, and the future fails if the refusals continue until the
     * operation timeout. Even after that, the client keeps retrying as long as the session lives.
     */
    public Future<Void> deregister() {
        registry.forget(this);
        return loop.call(() -> {
            if (shouldStayRegistered()) {
                boolean isUnderWay = state == State.NEW || state == State.SENDING;
                state = State.WAITING_TO_DELETE;
                cancelRetryTimer();
                cancelWaitingCallers();
                if (!isUnderWay) {
                    sendNextRequest();
                }
            }
            return deregisterResult.future();
        });
    }

    /**
     * Adds a listener. The listener is called at once if the instance is already registered, or if the cell has refused the registration.
     */
    public void addListener(RegistrationListener listener) {
        loop.execute(() -> {
            LockServiceException refusal = lastRefusal;
            if (!listeners.addIfAbsent(listener)) {
                return;
            }
            if (storedEntry != null) {
                listeners.tell(listener, each -> each.registered(this));
            }
            if (refusal != null) {
                listeners.tell(listener, each -> each.refused(this, refusal));
            }
        });
    }

    /** Removes a listener. */
    public void removeListener(RegistrationListener listener) {
        loop.execute(() -> listeners.remove(listener));
    }

    @Override
    public String toString() {
        return entry + (isRegistered() ? " (registered)" : " (not registered)");
    }

    String key() {
        return entry.toString();
    }

    /**
     * Makes this registration wait until {@code before}, an earlier registration of the same instance, has been removed. Otherwise that
     * removal could delete the new entry.
     */
    void startAfterRemovalOf(@Nullable Registration before) {
        previousRegistrationRemoved = before == null ? Future.succeededFuture() : before.entryRemoved.future();
    }

    void begin() {
        previousRegistrationRemoved.onComplete(ignored -> loop.execute(this::sendNextRequestUnlessGone));
    }

    /**
     * Ends this registration because the registry is closing. Sends no request, because the cell deletes the entry with the registry's
     * session.
     */
    void stop(Future<Void> sessionClosed) {
        state = State.GONE;
        storedEntry = null;
        cancelRetryTimer();
        cancelWaitingCallers();
        entryRemoved.tryComplete();
        sessionClosed.onComplete(deregisterResult::tryComplete, deregisterResult::tryFail);
    }

    /** Counts changes of this registration. {@link #compareWithCell} ignores a response to a query sent before the latest change. */
    long changeCount() {
        return changeCount;
    }

    void onSessionEnded(Session ended, SessionExpiredException reason) {
        StoredEntry current = storedEntry;
        if (current != null && current.session() == ended) {
            markEntryLost(reason);
            sendIfIdle();
        }
    }

    /**
     * Reconciles this registration with its entry as a query found it in the cell. {@code entryInCell} is null if the query found no entry.
     * A deleted or changed entry is written again, unless another session has taken it over. {@code changeCountAtQuery} is the value of
     * {@link #changeCount} when the query was sent.
     */
    void compareWithCell(long changeCountAtQuery, @Nullable ServiceInstance entryInCell) {
        if (changeCountAtQuery != changeCount || (state != State.IDLE && state != State.TAKEN_OVER)) {
            return;
        }
        StoredEntry current = storedEntry;
        if (state == State.TAKEN_OVER && entryInCell == null) {
            state = State.IDLE;
            sendIfIdle();
        } else if (current != null && entryInCell == null) {
            markEntryLost(new LockServiceException("registration-lost", entry + " was deleted by someone else"));
            sendIfIdle();
        } else if (current != null
                && entryInCell != null
                && !entryInCell.session().equals(current.session().id())) {
            // Let the other session keep the entry. It most likely belongs to a second program with the same client
            // name, and if both programs re-registered, they would overwrite each other forever.
            state = State.TAKEN_OVER;
            cancelRetryTimer();
            markEntryLost(new InstanceTakenException(
                    entry + " was taken over by session " + entryInCell.session()
                            + " with the same client name; it is registered again when that session has ended",
                    entryInCell.session()));
        } else if (current != null && entryInCell != null && differsFromStored(entryInCell, current.content())) {
            sendIfIdle();
        } else if (contentUnsupportedByCell != null) {
            // The entry was deleted because the cell could not store a health status. Register again, in case the cell
            // has been upgraded.
            sendIfIdle();
        }
    }

    /**
     * Whether the entry in the cell differs from what this program has stored. A draining status is ignored, because the cell shows it for
     * every instance that an operator has drained, whatever this program has reported.
     */
    private static boolean differsFromStored(ServiceInstance entryInCell, EntryContent stored) {
        return !entryInCell.instance().equals(stored.instance())
                || (entryInCell.health().status() != Health.Status.DRAINING
                        && !entryInCell.health().equals(stored.health()));
    }

    private boolean shouldStayRegistered() {
        return state != State.WAITING_TO_DELETE && state != State.DELETING && state != State.GONE;
    }

    /** Sends the registration now if it is idle. Does nothing in any other state. */
    private void sendIfIdle() {
        if (state == State.IDLE) {
            sendNextRequest();
        }
    }

    /** Continues with the next request, unless the registration has ended. Call it only when no request is in flight. */
    private void sendNextRequestUnlessGone() {
        if (state != State.GONE) {
            sendNextRequest();
        }
    }

    private void sendNextRequest() {
        cancelRetryTimer();
        RegisterAttempt open = attemptWithUnknownOutcome;
        if (open != null && open.session().state() != Session.State.EXPIRED) {
            markSending();
            send(open);
            return;
        }
        // A request of a session that has ended can no longer take effect.
        attemptWithUnknownOutcome = null;
        if (state == State.WAITING_TO_DELETE) {
            removeEntry();
            return;
        }
        markSending();
        sessionKeeper.current().onComplete((session, failure) -> {
            if (state != State.SENDING) {
                sendNextRequestUnlessGone();
            } else if (failure != null) {
                onRequestFailed(failure);
            } else {
                EntryContent next = contentToSend();
                send(new RegisterAttempt(
                        session, next, InstanceJson.register(service(), id(), next.instance(), next.health())));
            }
        });
    }

    /**
     * Returns the {@link EntryContent} to send next, which is normally {@link #wantedContent}.
     *
     * <p>If the cell has refused an update of the {@link Instance} and the {@link Health} has changed too, returns the old instance with
     * the new health, because even a full cell accepts a health change. This fallback is not used if the address has changed and the new
     * health is up, since reporting the old instance as up would send traffic to the wrong address.
     */
    private EntryContent contentToSend() {
        StoredEntry current = storedEntry;
        if (current == null
                || !isUpdateRefused
                || wantedContent.health().equals(current.content().health())) {
            return wantedContent;
        }
        Instance stored = current.content().instance();
        boolean hasMoved = !stored.hostAndPort().equals(wantedContent.instance().hostAndPort());
        return hasMoved && wantedContent.health().isUp()
                ? wantedContent
                : new EntryContent(stored, wantedContent.health());
    }

    private void markSending() {
        changeCount++;
        state = state == State.WAITING_TO_DELETE ? state : State.SENDING;
    }

    private void send(RegisterAttempt attempt) {
        attempt.session()
                .execute(attempt.operation())
                .onComplete((response, failure) -> loop.execute(() -> {
                    if (failure != null && !attempt.content().health().isUp() && InstanceJson.lacksStatuses(failure)) {
                        deleteEntryInsteadOfStoringHealth(attempt.content());
                        return;
                    }
                    contentUnsupportedByCell = null;
                    if (failure instanceof OutcomeUnknownException unknown) {
                        attemptWithUnknownOutcome = attempt.withIdempotencyKey(unknown.idempotencyKey());
                    } else if (failure == null || Finality.of(failure).settles()) {
                        attemptWithUnknownOutcome = null;
                    }
                    if (failure != null) {
                        isUpdateRefused |= Finality.of(failure) != Finality.UNANSWERED;
                        onRequestFailed(failure);
                    } else {
                        onStored(attempt);
                    }
                }));
    }

    /**
     * Deletes the entry of an instance that is down or draining. This is the fallback for an older cell that cannot store a health status.
     */
    private void deleteEntryInsteadOfStoringHealth(EntryContent content) {
        // Stop retrying any earlier attempt whose outcome was unknown. It carried the same health status, which this
        // cell cannot store, so it cannot have succeeded.
        attemptWithUnknownOutcome = null;
        StoredEntry previous = storedEntry;
        storedEntry = null;
        Future<Void> deleted = previous == null
                ? Future.succeededFuture()
                : deleteEntryWithRetries(previous).done();
        deleted.onSuccess(ignored -> {
            consecutiveFailures = 0;
            changeCount++;
            lastRefusal = null;
            contentUnsupportedByCell = content;
            finishOrSendNewerContent(content);
        });
    }

    private void onStored(RegisterAttempt attempt) {
        consecutiveFailures = 0;
        changeCount++;
        lastRefusal = null;
        if (state == State.GONE || attempt.session().state() == Session.State.EXPIRED) {
            sendNextRequestUnlessGone();
            return;
        }
        StoredEntry before = storedEntry;
        storedEntry = new StoredEntry(attempt.session(), attempt.content());
        Instance stored = attempt.content().instance();
        if (before == null || !stored.equals(before.content().instance()) || stored.equals(wantedContent.instance())) {
            isUpdateRefused = false;
        }
        if (before == null) {
            listeners.tellAll(listener -> listener.registered(this));
        }
        finishOrSendNewerContent(attempt.content());
    }

    private void finishOrSendNewerContent(EntryContent content) {
        if (state == State.SENDING && content.equals(wantedContent)) {
            state = State.IDLE;
            completeWaitingCallers(Promise::tryComplete);
        } else {
            sendNextRequestUnlessGone();
        }
    }

    /**
     * Completes the futures of all waiting callers. Clears {@link #waitingCallers} first, because a completion handler may call back into
     * this registration and add a new waiter.
     */
    private void completeWaitingCallers(Consumer<Promise<Void>> action) {
        List<Promise<Void>> all = List.copyOf(waitingCallers);
        waitingCallers.clear();
        all.forEach(action);
    }

    private void onRequestFailed(Throwable failure) {
        changeCount++;
        if (state == State.GONE) {
            return;
        }
        consecutiveFailures++;
        client.retries().report(LOG, entry + " is not registered as wanted yet", failure, consecutiveFailures);
        if (failure instanceof LockServiceException refusal
                && Finality.of(refusal) != Finality.UNANSWERED
                && !(refusal instanceof SessionExpiredException)) {
            onRefused(refusal);
        }
        if (state == State.WAITING_TO_DELETE && attemptWithUnknownOutcome == null) {
            removeEntry();
        } else if (state != State.GONE && !Problems.isCode(failure, Finality.CLIENT_CLOSED)) {
            state = state == State.SENDING ? State.IDLE : state;
            retryTimer = loop.after(backoff.delayMs(consecutiveFailures), this::sendNextRequest);
        }
    }

    private void onRefused(LockServiceException refusal) {
        LockServiceException reason = refusal;
        if (Problems.isCode(refusal, ProblemCode.NODE_EXISTS)) {
            reason = new InstanceTakenException(
                    refusal.detail(), Refusal.of(refusal).owner());
            if (storedEntry != null) {
                markEntryLost(reason);
            }
        }
        LockServiceException before = lastRefusal;
        LockServiceException current = reason;
        lastRefusal = current;
        if (before == null || !Objects.equals(before.getMessage(), current.getMessage())) {
            listeners.tellAll(listener -> listener.refused(this, current));
        }
    }

    private void removeEntry() {
        StoredEntry previous = storedEntry;
        storedEntry = null;
        state = State.DELETING;
        if (previous == null) {
            markGone();
            return;
        }
        GivingBack deletion = deleteEntryWithRetries(previous);
        deletion.unlessRefused().onFailure(deregisterResult::tryFail);
        deletion.done().onSuccess(ignored -> markGone());
    }

    private GivingBack deleteEntryWithRetries(StoredEntry stored) {
        return client.retries().giveBack("the instance " + entry, () -> deleteEntryIfOwnedBy(stored.session()));
    }

    /**
     * Deletes the entry if {@code session} still owns it. The deletion is conditional on the entry's version, so that it cannot delete a
     * newer registration of the same instance.
     */
    private Future<?> deleteEntryIfOwnedBy(Session session) {
        if (session.state() == Session.State.EXPIRED) {
            // The entry is deleted with its session. If the registry has just closed the session, wait until the cell
            // has confirmed that.
            return session.shutdown();
        }
        return client.call(NodeApi.getStat(InstanceJson.file(service(), id())))
                .future()
                .compose(stat -> session.id().equals(stat.owner())
                        ? session.call(ServiceApi.deregisterInstance(service(), id())
                                        .ifVersion(stat))
                                .future()
                        : Future.<Void>succeededFuture())
                .recover(Outcomes.orIf(ProblemCode.NO_SUCH_NODE, null));
    }

    private void markGone() {
        state = State.GONE;
        listeners.clear();
        registry.onEntryRemoved(this);
        entryRemoved.tryComplete();
        deregisterResult.tryComplete();
    }

    private void markEntryLost(LockServiceException reason) {
        storedEntry = null;
        changeCount++;
        if (shouldStayRegistered()) {
            listeners.tellAll(listener -> listener.lost(this, reason));
        }
    }

    private void cancelWaitingCallers() {
        completeWaitingCallers(promise -> promise.tryFail(cancelledException()));
    }

    private CancellationException cancelledException() {
        return new CancellationException(entry + " is wanted no longer");
    }

    private void cancelRetryTimer() {
        if (retryTimer != null) {
            retryTimer.cancel();
            retryTimer = null;
        }
    }
}
