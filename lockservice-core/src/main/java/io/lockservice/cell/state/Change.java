package io.lockservice.cell.state;

import static io.lockservice.collect.SmallCollections.with;
import static io.lockservice.collect.SmallCollections.withAll;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Grant;
import io.lockservice.api.Name;
import io.lockservice.api.NamedAcls;
import io.lockservice.api.Reply;
import io.lockservice.api.SessionOwner;
import io.lockservice.api.Stat;
import io.lockservice.api.event.Event;
import io.lockservice.api.event.SessionEvent;
import io.lockservice.cell.command.Applied;
import io.lockservice.cell.table.LivingSessions;
import io.lockservice.cell.table.Lock;
import io.lockservice.cell.table.Node;
import io.lockservice.cell.table.Session;
import io.lockservice.request.ImplicitSession;
import io.lockservice.wire.Feature;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Collects what one command does; {@link #applied} turns it into {@link Applied}. Most of its collections stay empty, so
 * each is created with its first entry.
 */
public final class Change {
    private final long revision;
    private final long timeMs;
    private final LivingSessions sessions;
    private List<Grant> grants = List.of();
    private List<String> ended = List.of();
    private List<Applied.Place> withdrawn = List.of();
    private List<Applied.Delay> delays = List.of();
    private List<Happened> happened = List.of();
    private Map<Long, Reply> endedWaits = Map.of();
    private Map<String, String> leaving = Map.of();
    private Map<Name, Long> removed = Map.of();
    private Map<Name, Long> newestRemoved = Map.of();

    /** The ACLs for reading that removed nodes had. */
    private Map<Name, String> removedAcls = Map.of();

    private List<Lock.Ended> endedAndGone = List.of();
    private long reached;
    private Set<String> maybeUnused = Set.of();
    private Set<Long> awaited = Set.of();
    private List<Told> told = List.of();
    private boolean visible;
    private boolean leavesTree;
    private @Nullable Name chunkOf;
    private boolean isPart;
    private long epochStarted;
    private int rules = Feature.FIRST_RULES;
    private String principal = ClientCall.ANONYMOUS;
    private @Nullable String author;
    private @Nullable Long turn;
    private @Nullable String opened;
    private Applied.@Nullable Closing closing;

    private record Happened(
            Event.Type type,
            @Nullable Name name,
            @Nullable String session,
            long token,
            @Nullable String by,
            @Nullable String client,
            @Nullable Stat last) {}

    /** A notice for the inbox of {@code session}. */
    public record Told(String session, SessionEvent.Notice notice) {}

    /** An empty change. {@code revision} is the cell's next one, used up only if clients can see the change. */
    Change(long revision, long timeMs, LivingSessions sessions) {
        this.revision = revision;
        this.timeMs = timeMs;
        this.sessions = sessions;
    }

    /** The time of the cell; 0 if it records none. */
    public long timeMs() {
        return timeMs;
    }

    /** The name of the principal of a client's command; null for the commands of the cell itself. */
    @Nullable
    public String author() {
        return author;
    }

    public long revision() {
        return revision;
    }

    /** Whether clients can see a difference. Only then does the change get a revision. */
    boolean isVisible() {
        return visible;
    }

    /** The request reaches too many nodes for one command, so {@code TreeWrites} has to do it. */
    public void leaveTree() {
        leavesTree = true;
    }

    public boolean leavesTree() {
        return leavesTree;
    }

    /** This command is a chunk of the deletion of {@code top}. It takes a revision, because the history may date the deletion at it. */
    public void deleteChunkOf(Name top) {
        chunkOf = top;
        visible = true;
    }

    @Nullable
    Name chunkOf() {
        return chunkOf;
    }

    long grantCount() {
        return grants.size();
    }

    public void touch() {
        visible = true;
    }

    /** Adds an event, which makes the change visible. Its stat shows the node after the whole command. */
    public void event(Event.Type type, @Nullable Name name, @Nullable String session, long token) {
        add(type, name, session, token, author);
        if (type == Event.Type.LOCK_RELEASED) {
            mayBeUnused(session);
        }
    }

    /** Adds the event of a grant. A waiter gets the lock because it has asked, not because of the session that has released it. */
    void acquired(Name name, Lock.Waiting request, long token) {
        String by = request.ticket() == 0 ? author : principalOf(request.session());
        add(Event.Type.LOCK_ACQUIRED, name, request.session(), token, by);
    }

    private @Nullable String principalOf(String id) {
        if (!SessionOwner.isOwned(id)) {
            return ClientCall.ANONYMOUS;
        }
        Session session = sessions.find(id);
        return session == null || session.principal().isEmpty() ? null : ClientCall.nameOf(session.principal());
    }

    private void add(Event.Type type, @Nullable Name name, @Nullable String session, long token, @Nullable String by) {
        visible = true;
        if (timeMs == 0) {
            happened = with(happened, new Happened(type, name, session, token, null, null, null));
            return;
        }
        String client = session == null ? "" : leaving.getOrDefault(session, sessions.clientIfKnown(session));
        happened = with(happened, new Happened(type, name, session, token, by, client.isEmpty() ? null : client, null));
    }

    /** Notes the name of a session that this command removes before it takes what the session has. */
    public void leaving(Session session) {
        leaving = with(leaving, session.id(), session.client());
    }

    /** The nodes with events that {@code wanted} selects, in the order of the events. */
    public List<Name> nodesWith(BiPredicate<Event.Type, Name> wanted) {
        List<Name> names = new ArrayList<>();
        for (Happened each : happened) {
            if (each.name() != null && wanted.test(each.type(), each.name())) {
                names.add(each.name());
            }
        }
        return names;
    }

    /**
     * The instance of a node that is created now: the revision, or more if this command already created and removed a node
     * of that name.
     */
    long instanceFor(Name name) {
        Long before = newestRemoved.get(name);
        long instance = before == null ? revision : Math.max(revision, before + 1);
        reached = Math.max(reached, instance);
        return instance;
    }

    /** Makes the cell's revision after this command at least {@code least}. */
    public void reach(long least) {
        visible = true;
        reached = Math.max(reached, least);
    }

    /** The cell's revision after this command, at least as high as every instance that it assigned. */
    long reached() {
        return Math.max(revision, reached);
    }

    /** An unused ephemeral node is removed. Clients may still ask how the last holds of its lock ended. */
    void goneWithLock(Lock lock) {
        endedAndGone = withAll(endedAndGone, lock.ended());
    }

    List<Lock.Ended> endedAndGone() {
        return endedAndGone;
    }

    public void removed(Node node) {
        Name name = node.name();
        String readAcl = node.acl().read();
        if (readAcl != null) {
            noteRemovedAcl(name, readAcl);
        }
        noteRemoved(name, node.instance(), node.instance());
        mayBeUnused(node.owner());
        visible = true;
        happened = with(
                happened,
                new Happened(
                        Event.Type.NODE_DELETED,
                        name,
                        null,
                        0,
                        timeMs == 0 ? null : author,
                        null,
                        node.ledger() == null ? null : node.stat()));
    }

    private void noteRemovedAcl(Name name, String readAcl) {
        removedAcls = with(removedAcls, name, removedAcls.getOrDefault(name, readAcl));
    }

    private void noteRemoved(Name name, long first, long newest) {
        removed = with(removed, name, removed.getOrDefault(name, first));
        newestRemoved = with(newestRemoved, name, newest);
    }

    /** The instances of the removed nodes; the first one if several had the same name. */
    public Map<Name, Long> removed() {
        return removed;
    }

    /** {@code place} is the queue entry that the grant ends; its ticket is 0 if the request did not wait. */
    void granted(Grant grant, Lock.Waiting place) {
        grants = with(grants, grant);
        if (place.ticket() != 0) {
            endWait(place.ticket(), new Reply.Granted(grant, -1));
        }
        if (place.ticket() != 0 && place.isKept()) {
            await(grant.token());
        }
    }

    private void endWait(long ticket, Reply reply) {
        endedWaits = with(endedWaits, ticket, reply);
    }

    private void await(long token) {
        if (awaited.isEmpty()) {
            awaited = new LinkedHashSet<>();
        }
        awaited.add(token);
    }

    /** Tokens of grants that ended a {@linkplain Lock.Waiting#KEPT kept} queue entry. */
    public Set<Long> awaited() {
        return awaited;
    }

    /** Notifies a session, in addition to the events that its handles ask for. */
    public void tell(String session, SessionEvent.Notice notice) {
        told = with(told, new Told(session, notice));
    }

    public List<Told> told() {
        return told;
    }

    void withdrawn(Applied.Place place) {
        visible = true;
        withdrawn = with(withdrawn, place);
        mayBeUnused(place.session());
        endWait(place.ticket(), new Reply.Failed(place.problem()));
    }

    void delayed(Applied.Delay delay) {
        visible = true;
        delays = with(delays, delay);
    }

    /** Sets the rules of a client's command. */
    public void applyBy(int commandRules) {
        rules = commandRules;
    }

    /** The rules for this command, see {@link Feature}. */
    public int rules() {
        return rules;
    }

    /** Sets the principal of a client's command. */
    public void applyFor(String caller) {
        principal = caller;
        author = ClientCall.ANONYMOUS.equals(caller) ? ClientCall.ANONYMOUS : ClientCall.nameOf(caller);
    }

    /** The principal of a client's command; anonymous for other commands. */
    public String principal() {
        return principal;
    }

    /** The {@link io.lockservice.cell.table.Node#creator} of the nodes that this command creates. */
    public String creator() {
        return Feature.OWNERS.isIn(rules) ? SessionOwner.endFor(ClientCall.nameOf(principal)) : SessionOwner.ANONYMOUS;
    }

    /** A change for a transaction, {@linkplain #adopt adopted} only if all its operations succeed. */
    public Change part() {
        Change part = new Change(revision, timeMs, sessions);
        part.isPart = true;
        part.rules = rules;
        part.principal = principal;
        part.author = author;
        return part;
    }

    /** Whether this is no {@link #part}. */
    public boolean isWhole() {
        return !isPart;
    }

    /** Adds everything in {@code part} to this change. */
    public void adopt(Change part) {
        visible |= part.visible;
        grants = withAll(grants, part.grants);
        withdrawn = withAll(withdrawn, part.withdrawn);
        delays = withAll(delays, part.delays);
        happened = withAll(happened, part.happened);
        part.endedWaits.forEach(this::endWait);
        part.removed.forEach((name, first) -> noteRemoved(name, first, part.newestRemoved.getOrDefault(name, first)));
        part.removedAcls.forEach(this::noteRemovedAcl);
        endedAndGone = withAll(endedAndGone, part.endedAndGone);
        reached = Math.max(reached, part.reached);
        part.awaited.forEach(this::await);
        told = withAll(told, part.told);
        part.maybeUnused.forEach(this::mayBeUnused);
    }

    public void turn(long next) {
        turn = next;
    }

    /** The next turn of the call's session, or null if it stays. */
    @Nullable
    public Long turn() {
        return turn;
    }

    void epochStarted(long epoch) {
        epochStarted = epoch;
    }

    public void opened(String session) {
        visible = true;
        opened = session;
    }

    public void closing(String session, long afterMs) {
        visible = true;
        closing = new Applied.Closing(session, afterMs);
    }

    public void ended(String session) {
        visible = true;
        ended = with(ended, session);
    }

    /** Notes a session that may have nothing left, if it is an {@link ImplicitSession}. */
    public void mayBeUnused(@Nullable String session) {
        if (session != null && ImplicitSession.is(session)) {
            if (maybeUnused.isEmpty()) {
                maybeUnused = new LinkedHashSet<>();
            }
            maybeUnused.add(session);
        }
    }

    public Set<String> maybeUnused() {
        return maybeUnused;
    }

    /** The replies to ended waits, by the ticket of their queue entry. */
    public Map<Long, Reply> endedWaits() {
        return endedWaits;
    }

    public List<String> ended() {
        return ended;
    }

    /** For each event, the last stat of its node, if that had a ledger and was removed then or later. Its attributes may say who should hear of it. */
    private @Nullable Stat[] lastStats() {
        @Nullable Stat[] all = new Stat[happened.size()];
        Map<@Nullable Name, Stat> gone = null;
        for (int i = all.length - 1; i >= 0; i--) {
            Happened each = happened.get(i);
            if (each.last() != null) {
                gone = gone == null ? new HashMap<>() : gone;
                gone.put(each.name(), each.last());
            }
            all[i] = gone == null ? null : gone.get(each.name());
        }
        return all;
    }

    /** The result. Events show their nodes as they are in {@code state} now, or else with their {@linkplain #lastStats last stat}. */
    public Applied applied(@Nullable Reply reply, State state) {
        Event[] events = new Event[happened.size()];
        @Nullable Stat[] lastStats = lastStats();
        for (int i = 0; i < events.length; i++) {
            Happened each = happened.get(i);
            Name name = each.name();
            Node node = name == null ? null : state.namespace().find(name);
            Stat last = lastStats[i];
            events[i] = new Event(
                    revision,
                    i + 1,
                    each.type(),
                    name == null ? null : name.path(),
                    last != null || node == null ? last : node.stat(),
                    each.session(),
                    each.token(),
                    name != null && state.hasStrictAcls() ? readAcl(name, node, state) : null,
                    timeMs,
                    each.by(),
                    each.client());
        }
        return new Applied(
                reply,
                epochStarted,
                List.copyOf(grants),
                opened,
                closing,
                List.copyOf(ended),
                List.copyOf(withdrawn),
                List.copyOf(delays),
                List.of(events),
                Set.of(),
                0);
    }

    /** A later grant must not reveal what only operators could see. The changes of anonymous callers need no such record. */
    private @Nullable String readAcl(Name name, @Nullable Node now, State state) {
        String removedWith = removedAcls.get(name);
        String named =
                removedWith != null || now == null ? removedWith : now.acl().read();
        boolean isOfDefault = named == null
                && state.deniesByDefault()
                && !principal.equals(ClientCall.ANONYMOUS)
                && (now != null || removed().containsKey(name));
        return isOfDefault ? NamedAcls.DEFAULT : named;
    }
}
