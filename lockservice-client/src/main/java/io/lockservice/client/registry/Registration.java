package io.lockservice.client.registry;

import io.lockservice.CellException;
import io.lockservice.SessionExpiredException;
import io.lockservice.UnknownOutcomeException;
import io.lockservice.api.ProblemCode;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Session;
import io.lockservice.client.calls.ApiRequest;
import io.lockservice.client.calls.Finality;
import io.lockservice.client.calls.NodeApi;
import io.lockservice.client.calls.Problems;
import io.lockservice.client.calls.Refusal;
import io.lockservice.client.calls.ServiceApi;
import io.lockservice.client.calls.SessionApi;
import io.lockservice.client.engine.Outcomes;
import io.lockservice.client.internal.Backoff;
import io.lockservice.client.internal.RetriedRelease;
import io.lockservice.client.internal.log.PlainLog;
import io.lockservice.client.internal.session.SessionKeeper;
import io.lockservice.client.observe.Listeners;
import io.lockservice.client.time.Loop;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * An instance that this application keeps registered. Its <i>entry</i> is the file that represents the instance in the cell. {@link #update}
 * and {@link #report} change the entry. Thread-safe. Futures complete as {@link LockServiceClient} describes.
 *
 * <p>The client handles these problems by itself:
 *
 * <ul>
 *   <li>If the session expires, the client creates the entry again.
 *   <li>If the entry is deleted, the client notices within 10 s and creates it again.
 *   <li>If another application takes the entry over, the client notices within 10 s, or at its next change. It registers again only when
 *       the other application's entry is gone, even if its own session has expired in between.
 *   <li>If an application with a different client name owns the entry at first, or the instance is invalid, the client
 *       retries with pauses of up to 5 s.
 * </ul>
 *
 * <p>The cell may reject an {@link #update}, for example because of a quota. Until the update is accepted:
 *
 * <ul>
 *   <li>{@link Health} changes are still sent, and apply to the old {@link Instance}.
 *   <li>A change to <i>up</i> is held back if the update has a new address, so that it does not attract traffic to the old address.
 *   <li>The futures of {@link #update} and {@link #report} stay pending. They complete once the new instance and its health are both
 *       stored.
 * </ul>
 *
 * <p>Only one request is in flight at a time. A request with an unknown outcome is retried until the outcome is known, so that a delayed
 * old request cannot overwrite a newer one.
 */
public final class Registration {
    private static final System.Logger LOG = PlainLog.of(Registration.class);
    private static final long FIRST_RETRY_PAUSE_MS = 200;
    private static final long MAX_RETRY_PAUSE_MS = 5_000;

    private enum State {
        /** Nothing was sent yet. Changes to {@link #SENDING} once any earlier registration of the same instance has been removed. */
        NEW,
        /** The client is writing the entry. Changes to {@link #IDLE} when the request succeeds or fails. */
        SENDING,
        /**
         * No request is in flight. Changes to {@link #SENDING} when the application updates the instance, when the
         * entry or the session is lost, or when a retry is due.
         */
        IDLE,
        /**
         * Another session has replaced the entry with its own, so the client sends nothing. This state is reached from {@link #IDLE} or {@link #SENDING}, and
         * changes to {@link #SENDING} when the other session's entry is gone.
         */
        TAKEN_OVER,
        /**
         * The application has deregistered the instance, but an earlier request may still write the entry. Changes to
         * {@link #DELETING} when no such request can take effect any more.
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
    private final @Nullable JsonObject check;
    private final Backoff backoff;
    private final Listeners<RegistrationListener> listeners = new Listeners<>("a listener of a registration");
    private final List<Promise<Void>> waitingCallers = new ArrayList<>();
    private final Promise<Void> entryRemoved = Promise.promise();

    /** The result of {@link #deregister}. Unlike {@link #entryRemoved}, it may fail while the client still retries the deletion. */
    private final Promise<Void> deregisterResult = Promise.promise();

    private EntryContent wantedContent;
    private volatile @Nullable StoredEntry storedEntry;

    /**
     * Whether the cell has rejected the last update of the {@link Instance}, for example because of a quota. Reset when
     * an update is stored.
     */
    private boolean isUpdateRejected;

    private @Nullable RegisterAttempt attemptWithUnknownOutcome;
    private Loop.@Nullable Timer retryTimer;
    private State state = State.NEW;
    private Future<Void> previousRegistrationRemoved = Future.succeededFuture();
    private @Nullable CellException lastRejection;
    private int consecutiveFailures;
    private long changeCount;

    /** The tags that the entry had in the cell at the last comparison, or null before the first one. */
    private @Nullable List<String> tagsLastFound;

    /**
     * Whether the entry has ever been stored. Only the first registration may replace the entry of another session,
     * because a later one would take the entry back from a successor.
     */
    private boolean wasStored;

    /** The ids of this application's sessions that may own the entry. */
    private final Set<String> ownSessions = new HashSet<>();

    /** What this application stores in its entry of the service registry: an {@link Instance} and its {@link Health}. */
    private record EntryContent(Instance instance, Health health) {}

    /** What the cell has stored for this registration. */
    private record StoredEntry(Session session, EntryContent content) {}

    /** A register request, kept so that it can be retried with the same idempotency key. */
    private record RegisterAttempt(Session session, EntryContent content, ApiRequest operation) {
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
            Health health,
            @Nullable JsonObject check) {
        this.check = check;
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
     * Returns whether the instance is certainly registered now, with any status. This sends no request: it checks that
     * the cell has confirmed the registration, and that the session's lease is valid by the local clock. Thread-safe.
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
            if (isOutOfServiceAsWanted()
                    || (current != null
                            && wantedContent.equals(current.content())
                            && state == State.IDLE
                            && attemptWithUnknownOutcome == null)) {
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
     * Reports whether the instance should get traffic. The client remembers this {@link Health}, and uses it whenever it has to register
     * the instance again. Reporting up does not override an operator who has drained the instance. The future completes like that of
     * {@link #registered()}.
     */
    public Future<Void> report(Health health) {
        return changeWantedContent(before -> new EntryContent(before.instance(), health));
    }

    private Future<Void> changeWantedContent(UnaryOperator<EntryContent> action) {
        loop.execute(() -> {
            wantedContent = action.apply(wantedContent);
            lastRejection = null;
            changeCount++;
            sendIfIdle();
        });
        return registered();
    }

    /**
     * Deregisters the instance by deleting its entry. If another session has replaced the entry in the meantime, that session's entry is
     * left alone. If the cell rejects the deletion, the client retries for as long as its own session lives.
     *
     * @return a future that completes when the cell no longer has this registration. It fails if the cell still rejects the deletion after
     *     the operation timeout, but the retries continue
     */
    public Future<Void> deregister() {
        registry.forget(this);
        return loop.call(() -> {
            if (shouldStayRegistered()) {
                boolean isInFlight = state == State.NEW || state == State.SENDING;
                state = State.WAITING_TO_DELETE;
                cancelRetryTimer();
                cancelWaitingCallers();
                if (!isInFlight) {
                    sendNextRequest();
                }
            }
            return deregisterResult.future();
        });
    }

    /**
     * Adds a listener. The listener is called at once if the instance is already registered, or if the cell has
     * rejected the registration.
     */
    public void addListener(RegistrationListener listener) {
        loop.execute(() -> {
            CellException rejection = lastRejection;
            if (!listeners.addIfAbsent(listener)) {
                return;
            }
            if (storedEntry != null) {
                listeners.tell(listener, each -> each.registered(this));
            }
            if (rejection != null) {
                listeners.tell(listener, each -> each.refused(this, rejection));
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
     * Makes this registration wait until {@code before}, an earlier registration of the same instance, has been removed. Waiting keeps that
     * removal from deleting the new entry.
     */
    void startAfterRemovalOf(@Nullable Registration before) {
        previousRegistrationRemoved = before == null ? Future.succeededFuture() : before.entryRemoved.future();
    }

    void begin() {
        previousRegistrationRemoved.onComplete(_ -> loop.execute(this::sendNextRequestUnlessGone));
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
     * Reconciles this registration with the result of a query to the cell. If the entry was deleted or changed, writes it again, unless
     * another session has taken it over.
     *
     * @param changeCountAtQuery the value of {@link #changeCount} when the query was sent, used to ignore an outdated result
     * @param entryInCell the entry that the query found; null if it found none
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
            markEntryLost(Problems.exception("registration-lost", entry + " was deleted by someone else"));
            sendIfIdle();
        } else if (current != null
                && entryInCell != null
                && !entryInCell.session().equals(current.session().id())) {
            markTakenOver(entryInCell.session());
        } else if (current != null && entryInCell != null && differsFromStored(entryInCell, current.content())) {
            sendIfIdle();
        }
    }

    /**
     * Returns whether the entry in the cell differs from what this application has stored. The health is not compared
     * if the cell shows the instance as draining, because an operator can set that status regardless of what this
     * application has reported. A check can change it too.
     */
    private boolean differsFromStored(ServiceInstance entryInCell, EntryContent stored) {
        Instance found = entryInCell.instance();
        Instance own = stored.instance();
        // The cell adds and hides the tags of leaders. Tags that still differ after one more write are therefore left
        // as they are.
        boolean hasOtherTags = !found.tags().equals(own.tags()) && !found.tags().equals(tagsLastFound);
        tagsLastFound = found.tags();
        return hasOtherTags
                || !found.withTags().equals(own.withTags())
                || (check == null
                        && entryInCell.health().status() != Health.Status.DRAINING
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
                sendContent(session);
            }
        });
    }

    private void sendContent(Session session) {
        EntryContent next = contentToSend();
        ApiRequest put = InstanceJson.register(service(), id(), next.instance(), next.health(), check);
        ownSessions.add(session.id());
        send(new RegisterAttempt(session, next, wasStored ? put.header("Lockservice-Replace", "false") : put));
    }

    /**
     * Handles an entry that another session owns. If that is an earlier session of this registration, it is closed. The
     * cell keeps a session longer than the client does if the cell itself was down.
     */
    private void onOwnedByAnother(String owner) {
        if (!ownSessions.remove(owner)) {
            markTakenOver(owner);
            return;
        }
        client.call(SessionApi.closeSession(owner, 0).inSession(owner))
                .future()
                .onComplete((_, failure) -> loop.execute(() -> {
                    if (failure == null || failure instanceof SessionExpiredException) {
                        sendNextRequestUnlessGone();
                    } else {
                        ownSessions.add(owner);
                        onRequestFailed(failure);
                    }
                }));
    }

    /**
     * Lets the other session keep the entry. That session most likely belongs to a second application with the same
     * client name, and if both applications re-registered, they would overwrite each other forever.
     */
    private void markTakenOver(String owner) {
        state = State.TAKEN_OVER;
        cancelRetryTimer();
        InstanceTakenException reason = new InstanceTakenException(
                entry + " was taken over by session " + owner
                        + "; it is registered again when that session has expired or is closed",
                owner);
        LOG.log(System.Logger.Level.WARNING, reason.detail());
        if (storedEntry != null) {
            markEntryLost(reason);
        } else {
            changeCount++;
            lastRejection = reason;
            listeners.tellAll(listener -> listener.refused(this, reason));
        }
        if (isOutOfServiceAsWanted()) {
            completeWaitingCallers(Promise::tryComplete);
        }
    }

    /** An instance that was taken over gets no traffic, so a report of down or draining has already taken effect. */
    private boolean isOutOfServiceAsWanted() {
        return state == State.TAKEN_OVER && !wantedContent.health().isUp();
    }

    /**
     * Returns the {@link EntryContent} to send next, which is normally {@link #wantedContent}.
     *
     * <p>A rejected update of the {@link Instance} should not hold up a change of {@link Health}, which even a full
     * cell accepts. So if both are pending, this method returns the old instance with the new health.
     *
     * <p>The exception is a change to <i>up</i> when the rejected update has a new address. That change waits for the
     * update, so that it does not attract traffic to the old address.
     */
    private EntryContent contentToSend() {
        StoredEntry current = storedEntry;
        if (current == null
                || !isUpdateRejected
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
                .onComplete((_, failure) -> loop.execute(() -> {
                    if (failure instanceof UnknownOutcomeException unknown) {
                        attemptWithUnknownOutcome = attempt.withIdempotencyKey(
                                Problems.writeOf(unknown).key());
                    } else if (failure == null || Finality.of(failure).settles()) {
                        attemptWithUnknownOutcome = null;
                    }
                    if (wasStored
                            && state == State.SENDING
                            && failure instanceof CellException rejection
                            && Problems.isCode(rejection, ProblemCode.NODE_EXISTS)) {
                        onOwnedByAnother(Refusal.of(rejection).owner());
                    } else if (failure != null) {
                        isUpdateRejected |= Finality.of(failure) != Finality.NO_RESPONSE;
                        onRequestFailed(failure);
                    } else {
                        onStored(attempt);
                    }
                }));
    }

    private void onStored(RegisterAttempt attempt) {
        wasStored = true;
        ownSessions.retainAll(Set.of(attempt.session().id()));
        consecutiveFailures = 0;
        changeCount++;
        lastRejection = null;
        if (state == State.GONE || attempt.session().state() == Session.State.EXPIRED) {
            sendNextRequestUnlessGone();
            return;
        }
        StoredEntry before = storedEntry;
        storedEntry = new StoredEntry(attempt.session(), attempt.content());
        Instance stored = attempt.content().instance();
        if (before == null || !stored.equals(before.content().instance()) || stored.equals(wantedContent.instance())) {
            isUpdateRejected = false;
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
        client.retries().report(LOG, entry + " could not be registered or updated yet", failure, consecutiveFailures);
        if (failure instanceof CellException rejection
                && Finality.of(rejection) != Finality.NO_RESPONSE
                && !(rejection instanceof SessionExpiredException)) {
            onRejected(rejection);
        }
        if (state == State.WAITING_TO_DELETE && attemptWithUnknownOutcome == null) {
            removeEntry();
        } else if (state != State.GONE && !Problems.isCode(failure, Loop.CLIENT_CLOSED)) {
            state = state == State.SENDING ? State.IDLE : state;
            retryTimer = loop.after(backoff.delayMs(consecutiveFailures), this::sendNextRequest);
        }
    }

    private void onRejected(CellException rejection) {
        CellException reason = rejection;
        if (Problems.isCode(rejection, ProblemCode.NODE_EXISTS)) {
            reason = new InstanceTakenException(
                    rejection.detail(), Refusal.of(rejection).owner());
            if (storedEntry != null) {
                markEntryLost(reason);
            }
        }
        CellException before = lastRejection;
        CellException current = reason;
        lastRejection = current;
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
        RetriedRelease deletion = deleteEntryWithRetries(previous);
        deletion.unlessRejected().onFailure(deregisterResult::tryFail);
        deletion.done().onSuccess(_ -> markGone());
    }

    private RetriedRelease deleteEntryWithRetries(StoredEntry stored) {
        return client.retries().release("the instance " + entry, () -> deleteEntryIfOwnedBy(stored.session()));
    }

    /**
     * Deletes the entry if {@code session} still owns it. The deletion is conditional on the entry's version, so that it cannot delete a
     * newer registration of the same instance.
     */
    private Future<?> deleteEntryIfOwnedBy(Session session) {
        if (session.state() == Session.State.EXPIRED) {
            // The cell deletes the entry when the session ends. If the registry has just closed the session, shutdown()
            // completes once the cell has confirmed the close.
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

    private void markEntryLost(CellException reason) {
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
