package io.lockservice.cell;

import io.lockservice.api.Name;
import io.lockservice.api.Request;
import io.lockservice.api.event.Event;
import io.lockservice.cell.Trees.Tree;
import io.lockservice.cell.command.Applied;
import io.lockservice.cell.command.Command;
import io.lockservice.cell.table.Belongings;
import io.lockservice.cell.table.EndedSessions.Ended;
import io.lockservice.cell.table.Node;
import io.lockservice.cell.table.Span;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The work that commands have left for later ones, because it was more than a piece: {@link Trees}, what ended sessions still have,
 * locks that more waiters could get, and events that more sessions have to get. {@link Conflicts} says which calls wait for it. A view of the state.
 */
public final class Unfinished {
    /** To tell a session costs less than to change a node. Nobody is served while an epoch is announced, so its pieces are the largest. */
    private static final int DELIVERIES_IN_A_CHANGE = 2;

    private static final int ANNOUNCEMENTS_IN_A_CHANGE = 4;

    private final State state;

    Unfinished(State state) {
        this.state = state;
    }

    /** See {@link Command.Continue#pieceSize}. 0 while every command does all its work. */
    public int pieceSize() {
        return state.trees().pieceSize();
    }

    /** How many events one command puts into inboxes. */
    int deliveredAtOnce() {
        return inAPiece(DELIVERIES_IN_A_CHANGE);
    }

    /** How many sessions one command tells about a new leader. */
    int announcedAtOnce() {
        return inAPiece(ANNOUNCEMENTS_IN_A_CHANGE);
    }

    private int inAPiece(int inAChange) {
        return pieceSize() == 0 ? Integer.MAX_VALUE : (int) Math.min(Integer.MAX_VALUE, (long) inAChange * pieceSize());
    }

    /** The number of trees, sessions and locks with work left, and 1 more if events are left to deliver. */
    public int count() {
        return changeCount() + (isDelivering() ? 1 : 0);
    }

    /** The number of trees, sessions and locks with work left. Only these can change a node. */
    public int changeCount() {
        return pieceSize() == 0
                ? 0
                : state.trees().size()
                        + state.sessions().ended().size()
                        + state.namespace().grantable().size();
    }

    /** Whether a request for this span is done in pieces. */
    public boolean isLarge(Span span) {
        int size = pieceSize();
        return size > 0 && state.namespace().lastIn(span, null, size + 1).size() > size;
    }

    /** Whether the deletion of a node and all below it is done in pieces. Each holder and waiter counts as much as a node. */
    boolean isLargeDeletion(Node top) {
        return pieceSize() > 0 && deletionWork(top) > pieceSize();
    }

    /** Stops counting once it is more than a piece. */
    private int deletionWork(Node top) {
        int work = top.lock().users();
        if (top.childCount() > 0) {
            for (Name name : state.namespace().lastIn(Span.below(top.name()), null, pieceSize() + 1)) {
                work += 1 + state.namespace().at(name).lock().users();
            }
        }
        return work;
    }

    /** Whether the session would lose what it has in pieces. */
    public boolean isLarge(String session) {
        return pieceSize() > 0 && work(session, pieceSize()) > pieceSize();
    }

    /** How much there is to do when the session ends, in changes of nodes. Stops counting after {@code most}. */
    public int work(String session, int most) {
        int work = state.handles().countOf(session);
        Belongings has = state.sessions().of(session);
        work += has.held().size() + has.waiting().size();
        for (Iterator<Name> names = has.ephemerals().iterator(); names.hasNext() && work <= most; ) {
            work += 1 + state.namespace().at(names.next()).lock().users();
        }
        return work;
    }

    /** Whether a request has more events for watchers than one command delivers. It waits while any are undelivered. */
    public boolean hasManyWatchers(Request request) {
        return pieceSize() > 0 && new Audience(state).of(request) > deliveredAtOnce();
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
        return !state.undelivered().isEmpty();
    }

    /** The number of sessions that have ended and still have something. */
    public int endedSessions() {
        return state.sessions().ended().size();
    }

    /**
     * About how many nodes and sessions a command would change or tell now, besides the few of an ordinary one. The size of a command says
     * nothing about that, and a replica applies a whole slot in one step.
     */
    public int workOf(Command command) {
        if (pieceSize() == 0) {
            return 0;
        } else if (command instanceof Command.Client client) {
            Request request = client.call().request();
            return Math.min(pieceSize(), workOf(request))
                    + (int) Math.min(deliveredAtOnce(), new Audience(state).of(request));
        } else if (command instanceof Command.Invalidate invalidate) {
            return invalidate.copies().stream()
                    .mapToInt(each -> each.sessions().size())
                    .sum();
        }
        return command instanceof Command.ExpireSessions expire
                ? expire.sessions().size()
                : 0;
    }

    private int workOf(Request request) {
        if (request instanceof Request.CloseSession close) {
            return work(close.session(), pieceSize());
        } else if (request instanceof Request.DeleteNode delete) {
            Node top = state.namespace().find(delete.name());
            return top == null ? 0 : deletionWork(top);
        }
        return Span.of(request) == null ? 0 : pieceSize();
    }

    /** Whether the end of a session can change what a read of the node or its children returns. May be true without need. */
    public boolean mayChangeByEndOf(String session, Name name) {
        Span span = Span.below(name);
        // A handle may be all that keeps an ephemeral node, and the directories above it.
        Node node = state.namespace().find(name);
        return state.sessions().of(session).hasAnyIn(span)
                || (node != null
                        && (node.ephemeral() || node.childCount() > 0)
                        && span.coversAny(state.handles().namesOf(session)));
    }

    /** Whether nobody gets the lock yet: an ended session or a recursive request has still to change its node. */
    boolean blocksGrants(Name name) {
        if (state.trees().size() == 0 && state.sessions().ended().size() == 0) {
            return false;
        }
        return state.trees().all().stream().anyMatch(tree -> tree.span().covers(name))
                || state.sessions().ended().all().stream().map(Ended::left).anyMatch(left -> left.has(name));
    }

    /** The locks that further waiters can get now. */
    Stream<Name> grants() {
        return state.namespace().grantable().stream().filter(name -> !blocksGrants(name));
    }

    /** Whether a lock has too many holders and waiters to take it from all in one command. */
    boolean isCrowded(Node node) {
        return node.lock().users() > pieceSize();
    }

    List<Name> nextPiece(Tree tree) {
        List<Name> names = state.namespace().lastIn(tree.span(), tree.reached(), pieceSize());
        if (!tree.deletes()) {
            return names;
        }
        int count = 0;
        for (int work = 0; count < names.size(); count++) {
            work += 1 + state.namespace().at(names.get(count)).lock().users();
            if (count > 0 && work > pieceSize()) {
                break;
            }
        }
        return names.subList(0, count);
    }

    /** The nodes that a recursive command is about to change: all of its span, or the next piece. */
    public List<Name> changedBy(Command.Client command, Span span) {
        Tree tree = state.trees().begunBy(command);
        if (tree == null) {
            return isLarge(span) ? List.of() : state.namespace().subtree(span.top());
        }
        return Stream.concat(nextPiece(tree).stream(), Stream.of(span.top())).toList();
    }

    /** The recursive requests that have begun and are not finished. */
    public List<Command.Client> begun() {
        return state.trees().all().stream().map(Tree::command).toList();
    }

    /** Whether the command does the next piece of a request that was begun before. */
    public boolean isContinuedBy(Command.Client command) {
        return state.trees().begunBy(command) != null;
    }

    /** The command for the next piece, or null if there is none. Successive numbers give each tree and session its turn. */
    public @Nullable Command next(long number) {
        if (count() == 0) {
            return null;
        } else if (isDelivering()) {
            return new Command.Continue(pieceSize(), number);
        }
        int trees = state.trees().size();
        boolean hasOther =
                state.sessions().ended().size() > 0 || grants().findAny().isPresent();
        int turns = trees + (hasOther ? 1 : 0);
        if (number % turns == trees) {
            return new Command.Continue(pieceSize(), number / turns);
        }
        Command.Client begun =
                List.copyOf(state.trees().all()).get((int) (number % turns)).command();
        return new Command.Client(begun.rules(), state.epoch(), begun.requestId(), begun.call());
    }
}
