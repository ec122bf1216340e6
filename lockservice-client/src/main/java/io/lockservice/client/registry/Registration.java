package io.lockservice.client.registry;

import com.fasterxml.jackson.databind.JsonNode;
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
import io.lockservice.client.observe.Listeners;
import io.lockservice.client.protocol.NodeJson;
import io.lockservice.client.protocol.Paths;
import io.lockservice.client.transport.Response;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An instance that this program keeps registered. It is registered again if the session expires or the entry is deleted, and
 * updated after {@link #update}. Thread-safe. Futures complete as {@link LockServiceClient} describes.
 *
 * <p>Only one request is in flight at a time. If its outcome is unknown, it is settled before the next one, so that a delayed
 * old request cannot overwrite a newer one.
 */
public final class Registration {
    private static final System.Logger LOG = System.getLogger(Registration.class.getName());
    private static final long FIRST_PAUSE_MS = 200;
    private static final long MAX_PAUSE_MS = 5_000;

    private final NameRegistry registry;
    private final LockServiceClient client;
    private final Loop loop;
    private final RegistrySession sessions;
    private final NameRegistry.Entry entry;
    private final Backoff pauses = new Backoff(FIRST_PAUSE_MS, MAX_PAUSE_MS, new Random());
    private final Listeners<RegistrationListener> listeners = new Listeners<>("a listener of a registration");
    private final List<Promise<Void>> awaited = new ArrayList<>();
    private final Promise<Void> left = Promise.promise();
    private Instance wanted;
    private volatile @Nullable Known known;
    private @Nullable Attempt unsettled;
    private Loop.@Nullable Timer timer;
    private boolean isBegun;
    private boolean isUnderWay;
    private boolean isTaken;
    private boolean leaving;
    private boolean stopped;
    private @Nullable LockServiceException lastRefusal;
    private int failures;
    private long turn;

    /** What the cell has stored for this registration. */
    private record Known(Session session, Instance instance) {}

    /** A register request, kept so that it can be retried with the same idempotency key. */
    private record Attempt(Session session, Instance instance, Operation operation) {
        Attempt again(String key) {
            return new Attempt(session, instance, operation.idempotencyKey(key));
        }
    }

    Registration(
            NameRegistry registry,
            LockServiceClient client,
            RegistrySession sessions,
            NameRegistry.Entry entry,
            Instance wanted) {
        this.registry = registry;
        this.client = client;
        this.loop = client.loop();
        this.sessions = sessions;
        this.entry = entry;
        this.wanted = wanted;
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
     * Whether the instance is certainly registered now. Judged by the last response of the cell and this program's clock,
     * without a request. Thread-safe.
     */
    public boolean isRegistered() {
        Known now = known;
        return now != null && now.session().isSafe();
    }

    /**
     * Completes when the cell has stored the current {@link Instance}. Fails with {@link CancellationException} if the instance
     * is deregistered first.
     */
    public Future<Void> registered() {
        return loop.call(() -> {
            Known now = known;
            if (stopped || leaving) {
                return Future.failedFuture(given());
            }
            if (now != null && now.instance().equals(wanted) && !isUnderWay && unsettled == null) {
                return Future.succeededFuture();
            }
            Promise<Void> promise = Promise.promise();
            awaited.add(promise);
            return promise.future();
        });
    }

    /** Replaces the registered address and description, also for later registrations. Completes like {@link #registered()}. */
    public Future<Void> update(Instance instance) {
        loop.execute(() -> {
            wanted = instance;
            lastRefusal = null;
            turn++;
            hurry();
        });
        return registered();
    }

    /**
     * Deregisters the instance. Completes when the cell no longer has this registration. An entry that another session has
     * registered in the meantime is kept. Fails if the cell refuses the deletion; the entry then disappears with the session.
     */
    public Future<Void> deregister() {
        registry.forget(this);
        return loop.call(() -> {
            if (!leaving && !stopped) {
                leaving = true;
                giveUpWaiting();
                hurry();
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
    void beginAfter(@Nullable Registration before) {
        Future<Void> free = before == null ? Future.succeededFuture() : before.left.future();
        free.onComplete((done, failure) -> loop.execute(() -> {
            isBegun = true;
            hurry();
        }));
    }

    /** Ends this registration together with the registry. Closing the registry's session deletes the entry. */
    void stop() {
        stopped = true;
        known = null;
        cancelTimer();
        giveUpWaiting();
        left.tryComplete();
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
     * Compares this registration with the instances in the cell. {@code asked} is the value of {@link #turn} when the
     * query was sent.
     */
    void compare(long asked, List<ServiceInstance> found) {
        if (asked != turn || isUnderWay || leaving || stopped) {
            return;
        }
        ServiceInstance there = found.stream()
                .filter(each -> each.id().equals(id()))
                .findFirst()
                .orElse(null);
        Known now = known;
        if (isTaken && there == null) {
            isTaken = false;
            hurry();
        } else if (now != null && there == null) {
            lose(new LockServiceException("registration-lost", entry + " was deleted by someone else"));
            hurry();
        } else if (now != null
                && there != null
                && !there.session().equals(now.session().id())) {
            // Most likely a second program with the same client name. Taking the entry back would never end.
            isTaken = true;
            lose(new InstanceTakenException(
                    entry + " was taken over by session " + there.session()
                            + " with the same client name; it is registered again when that session has ended",
                    there.session()));
        } else if (now != null && there != null && !there.instance().equals(now.instance())) {
            hurry();
        }
    }

    /** Takes the next step now, unless a request is in flight. */
    private void hurry() {
        cancelTimer();
        if (!isUnderWay && !stopped && isBegun) {
            advance();
        }
    }

    private void advance() {
        timer = null;
        if (stopped) {
            return;
        }
        if (leaving && unsettled == null) {
            leave();
        } else if (!isTaken || leaving) {
            isUnderWay = true;
            turn++;
            sessions.current()
                    .onComplete((session, failure) -> loop.execute(() -> {
                        if (failure != null) {
                            failed(failure);
                        } else {
                            send(session);
                        }
                    }));
        }
    }

    private void send(Session session) {
        Attempt open = unsettled;
        boolean isRepeat = open != null && open.session() == session;
        if (stopped || (leaving && !isRepeat)) {
            // An unsettled request belonged to a session that has ended, so it can no longer take effect.
            unsettled = null;
            isUnderWay = false;
            hurry();
            return;
        }
        Attempt next = open != null && isRepeat
                ? open
                : new Attempt(session, wanted, InstanceJson.register(service(), id(), wanted));
        session.execute(next.operation())
                .onComplete((response, failure) -> loop.execute(() -> {
                    if (failure instanceof OutcomeUnknownException unknown) {
                        unsettled = next.again(unknown.idempotencyKey());
                    } else if (failure == null
                            || !isRepeat
                            || (Problems.isDefinite(failure) && !Problems.isBeforeLog(failure))) {
                        // Otherwise this was a retry that had no effect.
                        // The first request may then still take effect, so it stays unsettled.
                        unsettled = null;
                    }
                    if (failure != null) {
                        failed(failure);
                    } else {
                        done(next);
                    }
                }));
    }

    private void done(Attempt attempt) {
        isUnderWay = false;
        failures = 0;
        turn++;
        lastRefusal = null;
        if (stopped || attempt.session().state() == Session.State.EXPIRED) {
            hurry();
            return;
        }
        Known before = known;
        known = new Known(attempt.session(), attempt.instance());
        if (before == null) {
            listeners.tellAll(listener -> listener.registered(this));
        }
        if (leaving || !attempt.instance().equals(wanted)) {
            hurry();
        } else {
            answer(Promise::tryComplete);
        }
    }

    /** Completes the futures that callers have. A handler may make another call, which adds its future to the emptied list. */
    private void answer(Consumer<Promise<Void>> how) {
        List<Promise<Void>> all = List.copyOf(awaited);
        awaited.clear();
        all.forEach(how);
    }

    private void failed(Throwable failure) {
        isUnderWay = false;
        turn++;
        if (stopped) {
            return;
        }
        failures++;
        LOG.log(Backoff.logLevel(failures), entry + " is not registered as wanted yet: " + failure.getMessage());
        if (failure instanceof LockServiceException refusal
                && Problems.isDefinite(refusal)
                && !(refusal instanceof SessionExpiredException)) {
            refused(refusal);
        }
        timer = loop.after(leaving && unsettled == null ? 0 : pauses.delayMs(failures), this::advance);
    }

    private void refused(LockServiceException refusal) {
        LockServiceException reason = refusal;
        if (Problems.isCode(refusal, ProblemCode.NODE_EXISTS)) {
            Response said = refusal.response();
            String owner = said == null ? "" : said.json().path("owner").asText("");
            reason = new InstanceTakenException(refusal.detail(), owner);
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

    /** Deletes the entry if this session owns it. The version in the request protects an entry that was registered later. */
    private void leave() {
        Known now = known;
        known = null;
        isUnderWay = true;
        if (now == null) {
            gone();
            return;
        }
        client.execute(Operation.get(InstanceJson.node(service(), id())))
                .compose(response -> {
                    JsonNode stat = response.json();
                    return stat.path("owner").asText("").equals(now.session().id())
                            ? delete(now.session(), stat).<Void>mapEmpty()
                            : Future.<Void>succeededFuture();
                })
                .onComplete((done, failure) -> loop.execute(() -> left(now, failure)));
    }

    private void left(Known was, @Nullable Throwable failure) {
        boolean isOver = was.session().state() == Session.State.EXPIRED;
        if (failure == null || isOver || stopped || Problems.isCode(failure, ProblemCode.NO_SUCH_NODE)) {
            gone();
        } else if (Problems.isDefinite(failure) && !Problems.isCode(failure, ProblemCode.GENERATION_MISMATCH)) {
            // The cell deletes the entry when the session ends.
            left.tryFail(failure);
            gone();
        } else {
            known = was;
            isUnderWay = false;
            failures++;
            timer = loop.after(pauses.delayMs(failures), this::advance);
        }
    }

    private Future<Response> delete(Session session, JsonNode stat) {
        String entityTag = NodeJson.entityTag(
                stat.path("instance").asLong(), stat.path("contentGeneration").asLong());
        return session.execute(Operation.delete(Paths.instance(service(), id())).header("If-Match", entityTag));
    }

    private void gone() {
        isUnderWay = false;
        stopped = true;
        listeners.clear();
        registry.gone(this);
        left.tryComplete();
    }

    private void lose(LockServiceException reason) {
        known = null;
        turn++;
        if (!leaving) {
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
