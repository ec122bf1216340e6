package io.lockservice.client.engine;

import io.lockservice.CellException;
import io.lockservice.UnavailableException;
import io.lockservice.UnknownOutcomeException;
import io.lockservice.client.calls.ApiRequest;
import io.lockservice.client.calls.Problems;
import io.lockservice.client.internal.Backoff;
import io.lockservice.client.internal.Retries;
import io.lockservice.client.observe.ClientObserver;
import io.lockservice.client.observe.Observers;
import io.lockservice.client.time.Loop;
import io.lockservice.client.transport.Address;
import io.lockservice.client.transport.Call;
import io.lockservice.client.transport.Headers;
import io.lockservice.client.transport.Lane;
import io.lockservice.client.transport.Push;
import io.lockservice.client.transport.ReplicaLeftException;
import io.lockservice.client.transport.Response;
import io.lockservice.client.transport.Transport;
import io.lockservice.client.transport.Verdict;
import io.vertx.core.Future;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Executes operations on a cell in which some replicas may be down. It retries an operation at other replicas, pauses
 * between rounds, and gives up at the operation's deadline. This class must be used only on the client's event loop.
 */
public final class Failover {
    private static final long FIRST_PAUSE_MS = 50;
    private static final long FIRST_OVERLOAD_PAUSE_MS = 1_000;
    private static final long MAX_OVERLOAD_PAUSE_MS = 5_000;
    private static final long MAX_SERVER_WAIT_MS = 60_000;

    private final Loop loop;
    private final Transport transport;
    private final Settings settings;
    private final Random random;
    private final String keyPrefix;
    private final Endpoints endpoints;
    private final Members members;
    private final OwnCell cell;
    private final AddressCheck addressCheck;
    private final LongConsumer epochSeen;
    private final Observers observers;
    private final Retries retries;
    private final FailureDetector detector;
    private final SpentKeys spentKeys = new SpentKeys();
    private final AtomicLong keys = new AtomicLong();
    private final Set<CellCall<?>> open = new LinkedHashSet<>();
    private int waits;

    /**
     * When the cell last served a call, and how many calls it has rejected since. Keep-alives do not count, because
     * even an overloaded cell serves them.
     */
    private long servedNanos;

    private int rejections;

    /** The number of outage pauses since the cell's last final response, and when the latest pause ends. */
    private int outagePauses;

    private long outagePauseEndNanos;

    private boolean closed;

    /**
     * Creates an instance without sending any call.
     *
     * @param epochSeen receives the epoch of each response
     */
    public Failover(
            Loop loop,
            Transport transport,
            Settings settings,
            Randomness randomness,
            LongConsumer epochSeen,
            Observers observers) {
        this.loop = loop;
        this.transport = transport;
        this.settings = settings;
        this.random = randomness.random();
        this.keyPrefix = randomness.keyPrefix();
        this.endpoints = new Endpoints(loop, settings.addresses());
        this.cell = new OwnCell(loop, settings, endpoints);
        this.members = new Members(this, settings, random);
        this.addressCheck = new AddressCheck(this, settings);
        this.detector = new FailureDetector(this);
        this.servedNanos = loop.elapsedNanos();
        this.epochSeen = epochSeen;
        this.observers = observers;
        this.retries = new Retries(
                loop, settings.operationTimeoutMs(), settings.token().isRenewable(), random, this::nextKey);
        transport.onDrain(members::leaveDraining);
    }

    /**
     * The random values that must differ between clients, and that tests set to fixed values.
     *
     * @param random chooses the length of pauses
     * @param keyPrefix the prefix of all idempotency keys, which is unique to the client
     */
    public record Randomness(Random random, String keyPrefix) {}

    /**
     * The successful result of an operation. The times are on the clock {@link Loop#elapsedNanos}.
     *
     * @param response the cell's response, which is never a rejection
     * @param firstSentNanos when the first attempt was sent. The cell cannot have executed the operation earlier
     * @param sentNanos when the attempt that received the response was sent
     * @param address the address that sent the response
     */
    public record Result(Response response, long firstSentNanos, long sentNanos, Address address) {}

    /**
     * Creates a call outside sessions for {@link Loop#start}. A later call tells the cell to forget its outcome. Any
     * thread may call this method.
     */
    public <T> CellCall<T> newCall(ApiRequest request, Function<Response, T> reader) {
        return new CellCall<>(this, null, request, result -> reader.apply(result.response()));
    }

    /** Starts a call that the client makes for itself, such as a keep-alive. Its deadline counts from now. */
    public CellCall<Result> start(ApiRequest request) {
        return start(request, deadlineFromNow(request));
    }

    /** Does the same as {@link #start(ApiRequest)}, with a deadline on the clock {@link Loop#elapsedNanos}. */
    CellCall<Result> start(ApiRequest request, long deadlineNanos) {
        CellCall<Result> call = new CellCall<>(this, null, request, result -> result);
        call.setDeadline(deadlineNanos);
        call.addTrace();
        call.start(null, null);
        return call;
    }

    long deadlineFromNow(ApiRequest request) {
        return loop.elapsedNanos() + TimeUnit.MILLISECONDS.toNanos(withinMs(request));
    }

    /** Tracks a call that is ready to be sent, and lets it send its first attempt. */
    void started(CellCall<?> call) {
        open.add(call);
        waits += call.request.timing().lane() == Lane.WAIT ? 1 : 0;
        if (closed) {
            call.clientClosed();
            return;
        }
        members.begin();
        if (call.request.isWrite()) {
            addressCheck.sendIfOneCell(call, call.deadlineNanos());
        } else {
            call.send();
        }
    }

    /** Records that a call has ended. It has not started if it has only waited for its session. */
    void ended(CellCall<?> call, @Nullable Result result, @Nullable Throwable failure) {
        if (open.remove(call)) {
            waits -= call.request.timing().lane() == Lane.WAIT ? 1 : 0;
            if (!observers.isEmpty()) {
                observe(call, result, failure);
            }
        }
    }

    /** Returns the IDs of the data of the cell's current and former members. Any thread may call this method. */
    public Set<String> memberDataIds() {
        return members.dataIds();
    }

    /** Returns the ID of the client's cell, or an empty string if it is unknown. Any thread may call this method. */
    public String cellId() {
        return cell.id();
    }

    /** Returns the number of operations in progress that may wait at the cell. */
    public int waits() {
        return waits;
    }

    /** Fails all operations in progress. Every later operation fails immediately. */
    public void close() {
        closed = true;
        members.close();
        List.copyOf(open).forEach(CellCall::clientClosed);
    }

    private void observe(CellCall<?> call, @Nullable Result result, @Nullable Throwable failure) {
        ApiRequest operation = call.request;
        ClientObserver.Outcome outcome = outcome(failure);
        long nowNanos = loop.elapsedNanos();
        if (operation.timing().lane() == Lane.KEEP_ALIVE) {
            long fromNanos = result == null ? call.startNanos() : result.sentNanos();
            observers.tell(observer -> observer.keepAlive(outcome, nowNanos - fromNanos));
        } else {
            long nanos = nowNanos - call.startNanos();
            observers.tell(observer -> observer.operation(
                    operation.method().name(), operation.path(), outcome, Math.max(0, call.tried() - 1), nanos));
        }
    }

    private static ClientObserver.Outcome outcome(@Nullable Throwable failure) {
        return switch (failure) {
            case null -> ClientObserver.Outcome.DONE;
            case UnknownOutcomeException _ -> ClientObserver.Outcome.UNKNOWN;
            case UnavailableException _ ->
                failure.getCause() instanceof ReplicaLeftException
                        ? ClientObserver.Outcome.CANCELLED
                        : ClientObserver.Outcome.NOT_DONE;
            case CellException _ when !Problems.isCode(failure, Loop.CLIENT_CLOSED) -> ClientObserver.Outcome.REFUSED;
            default -> ClientObserver.Outcome.CANCELLED;
        };
    }

    /** Returns an idempotency key that no other operation of any client has. Any thread may call this method. */
    public String nextKey() {
        return keyPrefix + Long.toString(keys.incrementAndGet(), Character.MAX_RADIX);
    }

    /** Returns the retry policy for work that spans several operations. */
    public Retries retries() {
        return retries;
    }

    /** Records the address that the cell has reported for its leader. */
    public void leader(Address reported) {
        members.onLeaderReported(reported);
    }

    /**
     * Returns the members that this client has discovered and reached, without the configured ones. Any thread may call
     * this method.
     */
    public List<Address> learnedAddresses() {
        return endpoints.added();
    }

    /** Looks for the leader after the cell has elected a new one. */
    public void leaderChanged() {
        members.discoverLeader();
    }

    /**
     * Sends a read to one replica, without retries. The future completes on the loop, and fails if the response comes
     * from another cell.
     */
    Future<Response> sendOnce(Address address, Lane lane, ApiRequest read) {
        long attemptMs = Math.max(settings.attemptTimeoutMs(), detector.slowMs());
        long timeoutMs = attemptMs + read.timing().waitMs();
        Future<Response> sent = transport.send(call(address, lane, read, read.headers(), timeoutMs, attemptMs, null));
        return loop.within(timeoutMs, sent)
                .compose(_ -> sent.isComplete() ? sent : Future.<Response>failedFuture(new TimeoutException()))
                .compose(response -> {
                    CellException otherCell = response.verdict(read.path()) == Verdict.NOT_THE_CELL
                            ? null
                            : cell.checkResponse(address, response);
                    return otherCell == null ? Future.succeededFuture(response) : Future.failedFuture(otherCell);
                });
    }

    /**
     * Creates one attempt of {@code operation}. The replica should respond within {@code cellMs} plus the wait time of
     * a long poll.
     */
    Call call(
            Address address,
            Lane lane,
            ApiRequest operation,
            Headers headers,
            long timeoutMs,
            long cellMs,
            @Nullable Push push) {
        Headers sent = headers;
        String authorization = settings.isTrusted(address) ? settings.token().next() : null;
        if (authorization != null) {
            sent = sent.with("Authorization", authorization);
        }
        String cellId = cell.id();
        if (!cellId.isEmpty() && !sent.containsKey(Call.CELL_ID)) {
            sent = sent.with(Call.CELL_ID, cellId);
        }
        // A replica without a leader must report that before the client retries, and before the attempt times out.
        long serverMs = Math.min(timeoutMs, cellMs) * 3 / 4;
        sent = sent.with("Lockservice-Timeout-Ms", Long.toString(Math.clamp(serverMs, 1, MAX_SERVER_WAIT_MS)));
        return new Call(
                address,
                lane,
                operation.method(),
                operation.path(),
                sent,
                operation.body(),
                operation.isJson(),
                timeoutMs,
                push);
    }

    /** Records that an attempt at this address has failed or is overdue. */
    void markFailed(Address address) {
        endpoints.failed(address);
        cell.onAttemptFailed(address);
        members.probeAll();
    }

    /** Records that an attempt has received a final response. */
    void onServed(Attempt attempt, Response response) {
        long nowNanos = loop.elapsedNanos();
        retries.connection().onResponse(attempt.tookMs(nowNanos));
        if (!attempt.isKeepAlive()) {
            servedNanos = nowNanos;
            rejections = 0;
        }
        outagePauses = 0;
        detector.responded(attempt, response.isWhole(), nowNanos);
        recordEpoch(response);
    }

    boolean hasServedSince(long nanos) {
        return servedNanos - nanos > 0;
    }

    /**
     * Returns the pause of a call that has failed at every replica. All such calls share one pause, so their retries
     * share one connection.
     *
     * @param failures the number of failures of this call, which must back off even if the cell serves other calls
     */
    long outagePauseMs(int failures) {
        long nowNanos = loop.elapsedNanos();
        if (outagePauses == 0 || outagePauseEndNanos - nowNanos <= 0) {
            outagePauses = Math.max(outagePauses + 1, failures);
            long pauseMs = new Backoff(FIRST_PAUSE_MS, settings.maxBackoffMs(), random).delayMs(outagePauses);
            outagePauseEndNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(pauseMs);
        }
        return Loop.ceilMs(outagePauseEndNanos - nowNanos);
    }

    /**
     * Records that the cell was too busy for a call, and returns the pause. The pause doubles with each consecutive
     * rejection of any call.
     */
    long overloadPauseMs() {
        return new Backoff(FIRST_OVERLOAD_PAUSE_MS, MAX_OVERLOAD_PAUSE_MS, random).delayMs(rejections++);
    }

    /**
     * Switches from the current replica to {@code next}, which has just responded and therefore has an open connection.
     * New calls go to {@code next}. A waiting call is resent there with the same idempotency key if {@code follows}
     * accepts its attempt. All other calls finish at their current replica.
     */
    void leave(Address next, Predicate<Attempt> follows) {
        endpoints.moveTo(next);
        List.copyOf(open).forEach(each -> each.follow(next, follows));
    }

    /** Returns the default connect timeout. After this time, the client knows whether a call was sent. */
    long connectMs() {
        return settings.operationTimeoutMs() / 2;
    }

    Members members() {
        return members;
    }

    FailureDetector detector() {
        return detector;
    }

    Backoff pauses(ApiRequest operation) {
        long capMs =
                operation.timing().maxBackoffMs() > 0 ? operation.timing().maxBackoffMs() : settings.maxBackoffMs();
        return new Backoff(FIRST_PAUSE_MS, Math.min(capMs, settings.maxBackoffMs()), random);
    }

    long withinMs(ApiRequest operation) {
        long ownMs = operation.timing().withinMs();
        return (ownMs > 0 ? ownMs : retries.connection().callTimeoutMs())
                + operation.timing().waitMs();
    }

    long attemptMs(ApiRequest operation) {
        long ownMs = operation.timing().attemptMs();
        return ownMs > 0 ? Math.min(ownMs, settings.attemptTimeoutMs()) : settings.attemptTimeoutMs();
    }

    void recordEpoch(Response response) {
        long epoch = response.number("Lockservice-Epoch", -1);
        if (epoch >= 0) {
            epochSeen.accept(epoch);
        }
    }

    Loop loop() {
        return loop;
    }

    Transport transport() {
        return transport;
    }

    OwnCell cell() {
        return cell;
    }

    Endpoints endpoints() {
        return endpoints;
    }

    SpentKeys spentKeys() {
        return spentKeys;
    }
}
