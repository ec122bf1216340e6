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
 * An instance that this program keeps registered. It is registered again if the session expires or the entry is deleted, and
 * updated after {@link #update} and {@link #report}. Thread-safe. Futures complete as {@link LockServiceClient} describes.
 *
 * <p>Only one request is in flight at a time. If its outcome is unknown, it is settled before the next one, so that a delayed
 * old request cannot overwrite a newer one.
 *
 * <p>The registry notices within 10 s that the entry was deleted, or taken by a program with the same client name. In the latter case
 * it waits until that entry is gone. If another client has the entry, or the instance is invalid, it retries with pauses of up to
 * 5 s. If a full cell refuses an update, it sends the status alone, unless that would make a moved instance up at its old address.
 * The future still waits for the update.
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
    private static final long FIRST_PAUSE_MS = 200;
    private static final long MAX_PAUSE_MS = 5_000;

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
    private final Backoff pauses;
    private final Listeners<RegistrationListener> listeners = new Listeners<>("a listener of a registration");
    private final List<Promise<Void>> awaited = new ArrayList<>();
    private final Promise<Void> gone = Promise.promise();

    /** What {@link #deregister} returns. Unlike {@link #gone}, it may fail while the client goes on trying. */
    private final Promise<Void> left = Promise.promise();

    private Content wanted;
    private volatile @Nullable Known known;

    /** The status that a missing entry stands for in a cell without statuses. */
    private @Nullable Content withdrawn;

    /** Whether the cell has refused a description, for a quota for example, and has stored no new one since. */
    private boolean isUpdateRefused;

    private @Nullable Attempt unsettled;
    private Loop.@Nullable Timer timer;
    private State state = State.NEW;
    private Future<Void> free = Future.succeededFuture();
    private @Nullable LockServiceException lastRefusal;
    private int failures;
    private long turn;

    /** What an entry says. */
    private record Content(Instance instance, Health health) {}

    /** What the cell has stored for this registration. */
    private record Known(Session session, Content content) {}

    /** A register request, kept so that it can be retried with the same idempotency key. */
    private record Attempt(Session session, Content content, Operation operation) {
        Attempt again(String key) {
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
        this.pauses = client.retries().backoff(FIRST_PAUSE_MS, MAX_PAUSE_MS);
        this.loop = client.loop();
        this.sessions = sessions;
        this.entry = entry;
        this.wanted = new Content(instance, health);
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
        Known now = known;
        return now != null && now.session().state() == Session.State.SAFE;
    }

    /**
     * Completes when the cell has stored the current {@link Instance} and {@link Health}. Fails with
     * {@link CancellationException} if the instance is deregistered first.
     */
    public Future<Void> registered() {
        return loop.call(() -> {
            Known now = known;
            if (!isWanted()) {
                return Future.failedFuture(given());
            }
            if (wanted.equals(now == null ? withdrawn : now.content()) && state == State.IDLE && unsettled == null) {
                return Future.succeededFuture();
            }
            Promise<Void> promise = Promise.promise();
            awaited.add(promise);
            return promise.future();
        });
    }

    /** Replaces the registered address and description, also for later registrations. Completes like {@link #registered()}. */
    public Future<Void> update(Instance instance) {
        return change(before -> new Content(instance, before.health()));
    }

    /**
     * Reports whether the instance should get traffic, also for later registrations. Completes like {@link #registered()}. An operator's drain takes precedence.
     *
     * <p>An older cell has no statuses, and neither has one whose upgrade is not finished. There, the instance is deregistered
     * while it is not up.
     */
    public Future<Void> report(Health health) {
        return change(before -> new Content(before.instance(), health));
    }

    private Future<Void> change(UnaryOperator<Content> how) {
        loop.execute(() -> {
            wanted = how.apply(wanted);
            lastRefusal = null;
            turn++;
            hurry();
        });
        return registered();
    }

    /**
     * Deregisters the instance. Completes when the cell no longer has this registration. An entry that another session has
     * registered in the meantime is kept. Fails if the cell still refuses the deletion at the deadline of a call, but the
     * deletion is retried as long as the session lives.
     */
    public Future<Void> deregister() {
        registry.forget(this);
        return loop.call(() -> {
            if (isWanted()) {
                boolean isUnderWay = state == State.NEW || state == State.SENDING;
                state = State.SETTLING;
                cancelTimer();
                giveUpWaiting();
                if (!isUnderWay) {
                    advance();
                }
            }
            return left.future();
        });
    }

    /** Adds a listener. It is told first if the instance is registered now, or if the cell has refused it. */
    public void addListener(RegistrationListener listener) {
        loop.execute(() -> {
            LockServiceException refusal = lastRefusal;
            if (!listeners.addIfAbsent(listener)) {
                return;
            }
            if (known != null) {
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
     * Starts after {@code before}, an earlier registration of the same instance, has been removed. Otherwise its delete could
     * remove the new entry.
     */
    void follow(@Nullable Registration before) {
        free = before == null ? Future.succeededFuture() : before.gone.future();
    }

    void begin() {
        free.onComplete(ignored -> loop.execute(this::next));
    }

    /** Ends this registration together with the registry. Closing the registry's session deletes the entry. */
    void stop(Future<Void> sessionClosed) {
        state = State.GONE;
        known = null;
        cancelTimer();
        giveUpWaiting();
        gone.tryComplete();
        sessionClosed.onComplete(left::tryComplete, left::tryFail);
    }

    /** Counts changes of this registration. {@link #compare} ignores a response to a query sent before the latest change. */
    long turn() {
        return turn;
    }

    void over(Session ended, SessionExpiredException reason) {
        Known now = known;
        if (now != null && now.session() == ended) {
            lose(reason);
            hurry();
        }
    }

    /**
     * Compares this registration with its entry in the cell, if there is one. {@code asked} is the value of {@link #turn} when
     * the query was sent.
     */
    void compare(long asked, @Nullable ServiceInstance there) {
        if (asked != turn || (state != State.IDLE && state != State.TAKEN)) {
            return;
        }
        Known now = known;
        if (state == State.TAKEN && there == null) {
            state = State.IDLE;
            hurry();
        } else if (now != null && there == null) {
            lose(new LockServiceException("registration-lost", entry + " was deleted by someone else"));
            hurry();
        } else if (now != null
                && there != null
                && !there.session().equals(now.session().id())) {
            // Most likely a second program with the same client name. Taking the entry back would never end.
            state = State.TAKEN;
            cancelTimer();
            lose(new InstanceTakenException(
                    entry + " was taken over by session " + there.session()
                            + " with the same client name; it is registered again when that session has ended",
                    there.session()));
        } else if (now != null && there != null && differs(there, now.content())) {
            hurry();
        } else if (withdrawn != null) {
            // The cell may have been upgraded since.
            hurry();
        }
    }

    /** An operator's drain hides the status that this program has reported. */
    private static boolean differs(ServiceInstance there, Content stored) {
        return !there.instance().equals(stored.instance())
                || (there.health().status() != Health.Status.DRAINING
                        && !there.health().equals(stored.health()));
    }

    private boolean isWanted() {
        return state != State.SETTLING && state != State.LEAVING && state != State.GONE;
    }

    /** Registers now, unless something else comes first. */
    private void hurry() {
        if (state == State.IDLE) {
            advance();
        }
    }

    /** Takes the next step. Nothing is in flight. */
    private void next() {
        if (state != State.GONE) {
            advance();
        }
    }

    private void advance() {
        cancelTimer();
        Attempt open = unsettled;
        if (open != null && open.session().state() != Session.State.EXPIRED) {
            sending();
            send(open);
            return;
        }
        // A request of a session that has ended can no longer take effect.
        unsettled = null;
        if (state == State.SETTLING) {
            leave();
            return;
        }
        sending();
        sessions.current().onComplete((session, failure) -> {
            if (state != State.SENDING) {
                next();
            } else if (failure != null) {
                failed(failure);
            } else {
                Content next = toSend();
                send(new Attempt(
                        session, next, InstanceJson.register(service(), id(), next.instance(), next.health())));
            }
        });
    }

    /**
     * Even a full cell stores a change of only the status, so that does not wait behind a refused update. But an instance that has
     * moved must not become up at its old address.
     */
    private Content toSend() {
        Known now = known;
        if (now == null
                || !isUpdateRefused
                || wanted.health().equals(now.content().health())) {
            return wanted;
        }
        Instance stored = now.content().instance();
        boolean hasMoved = !stored.hostAndPort().equals(wanted.instance().hostAndPort());
        return hasMoved && wanted.health().isUp() ? wanted : new Content(stored, wanted.health());
    }

    private void sending() {
        turn++;
        state = state == State.SETTLING ? state : State.SENDING;
    }

    private void send(Attempt attempt) {
        attempt.session()
                .execute(attempt.operation())
                .onComplete((response, failure) -> loop.execute(() -> {
                    if (failure != null && !attempt.content().health().isUp() && InstanceJson.lacksStatuses(failure)) {
                        withdraw(attempt.content());
                        return;
                    }
                    withdrawn = null;
                    if (failure instanceof OutcomeUnknownException unknown) {
                        unsettled = attempt.again(unknown.idempotencyKey());
                    } else if (failure == null || Finality.of(failure).settles()) {
                        unsettled = null;
                    }
                    if (failure != null) {
                        isUpdateRefused |= Finality.of(failure) != Finality.UNANSWERED;
                        failed(failure);
                    } else {
                        done(attempt);
                    }
                }));
    }

    /** Deletes the entry, because the cell cannot store that the instance is not up. */
    private void withdraw(Content content) {
        // Such a cell has refused all earlier attempts of the request too.
        unsettled = null;
        Known was = known;
        known = null;
        Future<Void> deleted =
                was == null ? Future.succeededFuture() : delete(was).done();
        deleted.onSuccess(ignored -> {
            failures = 0;
            turn++;
            lastRefusal = null;
            withdrawn = content;
            reached(content);
        });
    }

    private void done(Attempt attempt) {
        failures = 0;
        turn++;
        lastRefusal = null;
        if (state == State.GONE || attempt.session().state() == Session.State.EXPIRED) {
            next();
            return;
        }
        Known before = known;
        known = new Known(attempt.session(), attempt.content());
        Instance stored = attempt.content().instance();
        if (before == null || !stored.equals(before.content().instance()) || stored.equals(wanted.instance())) {
            isUpdateRefused = false;
        }
        if (before == null) {
            listeners.tellAll(listener -> listener.registered(this));
        }
        reached(attempt.content());
    }

    private void reached(Content content) {
        if (state == State.SENDING && content.equals(wanted)) {
            state = State.IDLE;
            answer(Promise::tryComplete);
        } else {
            next();
        }
    }

    /** Completes the futures that callers have. A handler may make another call, which adds its future to the emptied list. */
    private void answer(Consumer<Promise<Void>> how) {
        List<Promise<Void>> all = List.copyOf(awaited);
        awaited.clear();
        all.forEach(how);
    }

    private void failed(Throwable failure) {
        turn++;
        if (state == State.GONE) {
            return;
        }
        failures++;
        client.retries().report(LOG, entry + " is not registered as wanted yet", failure, failures);
        if (failure instanceof LockServiceException refusal
                && Finality.of(refusal) != Finality.UNANSWERED
                && !(refusal instanceof SessionExpiredException)) {
            refused(refusal);
        }
        if (state == State.SETTLING && unsettled == null) {
            leave();
        } else if (state != State.GONE && !Problems.isCode(failure, Finality.CLIENT_CLOSED)) {
            state = state == State.SENDING ? State.IDLE : state;
            timer = loop.after(pauses.delayMs(failures), this::advance);
        }
    }

    private void refused(LockServiceException refusal) {
        LockServiceException reason = refusal;
        if (Problems.isCode(refusal, ProblemCode.NODE_EXISTS)) {
            reason = new InstanceTakenException(
                    refusal.detail(), Refusal.of(refusal).owner());
            if (known != null) {
                lose(reason);
            }
        }
        LockServiceException before = lastRefusal;
        LockServiceException now = reason;
        lastRefusal = now;
        if (before == null || !Objects.equals(before.getMessage(), now.getMessage())) {
            listeners.tellAll(listener -> listener.refused(this, now));
        }
    }

    private void leave() {
        Known was = known;
        known = null;
        state = State.LEAVING;
        if (was == null) {
            gone();
            return;
        }
        GivingBack deletion = delete(was);
        deletion.unlessRefused().onFailure(left::tryFail);
        deletion.done().onSuccess(ignored -> gone());
    }

    private GivingBack delete(Known stored) {
        return client.retries().giveBack("the instance " + entry, () -> deleteIfOwn(stored.session()));
    }

    /** The version in the request protects an entry that was registered later. */
    private Future<?> deleteIfOwn(Session session) {
        if (session.state() == Session.State.EXPIRED) {
            // If the registry has closed the session, its end may still be in flight.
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

    private void gone() {
        state = State.GONE;
        listeners.clear();
        registry.gone(this);
        gone.tryComplete();
        left.tryComplete();
    }

    private void lose(LockServiceException reason) {
        known = null;
        turn++;
        if (isWanted()) {
            listeners.tellAll(listener -> listener.lost(this, reason));
        }
    }

    private void giveUpWaiting() {
        answer(promise -> promise.tryFail(given()));
    }

    private CancellationException given() {
        return new CancellationException(entry + " is wanted no longer");
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }
}
