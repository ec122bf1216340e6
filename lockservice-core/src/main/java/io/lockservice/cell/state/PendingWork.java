package io.lockservice.cell.state;

import io.lockservice.api.Name;
import io.lockservice.api.event.Event;
import io.lockservice.cell.command.Applied;
import io.lockservice.cell.command.Command;
import io.lockservice.cell.state.PendingTrees.Tree;
import io.lockservice.cell.table.EndedSessions.Ended;
import io.lockservice.cell.table.Node;
import io.lockservice.cell.table.SessionResources;
import io.lockservice.request.NameRange;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The work that commands have left for later ones, because it was more than a chunk: {@link PendingTrees}, what ended sessions still have,
 * locks that more waiters could get, and events that more sessions have to get. {@code CallConflicts} says which calls wait for it. A view of the state.
 */
public final class PendingWork {
    /** To tell a session costs less than to change a node. Nobody is served while an epoch is announced, so its chunks are the largest. */
    private static final int DELIVERIES_IN_A_CHANGE = 2;

    private static final int ANNOUNCEMENTS_IN_A_CHANGE = 4;

    private final State state;

    PendingWork(State state) {
        this.state = state;
    }

    /** See {@link Command.Continue#chunkSize}. 0 while every command does all its work. */
    public int chunkSize() {
        return state.trees().chunkSize();
    }

    /** How many events one command puts into inboxes. */
    public int deliveredAtOnce() {
        return inAChunk(DELIVERIES_IN_A_CHANGE);
    }

    /** How many sessions one command tells about a new leader. */
    int announcedAtOnce() {
        return inAChunk(ANNOUNCEMENTS_IN_A_CHANGE);
    }

    private int inAChunk(int inAChange) {
        return chunkSize() == 0 ? Integer.MAX_VALUE : (int) Math.min(Integer.MAX_VALUE, (long) inAChange * chunkSize());
    }

    /** The number of trees, sessions and locks with work left, and 1 more if events are left to deliver. */
    public int count() {
        return changeCount() + (isDelivering() ? 1 : 0);
    }

    /** The number of trees, sessions and locks with work left. Only these can change a node. */
    public int changeCount() {
        return chunkSize() == 0
                ? 0
                : state.trees().size()
                        + state.sessions().ended().size()
                        + state.namespace().grantable().size();
    }

    /** Whether a request for this range is done in chunks. */
    public boolean isLarge(NameRange range) {
        int size = chunkSize();
        return size > 0 && state.namespace().lastIn(range, null, size + 1).size() > size;
    }

    /** Whether the deletion of a node and all below it is done in chunks. Each holder and waiter that it ends counts as a node. */
    public boolean isLargeDeletion(Node top, boolean keepsLock) {
        return chunkSize() > 0 && deletionWork(top) - (keepsLock ? top.lock().users() : 0) > chunkSize();
    }

    /** Stops counting once it is more than a chunk. */
    public int deletionWork(Node top) {
        int work = top.lock().users();
        if (top.childCount() > 0) {
            for (Name name : state.namespace().lastIn(NameRange.below(top.name()), null, chunkSize() + 1)) {
                work += 1 + state.namespace().at(name).lock().users();
            }
        }
        return work;
    }

    /** Whether the session would lose what it has in chunks. */
    public boolean isLarge(String session) {
        return chunkSize() > 0 && work(session, chunkSize()) > chunkSize();
    }

    /** How much there is to do when the session ends, in changes of nodes. Stops counting after {@code most}. */
    public int work(String session, int most) {
        int work = state.handles().countOf(session);
        SessionResources resources = state.sessions().of(session);
        work += resources.held().size() + resources.waiting().size();
        for (Iterator<Name> names = resources.ephemerals().iterator(); names.hasNext() && work <= most; ) {
            work += 1 + state.namespace().at(names.next()).lock().users();
        }
        return work;
    }

    /** Whether the last command has queued more events than it has delivered. */
    public boolean hasLeftEvents(Applied last) {
        return last.deliveries() > deliveredAtOnce() && isDelivering();
    }

    /** The node of an event and its directory, if handles of theirs ask for the event. */
    public List<Name> watchedNodesOf(Event event) {
        Name name = event.name() == null ? state.namespace().root() : new Name(event.name());
        return Stream.concat(Stream.of(name), Stream.ofNullable(name.parent()))
                .filter(each -> state.handles().countWatching(each, event.type()) > 0)
                .toList();
    }

    /** Whether events are left to deliver. */
    public boolean isDelivering() {
        return !state.pendingDeliveries().isEmpty();
    }

    /** The number of sessions that have ended and still have something. */
    public int endedSessions() {
        return state.sessions().ended().size();
    }

    /** Whether the end of a session can change what a read of the node or its children returns. May be true without need. */
    public boolean mayChangeByEndOf(String session, Name name) {
        NameRange range = NameRange.below(name);
        // A handle may be all that keeps an ephemeral node, and the directories above it.
        Node node = state.namespace().find(name);
        return state.sessions().of(session).hasAnyIn(range)
                || (node != null
                        && (node.ephemeral() || node.childCount() > 0)
                        && range.coversAny(state.handles().namesOf(session)));
    }

    /** Whether nobody gets the lock yet: an ended session or a recursive request has still to change its node. */
    public boolean blocksGrants(Name name) {
        if (state.trees().size() == 0 && state.sessions().ended().size() == 0) {
            return false;
        }
        return state.trees().all().stream().anyMatch(tree -> tree.range().covers(name))
                || state.sessions().ended().all().stream().map(Ended::left).anyMatch(left -> left.has(name));
    }

    /** The locks that further waiters can get now. */
    public Stream<Name> grants() {
        return state.namespace().grantable().stream().filter(name -> !blocksGrants(name));
    }

    /** Whether a lock has too many holders and waiters to take it from all in one command. */
    public boolean isCrowded(Node node) {
        return node.lock().users() > chunkSize();
    }

    public List<Name> nextChunk(Tree tree) {
        List<Name> names = state.namespace().lastIn(tree.range(), tree.reached(), chunkSize());
        if (!tree.deletes()) {
            return names;
        }
        int count = 0;
        for (int work = 0; count < names.size(); count++) {
            work += 1 + state.namespace().at(names.get(count)).lock().users();
            if (count > 0 && work > chunkSize()) {
                break;
            }
        }
        return names.subList(0, count);
    }

    /** The nodes that a recursive command is about to change: all of its range, or the next chunk. */
    public List<Name> changedBy(Command.Client command, NameRange range) {
        Tree tree = state.trees().begunBy(command);
        if (tree == null) {
            return isLarge(range) ? List.of() : state.namespace().subtree(range.top());
        }
        return Stream.concat(nextChunk(tree).stream(), Stream.of(range.top())).toList();
    }

    /** The recursive requests that have begun and are not finished. */
    public List<Command.Client> begun() {
        return state.trees().all().stream().map(Tree::command).toList();
    }

    /** Whether the command does the next chunk of a request that was begun before. */
    public boolean isContinuedBy(Command.Client command) {
        return state.trees().begunBy(command) != null;
    }

    /** The command for the next chunk, or null if there is none. Successive numbers give each tree and session its turn. */
    public @Nullable Command next(long number) {
        if (count() == 0) {
            return null;
        } else if (isDelivering()) {
            return new Command.Continue(chunkSize(), number);
        }
        int trees = state.trees().size();
        boolean hasOther =
                state.sessions().ended().size() > 0 || grants().findAny().isPresent();
        int turns = trees + (hasOther ? 1 : 0);
        if (number % turns == trees) {
            return new Command.Continue(chunkSize(), number / turns);
        }
        Command.Client begun =
                List.copyOf(state.trees().all()).get((int) (number % turns)).command();
        return new Command.Client(begun.rules(), state.epoch(), begun.requestId(), begun.call());
    }
}
