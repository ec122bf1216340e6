package io.lockservice.leader;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Name;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.SessionOwner;
import io.lockservice.api.codec.CallLengths;
import io.lockservice.cell.Applied;
import io.lockservice.cell.Command;
import io.lockservice.cell.StateMachine;
import io.lockservice.cell.repeat.Origin;
import io.lockservice.cell.table.Session;
import io.lockservice.check.Check;
import io.lockservice.leader.Touched.Part;
import io.lockservice.settings.HeapParts;
import io.lockservice.wire.Feature;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps client caches consistent (Burrows, section 2.7). A command that may change cached data is proposed only after
 * every session with a copy has acknowledged the invalidation or its lease has run out. Until the command is applied,
 * no client gets a new copy of the nodes it touches, so reads never wait. A new leader does not know who has copies. It
 * holds such commands back until every caching session has acknowledged the change of leader (section 2.9). No command waits
 * for a session that may not read its nodes, see {@link Readers}.
 */
final class CacheGate {
    /** Maximum number of waiting writes, and of their bytes in total. A small heap allows fewer bytes. */
    private static final int MOST_WAITING = 20_000;

    private static final long MOST_WAITING_BYTES = 32L << 20;
    private static final long LEAST_WAITING_BYTES = 1 << 20;

    /** Maximum number of invalidations per command, and per check of a waiting command. The rest follows later. */
    private static final int NOTICES_IN_A_COMMAND = 1_000;

    private static final int NOTICES_AT_ONCE = 20_000;

    /**
     * If fewer writes than this wait, each acknowledgement checks all of them again. Otherwise only {@link #tick} does.
     */
    private static final int FEW_WAITING = 100;

    /** How long the nodes of a postponed duty stay uncacheable. The duties retry sooner than this. */
    private static final long HELD_NANOS = 2_000_000_000;

    private final StateMachine state;
    private final DutyHost host;
    private final Leases leases;
    private final Acknowledgements acknowledgements;
    private final Copies copies = new Copies();
    private final CallLengths lengths = new CallLengths();
    private final Readers readers;
    private final Unaware unaware;
    private final SlowReaders slowReaders;
    private final LinkedHashMap<CallKey, Waiting> waiting = new LinkedHashMap<>();
    private final Map<Object, Held> held = new LinkedHashMap<>();
    private final UnderWay underWay = new UnderWay();
    private long waitingBytes;
    private long nowNanos;

    /**
     * Sessions that another client closed, with the end of their lease. Until then their own client may use its copies.
     */
    private final Map<String, Long> unknowing = new LinkedHashMap<>();

    /** The events that each session has to acknowledge, with the deadline, oldest first. */
    private final Map<String, ArrayDeque<Expected>> expected = new HashMap<>();

    private record Expected(long seq, long untilNanos) {}

    private record Waiting(
            Origin origin, Touched touched, @Nullable String session, long bytes, long sinceNanos, Runnable propose) {}

    private record Held(Touched touched, long untilNanos) {}

    CacheGate(StateMachine state, DutyHost host, Leases leases, Acknowledgements acknowledgements) {
        this.state = state;
        this.host = host;
        this.leases = leases;
        this.acknowledgements = acknowledgements;
        this.readers = new Readers(state);
        this.unaware = new Unaware(readers::principalOf);
        this.slowReaders = new SlowReaders(host, readers);
    }

    /** Called when this replica starts to serve as leader. */
    void start(long nanos) {
        nowNanos = nanos;
        for (Session session : state.sessions()) {
            if (session.caches()) {
                unaware.put(session.id(), state.lastSessionEvent(session.id()));
                expects(session.id(), state.lastSessionEvent(session.id()));
            }
        }
        underWay.start(state.isAnyCaching());
    }

    /**
     * Proposes a command of the leader's duties; all of them go through here. Returns false if too many commands are
     * waiting, or if clients have to drop copies first. The caller then retries within {@link #HELD_NANOS}.
     */
    boolean propose(Command command) {
        if (command instanceof Command.Withdraw withdraw) {
            return proposeDuty(command, Touched.byLockOf(withdraw.name(), state, copies));
        } else if (command instanceof Command.RemoveEmptied remove) {
            return proposeDuty(command, Touched.byRemovalOf(remove.name(), state, copies));
        } else if (command instanceof Command.EndLockDelay end) {
            return proposeDuty(command, Touched.byLockOf(end.name(), state, copies));
        }
        return proposeNow(command);
    }

    private boolean proposeNow(Command command) {
        boolean taken = host.propose(command);
        if (taken) {
            underWay.sent();
        }
        return taken;
    }

    /** Whether the write of that call waits here. */
    boolean isWaiting(CallKey key) {
        return waiting.containsKey(key);
    }

    /** The calls whose writes wait here, oldest first. */
    List<CallKey> waiting() {
        return List.copyOf(waiting.keySet());
    }

    /** Drops the waiting write of that call without proposing it. */
    void forget(CallKey key) {
        underWay.end(remove(key).touched());
    }

    private Waiting remove(CallKey key) {
        Waiting wait = Check.present(waiting.remove(key), "it waits");
        waitingBytes -= wait.bytes();
        slowReaders.over(key);
        if (waiting.isEmpty()) {
            slowReaders.clear();
        }
        return wait;
    }

    /**
     * Runs {@code propose}, which proposes the write, as soon as no other client has a copy of what the write changes.
     * The writing client drops its own copies itself: those of the node, of everything below it and of the directories
     * above it.
     *
     * @return why the write is refused, or null if {@code propose} has run or will run
     */
    @Nullable
    Problem write(Origin origin, ClientCall call, Runnable propose) {
        Touched touched =
                state.isAnyCaching() ? Touched.by((Request.Write) call.request(), call.session(), state, copies) : null;
        if (touched == null || touched.isNothing()) {
            propose.run();
            return null;
        }
        long bytes = lengths.of(call);
        long mostBytes = Math.max(
                LEAST_WAITING_BYTES, Math.min(MOST_WAITING_BYTES, HeapParts.bufferBytes(host.heapLimitBytes())));
        if (waiting.size() >= MOST_WAITING || (!waiting.isEmpty() && waitingBytes + bytes > mostBytes)) {
            return new Problem(
                    ProblemCode.OVERLOADED,
                    "too many writes wait for clients to drop their copies; nothing was done, try again");
        }
        underWay.begin(touched);
        String writer = touched.choosesNames() ? null : call.session();
        if (call.request() instanceof Request.CloseSession close) {
            // A client that closes its own session no longer needs its copies.
            writer = close.session();
            unaware.remove(writer);
        }
        if (awaited(touched, writer) != null) {
            waiting.put(CallKey.of(origin), new Waiting(origin, touched, writer, bytes, nowNanos, propose));
            waitingBytes += bytes;
        } else {
            send(touched, propose);
        }
        return null;
    }

    private void send(Touched touched, Runnable propose) {
        long before = underWay.sentCount();
        propose.run();
        if (underWay.sentCount() > before) {
            underWay.lastIsAbout(touched);
        } else {
            underWay.end(touched);
        }
    }

    /** Ends those of the sessions that can end now. The caller retries the others within {@link #HELD_NANOS}. */
    void expire(long epoch, List<String> sessions) {
        if (!state.isAnyCaching()) {
            proposeNow(expiry(epoch, sessions));
            return;
        }
        Map<String, Touched> clear = new LinkedHashMap<>();
        for (String session : sessions) {
            Touched touched = Touched.byEndOf(session, state, copies);
            if (isClear(session, touched)) {
                clear.put(session, touched);
            }
        }
        if (!clear.isEmpty() && proposeNow(expiry(epoch, List.copyOf(clear.keySet())))) {
            clear.forEach(this::sent);
        }
    }

    private Command expiry(long epoch, List<String> sessions) {
        boolean needsOwners = sessions.stream().anyMatch(SessionOwner::isOwned) && host.has(Feature.OWNERS);
        return new Command.ExpireSessions(needsOwners ? Feature.OWNERS.rules() : Feature.FIRST_RULES, epoch, sessions);
    }

    private boolean proposeDuty(Command command, Touched touched) {
        if (!state.isAnyCaching()) {
            return proposeNow(command);
        }
        boolean taken = isClear(command, touched) && proposeNow(command);
        if (taken) {
            sent(command, touched);
        }
        return taken;
    }

    private void sent(Object duty, Touched touched) {
        underWay.begin(touched);
        release(duty);
        underWay.lastIsAbout(touched);
    }

    private void release(Object duty) {
        Held before = held.remove(duty);
        if (before != null) {
            underWay.end(before.touched());
        }
    }

    /** Whether a duty can be proposed now. In either case no client gets copies of the nodes that it touches. */
    private boolean isClear(Object duty, Touched touched) {
        underWay.begin(touched);
        release(duty);
        held.put(duty, new Held(touched, nowNanos + HELD_NANOS));
        return awaited(touched, null) == null;
    }

    /** Proposes the writes that no longer have to wait. */
    private void settle() {
        if (waiting.isEmpty()) {
            return;
        }
        for (Map.Entry<CallKey, Waiting> each : List.copyOf(waiting.entrySet())) {
            Waiting wait = each.getValue();
            String reader = awaited(wait.touched(), wait.session());
            if (reader == null) {
                remove(each.getKey());
                send(wait.touched(), wait.propose());
            } else {
                wait.touched().parts().stream()
                        .findFirst()
                        .ifPresent(part ->
                                slowReaders.waits(wait.origin(), part.name(), reader, nowNanos - wait.sinceNanos()));
            }
        }
    }

    /** Tells the sessions that have copies. Returns one for which the command has to wait, or null if there is none. */
    private @Nullable String awaited(Touched touched, @Nullable String writer) {
        Predicate<String> isConcerned = readers.concernedBy(touched);
        String uninformed = touched.parts().isEmpty() && !touched.isLarge() ? null : unaware.anyOf(isConcerned);
        boolean left =
                copies.isAnyLeft(touched.parts(), (session, seq) -> session.equals(writer) || hasGivenUp(session, seq));
        if (!left) {
            return uninformed;
        }
        tell(copies.untold(touched.parts(), NOTICES_AT_ONCE));
        String holder = copies.awaited(touched.parts(), session -> isConcerned.test(readers.principalOf(session)));
        return holder == null ? uninformed : holder;
    }

    /** Proposes the invalidations in batches, since each command has to fit into a message. */
    private void tell(List<Command.Invalidate.Copies> untold) {
        List<Command.Invalidate.Copies> batch = new ArrayList<>();
        int notices = 0;
        for (Command.Invalidate.Copies each : untold) {
            batch.add(each);
            notices += each.sessions().size();
            if (notices >= NOTICES_IN_A_COMMAND) {
                if (!tellNow(batch)) {
                    return;
                }
                batch = new ArrayList<>();
                notices = 0;
            }
        }
        if (!batch.isEmpty()) {
            tellNow(batch);
        }
    }

    private boolean tellNow(List<Command.Invalidate.Copies> batch) {
        boolean taken = proposeNow(new Command.Invalidate(List.copyOf(batch)));
        if (taken) {
            copies.beingTold(batch);
        }
        return taken;
    }

    private boolean hasGivenUp(String session, long seq) {
        Long untilNanos = unknowing.get(session);
        if (untilNanos != null) {
            return untilNanos - nowNanos <= 0;
        }
        return acknowledgements.takenIn(session) >= seq || !state.isAlive(session) || leases.isOver(session, nowNanos);
    }

    /**
     * Whether the session may cache what it has just read. If so, the copy is recorded.
     *
     * @param reply the result of the read
     */
    boolean keepsCopy(Request.Read read, Reply reply, @Nullable String session, String principal) {
        Name name = read instanceof Request.OfNode of ? of.name() : null;
        Session reader = session == null ? null : state.session(session);
        if (name == null || reader == null || !reader.caches() || reader.isClosing()) {
            return false;
        }
        List<Part> parts = List.of(new Part(name, false));
        if (reply instanceof Reply.Children) {
            parts = Part.allOf(name);
        } else if (!(reply instanceof Reply.Node) && !(isAbsence(reply) && state.stat(name) == null)) {
            return false;
        }
        if (underWay.isBusy(name)
                || state.unfinished().count() > 0
                || leases.isOver(reader.id(), nowNanos)
                || !copies.hasRoom(reader.id(), parts, HeapParts.copyBytes(host.heapLimitBytes()))
                || !readers.mayKeep(reader.id(), principal, name, reply instanceof Reply.Children)) {
            return false;
        }
        readers.add(reader, principal);
        parts.forEach(part -> copies.add(part, reader.id()));
        if (isAbsence(reply)) {
            copies.noteAbsent(name);
        }
        return true;
    }

    private static boolean isAbsence(Reply reply) {
        return reply instanceof Reply.Failed failed && failed.problem().code() == ProblemCode.NO_SUCH_NODE;
    }

    /** Called after a command that this leader proposed was applied. */
    void applied(Command command, Applied did) {
        if (command instanceof Command.CompareDigest
                || command instanceof Command.RaiseLevel
                || command instanceof Command.SetTime) {
            // These do not come through here.
            return;
        }
        underWay.applied(state.isAnyCaching());
        if (command instanceof Command.Invalidate invalidate) {
            for (Command.Invalidate.Copies each : invalidate.copies()) {
                each.sessions().forEach(session -> told(each.name(), session));
            }
        }
        boolean closedByOthers = command instanceof Command.Client client
                && client.call().request() instanceof Request.CloseSession close
                && !close.session().equals(client.call().session());
        for (String session : did.ended()) {
            long leftMs = closedByOthers ? leases.remainingMs(session, nowNanos) : 0;
            if (leftMs > 0 && copies.has(session)) {
                unknowing.put(session, nowNanos + leftMs * 1_000_000);
            } else {
                ended(session);
            }
        }
    }

    private void told(Name name, String session) {
        long seq = state.lastSessionEvent(session);
        copies.told(name, session, seq);
        expects(session, seq);
    }

    /**
     * Requires a caching session to acknowledge an event within one lease. Otherwise keep-alives no longer extend its
     * lease (Burrows, section 2.8), so a write waits for two leases at most.
     */
    private void expects(String session, long seq) {
        long untilNanos = nowNanos + leases.leaseMs(session) * 1_000_000;
        expected.computeIfAbsent(session, any -> new ArrayDeque<>()).add(new Expected(seq, untilNanos));
    }

    /** Called when a session has acknowledged further events. */
    void heard(String session) {
        long takenIn = acknowledgements.takenIn(session);
        copies.takenIn(session, takenIn);
        ArrayDeque<Expected> of = expected.get(session);
        if (of != null) {
            of.removeIf(each -> each.seq() <= takenIn);
            if (of.isEmpty()) {
                expected.remove(session);
            }
            leases.suspend(session, !of.isEmpty() && of.getFirst().untilNanos() - nowNanos <= 0);
        }
        boolean lastToLearn = unaware.heard(session, takenIn);
        if (waiting.size() < FEW_WAITING || lastToLearn) {
            settle();
        }
    }

    private void ended(String session) {
        copies.ended(session);
        readers.ended(session);
        unknowing.remove(session);
        expected.remove(session);
        unaware.remove(session);
    }

    /** Whether a client still has to drop copies, or a command waits for that. */
    boolean isBusy() {
        return !waiting.isEmpty()
                || !held.isEmpty()
                || !unaware.isEmpty()
                || !unknowing.isEmpty()
                || !expected.isEmpty();
    }

    /** Sets the current time for the following calls. */
    void at(long nanos) {
        nowNanos = nanos;
    }

    /** Handles leases that have run out and duties that were not retried. */
    void tick(long nanos) {
        nowNanos = nanos;
        List<Object> over = new ArrayList<>();
        held.forEach((duty, each) -> {
            if (each.untilNanos() - nanos <= 0) {
                over.add(duty);
            }
        });
        over.forEach(this::release);
        unaware.removeIf(this::hasGivenUp);
        List<String> knowing = unknowing.entrySet().stream()
                .filter(each -> each.getValue() - nanos <= 0)
                .map(Map.Entry::getKey)
                .toList();
        knowing.forEach(this::ended);
        expected.forEach((session, of) -> {
            if (of.getFirst().untilNanos() - nanos <= 0) {
                leases.suspend(session, true);
            }
        });
        settle();
    }

    /** The number of copies that clients may have. */
    int copies() {
        return copies.count();
    }

    /** The number of writes that wait for clients to drop copies. */
    int waitingWrites() {
        return waiting.size();
    }

    void clear() {
        copies.clear();
        readers.clear();
        unaware.clear();
        slowReaders.clear();
        expected.clear();
        unknowing.clear();
        waiting.clear();
        held.clear();
        underWay.clear();
        waitingBytes = 0;
    }
}
