package io.lockservice.cell.compat;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Name;
import io.lockservice.api.Request;
import io.lockservice.api.Sequencer;
import io.lockservice.cell.state.PendingTrees.Tree;
import io.lockservice.cell.state.State;
import io.lockservice.cell.table.EndedSessions.Ended;
import io.lockservice.cell.table.Node;
import io.lockservice.cell.table.SessionResources;
import io.lockservice.request.NameRange;
import java.util.NavigableSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Says which commands do nothing, because they meet {@code PendingWork} work. These rules are a part of the log's format: never change them.
 * {@code CallConflicts} decides which calls wait, and is the place for corrections.
 */
public final class CommandConflicts {
    /** How many subdirectories are examined to find that a directory stays as it is. */
    private static final int MAX_EXAMINED = 100;

    private final State state;

    public CommandConflicts(State state) {
        this.state = state;
    }

    public boolean holds(ClientCall call) {
        if (state.pendingWork().isDelivering() && waitsForDeliveries(call.request())) {
            return true;
        }
        return state.pendingWork().changeCount() > 0
                && (holds(call.request()) || (call.sequencer() != null && isChanging(call.sequencer())));
    }

    /** A new watcher must not get an earlier event. And a write with many watchers must not add events faster than they are delivered. */
    private boolean waitsForDeliveries(Request request) {
        boolean isNewWatcher = request instanceof Request.OpenHandle open
                && !open.events().isEmpty()
                && state.pendingDeliveries().isFor(open.name());
        return isNewWatcher || new FanOutEstimator(state).hasManyWatchers(request);
    }

    private boolean holds(Request request) {
        NameRange range = NameRange.of(request);
        if (request instanceof Request.Govern && state.trees().size() > 0) {
            // Rules and strict ACLs decide what the remaining chunks do.
            return true;
        } else if (range != null) {
            return isChanging(range.top()) || isChanging(range);
        } else if (request instanceof Request.GetStat get) {
            return isChanging(get.name()) || mayLoseOpenChild(get.name());
        } else if (request instanceof Request.OfNode of) {
            return isChanging(of.name());
        } else if (request instanceof Request.Transaction all) {
            return all.guards().stream().anyMatch(this::holds)
                    || all.operations().anyMatch(this::holds);
        } else if (request instanceof Request.OpenHandle open) {
            return isChanging(open.name());
        }
        return request instanceof Request.OpenSession open
                && state.sessions().ended().find(open.session()) != null;
    }

    private boolean holds(Request.Guard guard) {
        if (guard instanceof Request.Guard.Exists exists) {
            return isChanging(exists.name());
        } else if (guard instanceof Request.Guard.Version version) {
            return isChanging(version.name());
        }
        return guard instanceof Request.Guard.Valid valid && isChanging(valid.sequencer());
    }

    private boolean isChanging(Sequencer sequencer) {
        return isChanging(new Name(sequencer.name()));
    }

    /** Whether the node, its stat or its lock may still change. */
    private boolean isChanging(Name name) {
        return state.pendingWork().blocksGrants(name)
                || state.namespace().grantable().contains(name)
                || anyLeft(left -> isBelowAny(name, left.ephemerals()) || changesBelow(name, left))
                || isKeptByEndedSession(name);
    }

    private boolean isChanging(NameRange range) {
        return ranges().anyMatch(range::overlaps)
                || range.coversAny(state.namespace().grantable())
                || anyLeft(left -> left.hasAnyIn(range));
    }

    private Stream<NameRange> ranges() {
        return state.trees().all().stream().map(Tree::range);
    }

    private boolean anyLeft(Predicate<SessionResources> test) {
        return state.sessions().ended().all().stream().map(Ended::left).anyMatch(test);
    }

    private static boolean isBelowAny(Name name, NavigableSet<Name> directories) {
        Name above = name.shallowParent();
        return above != null && (directories.contains(above) || isBelowAny(above, directories));
    }

    private boolean isKeptByEndedSession(Name name) {
        Node node = state.namespace().find(name);
        return node != null
                && node.ephemeral()
                && state.sessions().ended().size() > 0
                && state.handles().at(name).stream()
                        .anyMatch(
                                handle -> !state.sessions().isAlive(handle.id().session()));
    }

    private boolean mayLoseOpenChild(Name directory) {
        Node node = state.namespace().find(directory);
        return node != null
                && node.childCount() > 0
                && state.sessions().ended().all().stream()
                        .anyMatch(
                                ended -> state.handles().countOf(ended.session().id()) > 0);
    }

    /**
     * Whether a child of a directory may change with {@code left}. An ephemeral directory goes with its last child.
     */
    private boolean changesBelow(Name directory, SessionResources left) {
        for (NavigableSet<Name> all : left.all()) {
            NavigableSet<Name> names = NameRange.below(directory).within(all);
            Name name = names.isEmpty() ? null : names.first();
            for (int examined = 0; name != null; examined++) {
                Name lasting = lastingDirectory(directory, name);
                if (lasting == null || examined == MAX_EXAMINED) {
                    return true;
                }
                name = names.higher(NameRange.below(lasting).within(all).last());
            }
        }
        return false;
    }

    /** The first permanent directory on the way from {@code top} down to {@code name}, or null if there is none. */
    private @Nullable Name lastingDirectory(Name top, Name name) {
        String path = name.path();
        for (int end = path.indexOf('/', top.path().length() + 1); end > 0; end = path.indexOf('/', end + 1)) {
            Name directory = new Name(path.substring(0, end));
            if (!state.namespace().at(directory).ephemeral()) {
                return directory;
            }
        }
        return null;
    }
}
