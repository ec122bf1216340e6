package io.lockservice.leader;

import static io.lockservice.settings.Setting.CALLS_SURE_KEEP_ALIVES;
import static io.lockservice.settings.Setting.FILES_EMPTY_KEEP_MS;
import static io.lockservice.settings.Setting.FILES_MAX_CONTENT_BYTES;
import static io.lockservice.settings.Setting.IDEMPOTENCY_KEEP_MS;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Grant;
import io.lockservice.api.Name;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.cell.StateMachine;
import io.lockservice.cell.command.Applied;
import io.lockservice.cell.command.Command;
import io.lockservice.cell.repeat.RequestId;
import io.lockservice.cell.table.Session;
import io.lockservice.check.Check;
import io.lockservice.settings.Settings;
import io.lockservice.wire.Feature;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What a leader does besides replicating the log: it admits calls, tracks leases, holds keep-alives and lock requests
 * until they can be answered, and proposes commands for whatever expires. All of this is held in memory. The next
 * leader starts from the replicated state with full leases (Burrows, section 2.9).
 */
public final class LeaderDuties {
    /**
     * Replicas resend the open calls of their clients every two seconds. A replica that has been silent for this long
     * is dead or cut off, and so are its clients.
     */
    private static final long BROUGHT_AGAIN_NANOS = 7_000_000_000L;

    /** Refuses a copy of a call that its origin has sent, or will send, again under another number. */
    private static final Problem RENUMBERED =
            new Problem(ProblemCode.OVERLOADED, "this call was sent again under another number");

    /** Refuses a copy of a call whose client no longer waits. */
    private static final Problem ABANDONED = new Problem(
            ProblemCode.OVERLOADED, "the client disconnected before the call was executed; nothing was done");

    private final int self;
    private final StateMachine state;
    private final DutyHost host;
    private final Backlog backlog = new Backlog();
    private final Leases leases = new Leases();
    private final KeepAlives keepAlives;
    private final LockWaits lockWaits;
    private final AbandonedPlaces abandonedPlaces;
    private final LockDelays lockDelays;
    private final EmptiedNodes emptied;
    private final Acknowledgements acknowledgements;
    private final CacheGate gate;
    private final Expiry expiry;
    private final Confirmation confirmation;
    private final Pieces pieces;
    private final InheritedLocks inheritedLocks;
    private final KeyRetirement keyRetirement;
    private final LockWaits.Places places = new PlacesOfState();
    private final ProposedCalls proposed = new ProposedCalls();
    private final EarlyCalls early = new EarlyCalls();
    private final Refusals refusals = new Refusals();
    private final ContentSizes sizes;
    private final Quotas quotas;
    private final SessionLoad sessionLoad;
    private final HeapRoom heap;

    /**
     * Calls from clients of other replicas that wait here, with the time by which the replica has to resend them, on a
     * clock that stops while this leader is stalled.
     */
    private final Deadlines<CallKey> broughtAgain = new Deadlines<>();

    private long heldUpNanos;

    private final NeededRules rules;
    private final Map<Integer, Long> processes = new HashMap<>();

    private boolean leading;
    private boolean serving;
    private long nonce;

    /** The epoch that this leader has started, or 0 before that. */
    private long epoch;

    /**
     * Creates duties that are inactive until {@link #lead}.
     *
     * @param settings the operator's settings of this leader, which apply to new calls only
     * @param pieceSize see {@link Command.Continue#pieceSize}
     */
    public LeaderDuties(int self, StateMachine state, DutyHost host, Settings settings, int pieceSize) {
        this.self = self;
        this.state = state;
        this.host = host;
        this.sizes = new ContentSizes(settings.getInt(FILES_MAX_CONTENT_BYTES));
        this.quotas = new Quotas(state, settings, proposed.claims());
        this.sessionLoad = new SessionLoad(state, leases, proposed, settings.get(CALLS_SURE_KEEP_ALIVES));
        this.heap = new HeapRoom(state, host, proposed, this::propose, sizes.mostBytes());
        this.rules = new NeededRules(state, host);
        this.acknowledgements = new Acknowledgements(this::propose, state);
        this.gate = new CacheGate(state, host, leases, acknowledgements);
        acknowledgements.tell(gate::heard);
        this.expiry = new Expiry(state, gate, leases);
        this.keepAlives = new KeepAlives(host, leases, state, acknowledgements);
        this.lockWaits = new LockWaits(host, this::propose, backlog);
        this.abandonedPlaces = new AbandonedPlaces(this::propose);
        this.lockDelays = new LockDelays(this::propose, state);
        this.emptied = new EmptiedNodes(this::propose, state, settings.get(FILES_EMPTY_KEEP_MS));
        this.inheritedLocks = new InheritedLocks(state, abandonedPlaces, lockDelays, BROUGHT_AGAIN_NANOS);
        this.keyRetirement = new KeyRetirement(this::propose, state, settings.get(IDEMPOTENCY_KEEP_MS));
        this.confirmation = new Confirmation(host);
        this.pieces = new Pieces(state, host, this::propose, pieceSize, proposed::contains);
    }

    /**
     * Called when this replica is elected. It serves once the command that starts its epoch, marked with
     * {@code startNonce}, is applied, and all sessions are told.
     */
    public void lead(long startNonce) {
        leading = true;
        nonce = startNonce;
        host.propose(new Command.StartEpoch(self, startNonce));
    }

    /** Called when this replica no longer leads. The origins send the waiting calls to the next leader. */
    public void stop() {
        leading = false;
        serving = false;
        epoch = 0;
        backlog.clear();
        inheritedLocks.clear();
        leases.clear();
        keepAlives.clear();
        lockWaits.clear();
        abandonedPlaces.clear();
        lockDelays.clear();
        acknowledgements.clear();
        gate.clear();
        confirmation.clear();
        pieces.clear();
        proposed.clear();
        early.clear();
        broughtAgain.clear();
        refusals.clear();
        rules.clear();
        processes.clear();
    }

    /** Sets the current time for those methods that do not get it as an argument. */
    public void at(long nowNanos) {
        gate.at(nowNanos);
    }

    /** Whether this leader serves clients: its own epoch has started. */
    public boolean isServing() {
        return serving;
    }

    /**
     * Handles a call from a client of this replica or of another one. Ignores copies of a call that is still open here.
     */
    public void handle(RequestId requestId, ClientCall call, long waitLeftMs, long nowNanos) {
        CallKey key = CallKey.of(requestId);
        Arrival arrival = new Arrival(requestId, call, nowNanos + waitLeftMs * 1_000_000, false);
        if (!leading && !host.isElected()) {
            return;
        }
        if (!serving || (early.areBefore(arrival) && !isOpenHere(key))) {
            early.add(key, arrival);
        } else if (!isOpenHere(key)) {
            admit(key, arrival, nowNanos);
        }
        expectAgain(key, nowNanos);
    }

    private void expectAgain(CallKey key, long nowNanos) {
        if (key.replicaId() != self && (gate.isWaiting(key) || pieces.isWaiting(key) || lockWaits.isParked(key))) {
            broughtAgain.put(key, nowNanos - heldUpNanos + BROUGHT_AGAIN_NANOS);
        }
    }

    /**
     * Called when the client no longer waits for the answer: it has disconnected, or the call has timed out. A call
     * that is not in the log yet is not executed, and a wait for a lock ends.
     */
    public void gone(int replicaId, long incarnation, long callId, long nowNanos) {
        CallKey key = new CallKey(replicaId, incarnation, callId);
        if (!giveUp(key, nowNanos)) {
            // A copy of the call may still arrive.
            refusals.put(key, ABANDONED);
        }
    }

    /** Returns whether the call is in the log, or has an entry in a lock's queue. */
    private boolean giveUp(CallKey key, long nowNanos) {
        early.remove(key);
        keepAlives.gone(key);
        pieces.remove(key);
        if (gate.isWaiting(key)) {
            gate.forget(key);
        }
        if (lockWaits.isParked(key)) {
            lockWaits.gone(key, nowNanos, places);
            return true;
        }
        // The command will be applied. If it creates a queue entry, that entry is withdrawn at once.
        return proposed.end(key, nowNanos);
    }

    /**
     * Called after this replica was stalled for {@code nanos}: it received no messages and did not check any deadline.
     */
    public void heldUp(long nanos, long nowNanos) {
        if (serving) {
            leases.giveBack(nanos);
            abandonedPlaces.heldUp(nanos);
            heldUpNanos += nanos;
            // Withdraws queue entries that timed out before anything else is proposed. Otherwise a release could grant
            // a lock to a call that has timed out.
            lockWaits.tick(nowNanos, Integer.MAX_VALUE, places);
        }
    }

    /** Called at the start of each step, see {@link SessionLoad#stepped}. {@code wasHeldUp}: {@link #heldUp} has got that time. */
    public void stepped(long passedNanos, long lateNanos, boolean wasHeldUp) {
        if (serving) {
            sessionLoad.stepped(passedNanos, lateNanos);
            leases.giveBack(wasHeldUp ? 0 : sessionLoad.givenBackNanos(passedNanos));
        }
    }

    private boolean isOpenHere(CallKey key) {
        return proposed.contains(key)
                || gate.isWaiting(key)
                || pieces.isWaiting(key)
                || lockWaits.isParked(key)
                || keepAlives.isParked(key);
    }

    private boolean propose(Command command) {
        return gate.propose(command);
    }

    private void admit(CallKey key, Arrival arrival, long nowNanos) {
        ClientCall call = arrival.call();
        if (call.request() instanceof Request.Transaction transaction && transaction.onlyReads()) {
            confirmation.whenCurrent(nowNanos, () -> answerRead(arrival, this::readAll));
        } else if (call.request() instanceof Request.Write) {
            write(key, arrival, nowNanos);
        } else if (call.request() instanceof Request.KeepAlive keepAlive) {
            confirmation.whenCurrent(nowNanos, () -> keepAlive(key, arrival, keepAlive, nowNanos));
        } else if (call.request() instanceof Request.Administer request) {
            confirmation.whenCurrent(nowNanos, () -> administer(key, arrival.requestId(), request));
        } else {
            confirmation.whenCurrent(nowNanos, () -> answerRead(arrival, this::read));
        }
    }

    private void answerRead(Arrival arrival, Function<ClientCall, Reply> read) {
        if (!pieces.holdsBack(arrival)) {
            host.answer(arrival.requestId(), read.apply(arrival.call()));
        }
    }

    private void administer(CallKey key, RequestId requestId, Request.Administer request) {
        Problem refused = refusals.find(key);
        if (refused == null) {
            host.administer(requestId, request);
        } else {
            host.answer(requestId, new Reply.Failed(refused));
        }
    }

    /** Answers a request that went to {@link DutyHost#administer}. If it is refused, later copies of it are refused too. */
    public void administered(RequestId requestId, Reply reply) {
        if (reply instanceof Reply.Failed failed) {
            refusals.put(CallKey.of(requestId), failed.problem());
        }
        host.answer(requestId, reply);
    }

    /** A transaction that only reads needs no command, so the cell keeps no outcome of it. */
    private Reply readAll(ClientCall call) {
        Command forget = state.forgetting(call);
        if (forget != null && host.has(Feature.HEAP_LIMIT)) {
            propose(forget);
        }
        Problem tooLarge = heap.tooLargeNow(call);
        return tooLarge == null ? host.read(call) : new Reply.Failed(tooLarge);
    }

    private Reply read(ClientCall call) {
        if (!(call.request() instanceof Request.Cached cached)) {
            return host.read(call);
        }
        Reply reply = host.read(new ClientCall(
                cached.read(), call.principal(), call.session(), call.idempotency(), call.sequencer(), call.handle()));
        return new Reply.Cached(reply, gate.keepsCopy(cached.read(), reply, call.session(), call.principal()));
    }

    private void write(CallKey key, Arrival arrival, long nowNanos) {
        ClientCall call = arrival.call();
        RequestId requestId = arrival.requestId();
        forgetDeadProcess(requestId);
        if (refusals.find(key) == null && pieces.holdsBack(arrival)) {
            return;
        }
        if (isOvertaken(requestId) && host.renumber(requestId)) {
            // The cell would not execute the call under this number.
            return;
        }
        Problem refused = refusals.find(key);
        if (refused == null) {
            refused = beyondLimits(requestId, call);
            if (refused != null && state.isRepeat(requestId, call)) {
                refused = null;
            }
            if ((refused != null || state.isAnyCaching()) && isOfStranger(arrival)) {
                confirmation.whenCurrent(nowNanos, () -> refuseStranger(key, arrival));
                return;
            }
        }
        if (refused == null) {
            Arrival write =
                    new Arrival(requestId, call, arrival.waitEndNanos(), arrival.isNew() || state.isNew(requestId));
            boolean mayWait = state.isAnyCaching();
            refused = gate.write(requestId, call, () -> propose(key, write, mayWait));
        }
        if (RENUMBERED.equals(refused)) {
            // The origin may have missed the first request to renumber the call.
            host.renumber(arrival.requestId());
        } else if (refused != null) {
            refuse(key, arrival, refused);
        }
    }

    private @Nullable Problem beyondLimits(RequestId requestId, ClientCall call) {
        Problem refused = rules.refusal(call.request());
        if (refused == null) {
            refused = sizes.refusal(call.request());
        }
        if (refused == null && !host.hasRoomToGrow() && Growth.isBy(call, state)) {
            refused = Growth.REFUSAL;
        }
        if (refused == null) {
            refused = heap.refusal(requestId, call);
        }
        return refused == null ? beyondQuotas(call) : refused;
    }

    private @Nullable Problem beyondQuotas(ClientCall call) {
        Problem refused = quotas.refusal(call);
        return refused == null ? sessionLoad.refusal(call) : refused;
    }

    /**
     * Whether the state would refuse the caller. Such a write usually goes through the log like any other. But it must not make others
     * drop their copies on the way, nor tell the caller how full a directory is.
     */
    private boolean isOfStranger(Arrival arrival) {
        return state.refusalOfStranger(arrival.call()) != null
                && !state.isRepeat(arrival.requestId(), arrival.call())
                && !proposed.hasSameAs(arrival.call());
    }

    /** The refusal is a read of the state, so this leader must be current. If the state has changed meanwhile, the origin asks again. */
    private void refuseStranger(CallKey key, Arrival arrival) {
        Problem refused = state.refusalOfStranger(arrival.call());
        if (refused != null && !isOpenHere(key)) {
            refuse(key, arrival, refused);
        }
    }

    /**
     * Whether the cell has executed a call from a process of that replica with a higher number. It then executes no
     * more calls from this process.
     */
    private boolean isOvertaken(RequestId requestId) {
        return state.incarnationOf(requestId.replicaId()) > requestId.incarnation();
    }

    /**
     * Drops the waiting writes of a dead process of the same replica that has a higher number. This happens if the
     * replica restarted with a new data directory while its clock was behind. No client waits for these writes, and
     * executing one would make the cell forget the outcomes of the new process.
     */
    private void forgetDeadProcess(RequestId requestId) {
        Long last = processes.put(requestId.replicaId(), requestId.incarnation());
        if (last != null && last > requestId.incarnation()) {
            Predicate<CallKey> isDead =
                    key -> key.replicaId() == requestId.replicaId() && key.incarnation() > requestId.incarnation();
            gate.waiting().stream().filter(isDead).forEach(gate::forget);
            pieces.removeIf(isDead);
        }
    }

    private void propose(CallKey key, Arrival arrival, boolean mayHaveWaited) {
        long cost = heap.cost(arrival.call());
        Problem overload = heap.overload(arrival.requestId(), arrival.call(), cost);
        if (overload == null && mayHaveWaited && !state.isRepeat(arrival.requestId(), arrival.call())) {
            // Other writes may have used up a quota while this one waited for clients to drop their copies.
            overload = beyondQuotas(arrival.call());
        }
        if (overload != null) {
            refuse(key, arrival, overload);
            return;
        }
        Request.Write request = (Request.Write) arrival.call().request();
        int needed = rules.of(arrival.call());
        ClientCall call =
                Feature.OWNERS.isIn(needed) ? arrival.call() : arrival.call().withoutOperator();
        if (call.trace() != null && host.has(Feature.TRACES)) {
            call = LockTraces.noted(call);
        }
        if (gate.propose(new Command.Client(needed, state.epoch(), arrival.requestId(), call))) {
            proposed.add(key, arrival, cost, quotas.demandsOf(arrival.call()));
            rules.proposed(request);
        } else {
            refuse(key, arrival, overloaded());
        }
    }

    /**
     * Answers that the call was not executed, and makes sure that later copies of it are not executed either. Does not
     * answer a call that was executed before.
     */
    private void refuse(CallKey key, Arrival arrival, Problem problem) {
        if (state.isRepeat(arrival.requestId(), arrival.call())) {
            // The origin retries, and gets the stored outcome once the leader has capacity.
            return;
        }
        refusals.put(key, problem);
        host.answer(arrival.requestId(), new Reply.Failed(problem));
    }

    private void keepAlive(CallKey key, Arrival arrival, Request.KeepAlive request, long nowNanos) {
        if (!state.isAlive(request.session())) {
            host.answer(arrival.requestId(), new Reply.Failed(Problem.sessionExpired(request.session())));
        } else if (!keepAlives.isParked(key)) {
            long waitLeftMs = (arrival.waitEndNanos() - nowNanos) / 1_000_000;
            keepAlives.arrived(arrival.requestId(), arrival.call().principal(), request, waitLeftMs, nowNanos);
        }
    }

    /** Called after a command from the log was applied to the state. */
    public void applied(Command command, Applied applied, long nowNanos) {
        if (!leading) {
            return;
        }
        if (command instanceof Command.StartEpoch start && start.leader() == self && start.nonce() == nonce) {
            epoch = state.epoch();
            expiry.start(nowNanos);
            takeOver(applied.told(), nowNanos);
            return;
        } else if (command instanceof Command.AnnounceEpoch announce && announce.epoch() == epoch) {
            takeOver(applied.told(), nowNanos);
            return;
        } else if (!serving) {
            return;
        }
        gate.applied(command, applied);
        follow(applied, nowNanos);
        expiry.applied(command);
        if (command instanceof Command.Client client && client.epoch() == state.epoch()) {
            applied(client, applied.reply(), nowNanos);
        }
        pieces.applied(command, applied).forEach(arrival -> admitAgain(arrival, nowNanos));
    }

    /** {@code reply} is null if the call has to wait for pieces, which may be its own. */
    private void applied(Command.Client client, @Nullable Reply reply, long nowNanos) {
        CallKey key = CallKey.of(client.requestId());
        if (!pieces.isOwn(client)) {
            rules.applied(client.call().request());
        }
        boolean isAwaited = proposed.isAwaited(key);
        Arrival arrival = proposed.remove(key);
        if (reply == null) {
            // A write whose client has given up must not be proposed again.
            if (arrival != null && isAwaited && pieces.holdsBack(arrival)) {
                expectAgain(key, nowNanos);
            }
            return;
        }
        arrival = arrival == null ? pieces.remove(key) : arrival;
        boolean isAgain = arrival != null && wasPassedOver(arrival, reply) && host.renumber(arrival.requestId());
        if (isAgain) {
            // If the origin misses the request to renumber, it sends the old number again.
            refusals.put(key, RENUMBERED);
        }
        if (arrival != null && !isAgain) {
            settle(arrival, state.shown(reply, arrival.call().principal()), nowNanos);
        } else if (arrival == null && reply instanceof Reply.Queued) {
            noteAbandoned(client.call(), nowNanos);
        }
    }

    /**
     * Whether the cell did not execute a new call because it could not rule out an earlier execution. This happens if
     * too many later calls, or a call from a process with a higher number, came before it in the log.
     */
    private static boolean wasPassedOver(Arrival arrival, Reply reply) {
        return arrival.isNew()
                && reply instanceof Reply.Failed failed
                && failed.problem().code() == ProblemCode.NO_LEADER;
    }

    /**
     * Takes over the sessions that a command has told about this leader, and serves once it has all. Nothing else is in the log meanwhile, so
     * no session comes or goes.
     */
    private void takeOver(Set<String> told, long nowNanos) {
        String last = "";
        for (String id : told) {
            Session session = Check.present(state.session(id), "only a living session is told");
            expiry.takeOver(session);
            acknowledgements.takeOver(id);
            gate.takeOver(session, nowNanos);
            last = id;
        }
        if (state.hasSessionAfter(last)) {
            Check.that(
                    host.propose(new Command.AnnounceEpoch(state.epoch(), last)), "the log has room before it serves");
        } else {
            startServing(nowNanos);
        }
    }

    private void startServing(long nowNanos) {
        serving = true;
        expiry.serve(nowNanos);
        sessionLoad.start();
        gate.start(nowNanos);
        heap.start();
        emptied.start(nowNanos);
        inheritedLocks.start(nowNanos);
        keyRetirement.start(nowNanos);
        pieces.start();
        admitEarly(nowNanos);
    }

    private void admitEarly(long nowNanos) {
        for (int left = Backlog.AT_ONCE; left > 0; left--) {
            Arrival next = early.next();
            if (next == null) {
                return;
            }
            admitAgain(next, nowNanos);
        }
    }

    /** Admits a call that has waited, unless a copy of it has come first. */
    private void admitAgain(Arrival arrival, long nowNanos) {
        CallKey key = CallKey.of(arrival.requestId());
        if (!isOpenHere(key)) {
            admit(key, arrival, nowNanos);
        }
    }

    private void follow(Applied applied, long nowNanos) {
        if (applied.opened() != null) {
            leases.open(applied.opened(), sessionLeaseMs(applied.opened()), nowNanos);
        }
        if (applied.closing() != null) {
            leases.close(applied.closing().session(), applied.closing().afterMs(), nowNanos);
        }
        for (String session : applied.ended()) {
            leases.ended(session);
            keepAlives.ended(session);
            acknowledgements.ended(session);
        }
        for (Grant grant : applied.grants()) {
            lockWaits.granted(grant, leases.remainingMs(grant.session(), nowNanos));
        }
        applied.withdrawn().forEach(lockWaits::lost);
        applied.delays().forEach(delay -> lockDelays.begin(delay, nowNanos));
        for (String session : applied.told()) {
            for (CallKey key : keepAlives.of(session)) {
                backlog.run(() -> confirmation.whenCurrent(nowNanos, () -> keepAlives.release(key, nowNanos)));
            }
        }
    }

    private long sessionLeaseMs(String id) {
        Session session = state.session(id);
        return session == null ? 0 : session.leaseMs();
    }

    /** Answers a write, or makes it wait if it got an entry in a lock's queue. */
    private void settle(Arrival arrival, Reply reply, long nowNanos) {
        String session = arrival.call().session();
        if (reply instanceof Reply.Granted) {
            host.answer(arrival.requestId(), withLease(reply, nowNanos));
        } else if (reply instanceof Reply.Transacted transacted) {
            host.answer(
                    arrival.requestId(),
                    new Reply.Transacted(
                            transacted.succeeded(),
                            transacted.results().stream()
                                    .map(each -> withLease(each, nowNanos))
                                    .toList()));
        } else if (reply instanceof Reply.SessionOpened opened) {
            long leftMs = Math.max(0, leases.remainingMs(opened.session(), nowNanos));
            keepAlives.told(opened.session(), leftMs, nowNanos);
            host.answer(
                    arrival.requestId(),
                    new Reply.SessionOpened(opened.session(), opened.client(), opened.leaseMs(), leftMs));
        } else if (reply instanceof Reply.Queued
                && arrival.call().request() instanceof Request.Acquire acquire
                && session != null) {
            StateMachine.QueuePlace place = state.queued(acquire.name(), session);
            if (place == null) {
                host.answer(arrival.requestId(), reply);
            } else {
                lockWaits.park(arrival.requestId(), arrival.call(), place.ticket(), arrival.waitEndNanos());
                expectAgain(CallKey.of(arrival.requestId()), nowNanos);
            }
        } else {
            host.answer(arrival.requestId(), reply);
        }
    }

    private Reply withLease(Reply reply, long nowNanos) {
        return reply instanceof Reply.Granted granted
                ? new Reply.Granted(
                        granted.grant(), leases.remainingMs(granted.grant().session(), nowNanos))
                : reply;
    }

    /** Watches a queue entry that was created by a command for which this leader has no waiting call. */
    private void noteAbandoned(ClientCall call, long nowNanos) {
        if (call.request() instanceof Request.Acquire acquire && !acquire.keepPlace() && call.session() != null) {
            StateMachine.QueuePlace place = state.queued(acquire.name(), call.session());
            if (place != null) {
                abandonedPlaces.add(
                        new StateMachine.TimedPlace(acquire.name(), call.session(), place.ticket(), acquire.waitMs()),
                        BROUGHT_AGAIN_NANOS,
                        nowNanos);
            }
        }
    }

    private boolean isAbandoned(StateMachine.TimedPlace place) {
        StateMachine.QueuePlace now = state.queued(place.name(), place.session());
        return now != null
                && now.ticket() == place.ticket()
                && !lockWaits.isAwaited(place.name(), place.session())
                && !places.isAskedAgain(place.name(), place.session());
    }

    /**
     * Returns the time until the next duty is due. Duties that run at most twice a second are left out, because the replica
     * wakes more often than that anyway.
     */
    public long restNanos(long nowNanos) {
        if (!serving) {
            return Long.MAX_VALUE;
        } else if (gate.isBusy()) {
            return 0;
        }
        long ofSessions = Math.min(expiry.restNanos(nowNanos), keepAlives.restNanos(nowNanos));
        long ofQueues = Math.min(lockWaits.restNanos(nowNanos), abandonedPlaces.restNanos(nowNanos));
        return Math.min(lockDelays.restNanos(nowNanos), Math.min(ofSessions, ofQueues));
    }

    /** Checks all deadlines, and proposes commands or sends answers for what has expired. */
    public void tick(long nowNanos) {
        if (!serving) {
            return;
        }
        gate.tick(nowNanos);
        heap.tick();
        pieces.tick();
        expiry.tick(nowNanos);
        for (CallKey key : keepAlives.takeDue(nowNanos)) {
            confirmation.whenCurrent(nowNanos, () -> keepAlives.release(key, nowNanos));
        }
        lockWaits.tick(nowNanos, Backlog.AT_ONCE, places);
        // Give up the calls that their replica has stopped repeating. If the replica was only cut off, it sends them
        // again, and the leader then executes them or answers with their outcome.
        broughtAgain.takeDue(nowNanos - heldUpNanos, Backlog.AT_ONCE).forEach(key -> giveUp(key, nowNanos));
        abandonedPlaces.tick(nowNanos, this::isAbandoned, pieces);
        lockDelays.tick(nowNanos);
        emptied.tick(nowNanos);
        acknowledgements.tick(nowNanos);
        keyRetirement.tick(nowNanos);
    }

    /**
     * Ends a session as if its lease had run out. Does nothing if this replica does not serve as leader, or if the
     * session has ended.
     */
    public void leaseOver(String session, long nowNanos) {
        if (serving) {
            leases.runOut(session, nowNanos);
        }
    }

    /** Does a piece of what earlier steps have left. Called once in each step, before the proposals get their slots. */
    public void goOn(long nowNanos) {
        if (serving) {
            inheritedLocks.goOn(nowNanos);
            admitEarly(nowNanos);
            pieces.moreReady().forEach(arrival -> admitAgain(arrival, nowNanos));
            pieces.afterCalls();
        }
    }

    /** Called at the end of each step. Sends answers that waited for room, or until this replica was known to lead. */
    public void endStep() {
        backlog.endStep();
        confirmation.settle();
    }

    /** Whether this leader has left work to the next step, which should then follow at once. */
    public boolean hasLeftWork() {
        return serving
                && (!inheritedLocks.isDone()
                        || !early.isEmpty()
                        || pieces.hasLeftWork()
                        || !backlog.isEmpty()
                        || confirmation.isAnyDue());
    }

    /** The number of copies that clients may have. */
    public int copies() {
        return gate.copies();
    }

    /** The number of writes that wait for clients to drop copies. */
    public int waitingWrites() {
        return gate.waitingWrites();
    }

    /**
     * The rest of a session's lease in milliseconds, or -1 if the session is unknown or this replica does not serve as
     * leader.
     */
    public long leaseRemainingMs(String session, long nowNanos) {
        return serving ? leases.remainingMs(session, nowNanos) : -1;
    }

    /** The rest of a lock-delay in milliseconds, 0 if there is none, or -1 if this replica does not serve as leader. */
    public long delayRemainingMs(long token, long nowNanos) {
        return serving ? lockDelays.remainingMs(token, nowNanos) : -1;
    }

    private static Problem overloaded() {
        return new Problem(
                ProblemCode.OVERLOADED, "too many writes are waiting at the leader; nothing was done, try again");
    }

    private final class PlacesOfState implements LockWaits.Places {
        @Override
        public @Nullable Integer positionOf(Name name, String session) {
            StateMachine.QueuePlace place = state.queued(name, session);
            return place == null ? null : place.position();
        }

        @Override
        public boolean isAskedAgain(Name name, String session) {
            return proposed.asksFor(name, session);
        }

        @Override
        public Problem refusal(Name name) {
            return state.lockHeld(
                    name,
                    "others held the lock until the wait ended; another request of this session still waits for it");
        }
    }
}
