package io.lockservice.cell.forecast;

import io.lockservice.api.Name;
import io.lockservice.api.NamedAcls;
import io.lockservice.cell.state.PendingTrees;
import io.lockservice.cell.state.State;
import io.lockservice.cell.table.EndedSessions.Ended;
import io.lockservice.cell.table.Node;
import io.lockservice.request.Action;
import io.lockservice.request.NameRange;
import io.lockservice.request.Operation;
import java.util.NavigableSet;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Which nodes the {@code PendingWork} work may still change. An answer may be yes without need, but a no is certain. A view of the state, on
 * which no command depends.
 */
final class PendingChanges {
    /** How many names are examined to find that a directory stays as it is. */
    private static final int MAX_EXAMINED = 100;

    private final State state;

    PendingChanges(State state) {
        this.state = state;
    }

    /** Whether the node, its stat or its lock may change. The directory above a large deletion changes only with the last chunk. */
    boolean isNode(Name name) {
        return isLockOf(name) || mayGo(name) || isBelow(name, 1);
    }

    /** Whether the holders, waiters or ACLs of the node may change. */
    boolean isLockOf(Name name) {
        return state.pendingWork().blocksGrants(name)
                || state.namespace().grantable().contains(name)
                || (mayRevokeWaits() && isLocked(name));
    }

    /** A lock without waiters counts too, because an earlier chunk may have ended their waits. */
    private boolean isLocked(Name name) {
        Node node = state.namespace().find(name);
        return node != null && node.lock().isInUse();
    }

    /** With strict ACLs, each change among the files of ACLs checks the rights of all waiters again. */
    private boolean mayRevokeWaits() {
        return state.hasStrictAcls()
                && (anyTree(aclFiles()::overlaps)
                        || anyLeftByEnds((names, _) -> aclFiles().coversAny(names)));
    }

    /** The directory of the ACLs with its files. */
    NameRange aclFiles() {
        return NameRange.below(state.namespace().root().child(NamedAcls.DIRECTORY));
    }

    /** Whether the node may be removed, lose its owner or become permanent. That includes a node that an unfinished deletion has already removed. */
    boolean mayGo(Name name) {
        Node node = state.namespace().find(name);
        if (anyDeletion(range -> range.covers(name)) || hasEndedOwner(name)) {
            return true;
        } else if (node == null || !node.ephemeral()) {
            return false;
        } else if (anyTree(
                each -> each.does(Action.SET_ACL) && !each.does(Action.CHANGE_RULES),
                range -> name.isAbove(range.top()))) {
            return true;
        }
        return isOwnerless(node)
                && !isHeldForGood(node)
                && (isLockOf(name) || isOpenByEnded(name) || isBelow(name, 1) || isAboveDeletion(name));
    }

    private boolean isHeldForGood(Node node) {
        return node.isKeptByLock()
                && node.lock().holders().stream()
                        .limit(MAX_EXAMINED)
                        .anyMatch(hold -> state.sessions().isAlive(hold.session()));
    }

    /** Whether the node exists and belongs to a session that has ended. */
    boolean hasEndedOwner(Name name) {
        Node node = state.namespace().find(name);
        return node != null && node.owner() != null && !state.sessions().isAlive(node.owner());
    }

    private boolean isOwnerless(@Nullable Node node) {
        return node != null && node.ephemeral() && node.owner() == null;
    }

    private boolean isOpenByEnded(Name name) {
        return state.sessions().ended().all().stream()
                .anyMatch(ended -> openedBy(ended).contains(name));
    }

    /** Whether a large deletion is below the node. */
    boolean isAboveDeletion(Name name) {
        return anyDeletion(range -> name.isAbove(range.top()));
    }

    /** Whether the list of a directory's children, which has their stats, may change. */
    boolean isChildOf(Name directory) {
        return isBelow(directory, 2) || anyTree(range -> changesChild(range.top(), directory));
    }

    private boolean changesChild(Name top, Name directory) {
        if (!directory.isAbove(top)) {
            return false;
        }
        int end = top.path().indexOf('/', directory.path().length() + 1);
        return end < 0 || mayGo(new Name(top.path().substring(0, end)));
    }

    /** Whether any node in the range may change. */
    boolean isIn(NameRange range) {
        return anyTree(range::overlaps) || isLeftIn(range);
    }

    /** Whether any lock in the range may change. Most large trees have no locks, and lists of all locks are common. */
    boolean isLockIn(NameRange range) {
        return anyTree(tree -> range.overlaps(tree) && hasLockWith(tree)) || isLeftIn(range);
    }

    /** The directories above a tree may go with it. */
    private boolean hasLockWith(NameRange tree) {
        for (Name at = tree.top().parent(); at != null; at = at.shallowParent()) {
            Node above = state.namespace().find(at);
            if (above != null && isOwnerless(above) && above.lock().isInUse()) {
                return true;
            }
        }
        return state.namespace().hasLockIn(tree);
    }

    /** Whether any node in the range may be removed. */
    boolean mayGoIn(NameRange range) {
        return anyDeletion(range::overlaps) || anyLeft((names, _) -> anyOf(range.within(names), this::mayGo));
    }

    /** Whether a node may change whose name is {@code first}, or comes after it and also begins with {@code start}. */
    boolean isFrom(Name first, String start) {
        NameRange range = new NameRange(first, start);
        return anyTree(tree -> range.covers(tree.top()) && tree.top().compareTo(first) >= 0)
                || anyLeft((names, matters) -> anyOf(range.within(names).tailSet(first, true), matters));
    }

    private boolean isLeftIn(NameRange range) {
        return anyLeft((names, matters) ->
                (names.contains(range.top()) && matters.test(range.top())) || anyOf(range.within(names), matters));
    }

    private static boolean anyOf(NavigableSet<Name> names, Predicate<Name> test) {
        int examined = 0;
        for (Name name : names) {
            if (test.test(name) || ++examined == MAX_EXAMINED) {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether a node at most {@code levels} below a directory may change through an ended session or a grant. An ephemeral directory goes with
     * its last child, so it is no level.
     */
    private boolean isBelow(Name directory, int levels) {
        return anyLeft((all, matters) -> {
            NavigableSet<Name> names = NameRange.below(directory).within(all);
            Name name = names.isEmpty() ? null : names.first();
            for (int examined = 0; name != null; examined++) {
                Name permanent = permanentBetween(directory, name, levels);
                if (examined == MAX_EXAMINED || (permanent == null && matters.test(name))) {
                    return true;
                }
                name = names.higher(
                        permanent == null
                                ? name
                                : NameRange.below(permanent).within(all).last());
            }
            return false;
        });
    }

    /** The permanent directory number {@code levels} on the way from {@code top} down to {@code name}, or null if there are fewer. */
    private @Nullable Name permanentBetween(Name top, Name name, int levels) {
        String path = name.path();
        int found = 0;
        for (int end = path.indexOf('/', top.path().length() + 1); end > 0; end = path.indexOf('/', end + 1)) {
            Node directory = state.namespace().find(new Name(path.substring(0, end)));
            if (directory != null && !directory.ephemeral() && ++found == levels) {
                return directory.name();
            }
        }
        return null;
    }

    /** Tests each set of names that may change outside the trees, together with a filter for those names that matter. */
    private boolean anyLeft(BiPredicate<NavigableSet<Name>, Predicate<Name>> test) {
        return anyLeftByEnds(test)
                || (mayRevokeWaits() && test.test(state.namespace().contended(), _ -> true));
    }

    private boolean anyLeftByEnds(BiPredicate<NavigableSet<Name>, Predicate<Name>> test) {
        for (Ended ended : state.sessions().ended().all()) {
            // To close a handle changes only a node that nothing else keeps.
            if (ended.left().all().stream().anyMatch(names -> test.test(names, _ -> true))
                    || test.test(
                            openedBy(ended),
                            name -> isOwnerless(state.namespace().find(name)))) {
                return true;
            }
        }
        return test.test(state.namespace().grantable(), _ -> true);
    }

    private NavigableSet<Name> openedBy(Ended ended) {
        return state.handles().namesOf(ended.session().id());
    }

    private boolean anyTree(Predicate<NameRange> test) {
        return anyTree(_ -> true, test);
    }

    private boolean anyDeletion(Predicate<NameRange> test) {
        return anyTree(each -> each.does(Action.DELETE), test);
    }

    private boolean anyTree(Predicate<Operation> kind, Predicate<NameRange> test) {
        for (PendingTrees.Tree tree : state.trees().all()) {
            if (kind.test(tree.operation()) && test.test(tree.range())) {
                return true;
            }
        }
        return false;
    }
}
