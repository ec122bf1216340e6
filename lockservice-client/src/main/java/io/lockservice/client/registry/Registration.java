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
 * An instance that this program keeps registered. It is registered again if the session expires or the entry is deleted, and updated after
 * {@link #update} and {@link #report}. Thread-safe. Futures complete as {@link LockServiceClient} describes.
 *
 * <p>Only one request is in flight at a time. If its outcome is unknown, it is repeated until the outcome is known, so that a delayed old
 * request cannot overwrite a newer one.
 *
 * <p>The registry notices within 10 s that the entry was deleted, or taken by a program with the same client name. In the latter case it
 * waits until that entry is gone. If a client with another name has the entry, or the instance is invalid, the registry retries
 * with pauses of up to 5 s.
 *
 * <p>If the cell refuses an updated {@link Instance}, for example over a quota, the registry still sends changes of the
 * {@link Health}. But it never reports an instance as up at an address that the instance has left. The caller's future completes only when
 * both the instance and its health are stored.
 *
 * <table>
 * <caption>States of a registration</caption>
 * <tr><th>from</th><th>event</th><th>to</th></tr>
 * <tr><td>NEW</td><td>an earlier registration of the same instance is gone</td><td>SENDING</td></tr>
 * <tr><td>SENDING</td><td>the cell answers, or the call fails</td><td>IDLE</td></tr>
 * <tr><td>SENDING</td><td>the cell has no statuses, and the entry is deleted instead</td><td>IDLE</td></tr>
 * <tr><td>IDLE</td><td>an update; the entry or the session is lost; the pause after a failure is over</td><td>SENDING</td></tr>
 * <tr><td>IDLE</td><td>another session has taken the entry over</td><td>TAKEN</td></tr>
 * <tr><td>TAKEN</td><td>that session's entry is gone</td><td>SENDING</td></tr>
 * <tr><td>NEW, SENDING, IDLE, TAKEN</td><td>deregistered</td><td>SETTLING</td></tr>
 * <tr><td>SETTLING</td><td>no request can take effect any more</td><td>LEAVING</td></tr>
 * <tr><td>LEAVING</td><td>the entry is deleted, or its session has ended</td><td>GONE</td></tr>
 * <tr><td>any</td><td>the registry is closed</td><td>GONE</td></tr>
 * </table>
 */
public final class Registration {
    private static final System.Logger LOG = PlainLog.of(Registration.class);
    private static final long FIRST_RETRY_PAUSE_MS = 200;
    private static final long MAX_RETRY_PAUSE_MS = 5_000;

    private enum State {
        NEW,
        SENDING,
        IDLE,
        TAKEN,
        SETTLING,
        LEAVING,
        GONE
    }

    private final NameRegistry registry;
    private final LockServiceClient client;
    private final Loop loop;
    private final SessionKeeper sessions;
    private final NameRegistry.Entry entry;
    private final Backoff backoff;
    private final Listeners<RegistrationListener> listeners = new Listeners<>("a listener of a registration");
    private final List<Promise<Void>> waitingCallers = new ArrayList<>();
    private final Promise<Void> entryRemoved = Promise.promise();

    /** The result of {@link #deregister}. Unlike {@link #entryRemoved}, it may fail while the client still retries the deletion. */
    private final Promise<Void> deregisterResult = Promise.promise();

    private Content wantedContent;
    private volatile @Nullable StoredEntry storedEntry;

    /**
     * The {@link Content} that the client has reported by deleting the entry, or null. The client does that if the instance is down or
     * draining, and the cell is too old to store a health status.
     */
    private @Nullable Content contentReportedByDeletion;

    /**
     * Whether the cell has refused the last update of the {@link Instance}, for example because of a quota. Reset when an update is stored.
     */
    private boolean isUpdateRefused;

    private @Nullable Attempt attemptWithUnknownOutcome;
    private Loop.@Nullable Timer retryTimer;
    private State state = State.NEW;
    private Future<Void> predecessorRemoved = Future.succeededFuture();
    private @Nullable LockServiceException lastRefusal;
    private int consecutiveFailures;
    private long changeCount;

    /** What this program stores in its entry of the service registry: an {@link Instance} and its {@link Health}. */
    private record Content(Instance instance, Health health) {}

    /** What the cell has stored for this registration. */
    private record StoredEntry(Session session, Content content) {}

    /** A register request, kept so that it can be retried with the same idempotency key. */
    private record Attempt(Session session, Content content, Operation operation) {
        Attempt withKey(String key) {
            return new Attempt(session, content, operation.idempotencyKey(key));
        }
    }

    Registration(
            NameRegistry registry,
            LockServiceClient client,
            SessionKeeper sessions,
            NameRegistry.Entry entry,
            Instance instance,
            Health health) {
        this.registry = registry;
        this.client = client;
        this.backoff = client.retries().backoff(FIRST_RETRY_PAUSE_MS, MAX_RETRY_PAUSE_MS);
        this.loop = client.loop();
        this.sessions = sessions;
        this.entry = entry;
        this.wantedContent = new Content(instance, health);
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
     * Whether the instance is certainly registered now, with any status. Judged by the last response of the cell and this
     * program's clock, without a request. Thread-safe.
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
            if (wantedContent.equals(current == null ? contentReportedByDeletion : current.content())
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
        return changeWantedContent(before -> new Content(instance, before.health()));
    }

    /**
     * Reports whether the instance should get traffic. The client also uses this {@link Health} whenever it has to register again.
     * Completes like {@link #registered()}. An operator's drain takes precedence.
     *
     * <p>A cell of an older release cannot store a health status, nor can one whose upgrade is not finished. In such a cell, the instance
     * is deregistered while it is not up.
     */
    public Future<Void> report(Health health) {
        return changeWantedContent(before -> new Content(before.instance(), health));
    }

    private Future<Void> changeWantedContent(UnaryOperator<Content> action) {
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
     * the meantime is kept. Fails if the cell still refuses the deletion when the call times out. Even then, the client keeps retrying as
     * long as the session lives.
     */
    public Future<Void> deregister() {
        registry.forget(this);
        return loop.call(() -> {
            if (shouldStayRegistered()) {
                boolean isUnderWay = state == State.NEW || state == State.SENDING;
                state = State.SETTLING;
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
        predecessorRemoved = before == null ? Future.succeededFuture() : before.entryRemoved.future();
    }

    void begin() {
        predecessorRemoved.onComplete(ignored -> loop.execute(this::sendNextRequestUnlessGone));
    }

    /** Ends this registration together with the registry. Closing the registry's session deletes the entry. */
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
     * Compares this registration with its entry in the cell, if there is one. {@code changeCountAtQuery} is the value of {@link #changeCount} when
     * the query was sent.
     */
    void compareWithCell(long changeCountAtQuery, @Nullable ServiceInstance entryInCell) {
        if (changeCountAtQuery != changeCount || (state != State.IDLE && state != State.TAKEN)) {
            return;
        }
        StoredEntry current = storedEntry;
        if (state == State.TAKEN && entryInCell == null) {
            state = State.IDLE;
            sendIfIdle();
        } else if (current != null && entryInCell == null) {
            markEntryLost(new LockServiceException("registration-lost", entry + " was deleted by someone else"));
            sendIfIdle();
        } else if (current != null
                && entryInCell != null
                && !entryInCell.session().equals(current.session().id())) {
            // Most likely a second program has the same client name. Leave the entry to it, or the two would take it
            // from each other forever.
            state = State.TAKEN;
            cancelRetryTimer();
            markEntryLost(new InstanceTakenException(
                    entry + " was taken over by session " + entryInCell.session()
                            + " with the same client name; it is registered again when that session has ended",
                    entryInCell.session()));
        } else if (current != null && entryInCell != null && differsFromStored(entryInCell, current.content())) {
            sendIfIdle();
        } else if (contentReportedByDeletion != null) {
            // The entry was deleted because the cell could not store a health status. Register again, in case the cell
            // has been upgraded.
            sendIfIdle();
        }
    }

    /**
     * Whether the entry in the cell differs from what this program has stored. A draining status is ignored, because an operator's drain
     * hides the reported status.
     */
    private static boolean differsFromStored(ServiceInstance entryInCell, Content stored) {
        return !entryInCell.instance().equals(stored.instance())
                || (entryInCell.health().status() != Health.Status.DRAINING
                        && !entryInCell.health().equals(stored.health()));
    }

    private boolean shouldStayRegistered() {
        return state != State.SETTLING && state != State.LEAVING && state != State.GONE;
    }

    /** Sends the registration now if it is idle. Does nothing in any other state. */
    private void sendIfIdle() {
        if (state == State.IDLE) {
            sendNextRequest();
        }
    }

    /** Continues with the next request, unless the registration has ended. No request may be in flight. */
    private void sendNextRequestUnlessGone() {
        if (state != State.GONE) {
            sendNextRequest();
        }
    }

    private void sendNextRequest() {
        cancelRetryTimer();
        Attempt open = attemptWithUnknownOutcome;
        if (open != null && open.session().state() != Session.State.EXPIRED) {
            markSending();
            send(open);
            return;
        }
        // A request of a session that has ended can no longer take effect.
        attemptWithUnknownOutcome = null;
        if (state == State.SETTLING) {
            removeEntry();
            return;
        }
        markSending();
        sessions.current().onComplete((session, failure) -> {
            if (state != State.SENDING) {
                sendNextRequestUnlessGone();
            } else if (failure != null) {
                onRequestFailed(failure);
            } else {
                Content next = contentToSend();
                send(new Attempt(
                        session, next, InstanceJson.register(service(), id(), next.instance(), next.health())));
            }
        });
    }

    /**
     * Returns the {@link Content} to send next, which is normally {@link #wantedContent}.
     *
     * <p>If the cell has refused the new {@link Instance}, a changed {@link Health} is sent with the old instance, because even a full cell
     * accepts that. This is not done if it would report the instance as up at an address that it has left.
     */
    private Content contentToSend() {
        StoredEntry current = storedEntry;
        if (current == null
                || !isUpdateRefused
                || wantedContent.health().equals(current.content().health())) {
            return wantedContent;
        }
        Instance stored = current.content().instance();
        boolean hasMoved = !stored.hostAndPort().equals(wantedContent.instance().hostAndPort());
        return hasMoved && wantedContent.health().isUp() ? wantedContent : new Content(stored, wantedContent.health());
    }

    private void markSending() {
        changeCount++;
        state = state == State.SETTLING ? state : State.SENDING;
    }

    private void send(Attempt attempt) {
        attempt.session()
                .execute(attempt.operation())
                .onComplete((response, failure) -> loop.execute(() -> {
                    if (failure != null && !attempt.content().health().isUp() && InstanceJson.lacksStatuses(failure)) {
                        deleteEntryWhileNotUp(attempt.content());
                        return;
                    }
                    contentReportedByDeletion = null;
                    if (failure instanceof OutcomeUnknownException unknown) {
                        attemptWithUnknownOutcome = attempt.withKey(unknown.idempotencyKey());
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

    /** Deletes the entry, because the cell cannot store that the instance is not up. */
    private void deleteEntryWhileNotUp(Content content) {
        // Earlier attempts need no retry to learn their outcome: a cell that cannot store a health status refuses them
        // too.
        attemptWithUnknownOutcome = null;
        StoredEntry previous = storedEntry;
        storedEntry = null;
        Future<Void> deleted =
                previous == null ? Future.succeededFuture() : delete(previous).done();
        deleted.onSuccess(ignored -> {
            consecutiveFailures = 0;
            changeCount++;
            lastRefusal = null;
            contentReportedByDeletion = content;
            finishOrSendNewerContent(content);
        });
    }

    private void onStored(Attempt attempt) {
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

    private void finishOrSendNewerContent(Content content) {
        if (state == State.SENDING && content.equals(wantedContent)) {
            state = State.IDLE;
            completeCallers(Promise::tryComplete);
        } else {
            sendNextRequestUnlessGone();
        }
    }

    /**
     * Completes the futures of all waiting callers. The list is emptied first, because a handler may call this registration and add to it.
     */
    private void completeCallers(Consumer<Promise<Void>> action) {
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
        if (state == State.SETTLING && attemptWithUnknownOutcome == null) {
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
        state = State.LEAVING;
        if (previous == null) {
            markGone();
            return;
        }
        GivingBack deletion = delete(previous);
        deletion.unlessRefused().onFailure(deregisterResult::tryFail);
        deletion.done().onSuccess(ignored -> markGone());
    }

    private GivingBack delete(StoredEntry stored) {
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
        completeCallers(promise -> promise.tryFail(cancelledException()));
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
