package io.lockservice.leader;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Name;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.SessionOwner;
import io.lockservice.api.codec.CallLengths;
import io.lockservice.cell.StateMachine;
import io.lockservice.cell.command.Applied;
import io.lockservice.cell.command.Command;
import io.lockservice.cell.repeat.RequestId;
import io.lockservice.cell.table.Session;
import io.lockservice.check.Check;
import io.lockservice.leader.Touched.Part;
import io.lockservice.settings.MemoryBudget;
import io.lockservice.wire.Feature;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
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

    /** Maximum number of copies that one check of a command looks at, and all checks from one {@link #tick} to the next. */
    private static final int COPIES_IN_A_CHECK = 2_000;

    private static final int COPIES_IN_A_TICK = 6_000;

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

    /** In the order of their ends. */
    private final Map<Object, Held> held = new LinkedHashMap<>();

    /** The held duties that have sessions left to tell. A duty is retried too rarely to do a piece only then. */
    private final Set<Object> unfinishedDuties = new LinkedHashSet<>();

    private final UnderWay underWay = new UnderWay();
    private int copiesLeft = COPIES_IN_A_TICK;

    /** Searches have their own limit, so that they do not keep other writes from telling their readers. */
    private int searchesLeft = COPIES_IN_A_TICK;

    private long waitingBytes;
    private long nowNanos;

    /**
     * Sessions that another client closed, with the end of their lease. Until then their own client may use its copies.
     */
    private final Deadlines<String> unknowing = new Deadlines<>();

    private final Expectations expected;

    private record Waiting(
            RequestId requestId,
            Recall recall,
            @Nullable String session,
            long bytes,
            long sinceNanos,
            Runnable propose) {}

    private record Held(Recall recall, long untilNanos) {}

    CacheGate(StateMachine state, DutyHost host, Leases leases, Acknowledgements acknowledgements) {
        this.state = state;
        this.host = host;
        this.leases = leases;
        this.acknowledgements = acknowledgements;
        this.readers = new Readers(state);
        this.expected = new Expectations(leases);
        this.unaware = new Unaware(readers::principalOf);
        this.slowReaders = new SlowReaders(host, readers);
    }

    /** Called when a session was told about this leader. */
    void takeOver(Session session, long nanos) {
        nowNanos = nanos;
        if (session.caches()) {
            unaware.put(session.id(), state.lastSessionEvent(session.id()));
            expected.add(session.id(), state.lastSessionEvent(session.id()), nowNanos);
        }
    }

    /** Called when this replica starts to serve as leader. */
    void start(long nanos) {
        nowNanos = nanos;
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
        underWay.end(remove(key).recall().touched());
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
    Problem write(RequestId requestId, ClientCall call, Runnable propose) {
        Touched touched =
                state.isAnyCaching() ? Touched.by((Request.Write) call.request(), call.session(), state, copies) : null;
        if (touched == null || touched.isNothing()) {
            propose.run();
            return null;
        }
        long bytes = lengths.of(call);
        long mostBytes = Math.max(
                LEAST_WAITING_BYTES, Math.min(MOST_WAITING_BYTES, MemoryBudget.bufferBytes(host.heapLimitBytes())));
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
        Recall recall = new Recall(copies, touched);
        if (!isClear(recall, writer, reader -> {})) {
            waiting.put(CallKey.of(requestId), new Waiting(requestId, recall, writer, bytes, nowNanos, propose));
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
            underWay.end(before.recall().touched());
            unfinishedDuties.remove(duty);
        }
    }

    /** Whether a duty can be proposed now. In either case no client gets copies of the nodes that it touches. */
    private boolean isClear(Object duty, Touched touched) {
        Held before = held.get(duty);
        // A search takes several checks, and must not begin again with each.
        boolean goesOn = before != null && before.recall().touched().isLarge() && touched.isLarge();
        Recall recall = before != null && goesOn ? before.recall() : new Recall(copies, touched);
        underWay.begin(recall.touched());
        release(duty);
        held.put(duty, new Held(recall, nowNanos + HELD_NANOS));
        boolean isClear = isClear(recall, null, reader -> {});
        if (!recall.hasToldAll()) {
            unfinishedDuties.add(duty);
        }
        return isClear;
    }

    /** Proposes the writes that no longer have to wait. */
    private void settle() {
        if (waiting.isEmpty()) {
            return;
        }
        for (Map.Entry<CallKey, Waiting> each : List.copyOf(waiting.entrySet())) {
            Waiting wait = each.getValue();
            if (isClear(wait.recall(), wait.session(), reader -> waits(wait, reader))) {
                remove(each.getKey());
                send(wait.recall().touched(), wait.propose());
            }
        }
    }

    private void waits(Waiting wait, String reader) {
        slowReaders.waits(wait.requestId(), wait.recall().name(), reader, nowNanos - wait.sinceNanos());
    }

    /**
     * Tells more of the sessions that have copies, and returns whether the command can be proposed now.
     *
     * @param awaited gets a session for which the command waits, once all are told
     */
    private boolean isClear(Recall recall, @Nullable String writer, Consumer<String> awaited) {
        Copies.GivenUp givenUp = (session, seq) -> session.equals(writer) || hasGivenUp(session, seq);
        tell(recall, givenUp);
        if (!recall.hasToldAll()) {
            return false;
        }
        Touched touched = recall.touched();
        Predicate<String> isConcerned = readers.concernedBy(touched);
        if (recall.waits(givenUp, session -> isConcerned.test(readers.principalOf(session)), awaited)) {
            return false;
        }
        String reader = touched.parts().isEmpty() && !touched.isLarge() ? null : unaware.anyOf(isConcerned);
        if (reader != null) {
            awaited.accept(reader);
        }
        return reader == null;
    }

    private void tell(Recall recall, Copies.GivenUp givenUp) {
        if (searchesLeft > 0) {
            searchesLeft -= recall.search(COPIES_IN_A_CHECK);
        }
        if (!recall.hasToldAll() && copiesLeft > 0) {
            copiesLeft -= recall.tell(COPIES_IN_A_CHECK, givenUp, this::proposeNow);
        }
    }

    private boolean hasGivenUp(String session, long seq) {
        Long untilNanos = unknowing.dueNanos(session);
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
                || state.unfinished().changeCount() > 0
                || leases.isOver(reader.id(), nowNanos)
                || !copies.hasRoom(reader.id(), parts, MemoryBudget.copyBytes(host.heapLimitBytes()))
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
        expected.add(session, seq, nowNanos);
    }

    /** Called when a session has acknowledged further events. */
    void heard(String session) {
        long takenIn = acknowledgements.takenIn(session);
        copies.takenIn(session, takenIn);
        expected.heard(session, takenIn, nowNanos);
        boolean lastToLearn = unaware.heard(session, takenIn);
        if (waiting.size() < FEW_WAITING || lastToLearn) {
            settle();
        }
    }

    private void ended(String session) {
        copies.ended(session);
        readers.ended(session);
        unknowing.remove(session);
        expected.ended(session);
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
        copiesLeft = COPIES_IN_A_TICK;
        searchesLeft = COPIES_IN_A_TICK;
        List<Object> over = held.entrySet().stream()
                .takeWhile(each -> each.getValue().untilNanos() - nanos <= 0)
                .map(Map.Entry::getKey)
                .toList();
        over.forEach(this::overdue);
        unaware.removeFirstIf(this::hasGivenUp);
        unknowing.takeDue(nanos, Backlog.AT_ONCE).forEach(this::ended);
        expected.tick(nanos);
        settle();
        for (Iterator<Object> duties = unfinishedDuties.iterator(); copiesLeft > 0 && duties.hasNext(); ) {
            Recall recall = Check.present(held.get(duties.next()), "it is held").recall();
            tell(recall, this::hasGivenUp);
            if (recall.hasToldAll()) {
                duties.remove();
            }
        }
    }

    /** The end of a session is retried until it is done, though perhaps much later if many expire. Its search must not begin again then. */
    private void overdue(Object duty) {
        if (duty instanceof String session && state.isAlive(session)) {
            Recall recall = Check.present(held.remove(duty), "it is held").recall();
            held.put(duty, new Held(recall, nowNanos + HELD_NANOS));
        } else {
            release(duty);
        }
    }

    /** The number of copies that a session may have. */
    int copiesOf(String session) {
        return copies.countOf(session);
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
        unfinishedDuties.clear();
        underWay.clear();
        waitingBytes = 0;
    }
}
