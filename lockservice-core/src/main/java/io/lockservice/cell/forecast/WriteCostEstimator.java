package io.lockservice.cell.forecast;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Content;
import io.lockservice.api.Name;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.cell.acl.Rights;
import io.lockservice.cell.command.Command;
import io.lockservice.cell.compat.FanOutEstimator;
import io.lockservice.cell.repeat.Outcome;
import io.lockservice.cell.repeat.RequestId;
import io.lockservice.cell.state.DedupTable;
import io.lockservice.cell.state.PendingWork;
import io.lockservice.cell.state.State;
import io.lockservice.cell.table.Acl;
import io.lockservice.cell.table.Lock;
import io.lockservice.cell.table.Node;
import io.lockservice.cell.table.ObjectSizes;
import io.lockservice.cell.table.Session;
import io.lockservice.cell.write.Execution;
import io.lockservice.request.Action;
import io.lockservice.request.Footprint;
import io.lockservice.request.NameRange;
import io.lockservice.request.Operation;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** What a write would cost in the current state, for the leader to decide before it proposes. */
public final class WriteCostEstimator {
    /** For the outcome and the events of an operation. */
    private static final int OPERATION_BYTES = 500;

    /** For the creator, owner and author of a node; a waiter for a lock; a handle with all events. */
    private static final int NODE_BYTES = 300;

    private static final int WAITER_BYTES = 800;
    private static final int HANDLE_BYTES = 2_000;

    /** The longest name of a client. */
    private static final int CLIENT_BYTES = 300;

    private static final int MAX_WEIGHED = 5_000;

    private final State state;
    private final DedupTable dedup;
    private final Rights rights;
    private final Execution execution;
    private final FanOutEstimator fanOut;

    public WriteCostEstimator(State state, DedupTable dedup, Rights rights, Execution execution) {
        this.state = state;
        this.dedup = dedup;
        this.rights = rights;
        this.execution = execution;
        this.fanOut = new FanOutEstimator(state);
    }

    /** The most bytes of contents and attributes that a transaction reads, whichever branch runs. 0 for other requests. */
    public long readBytes(Footprint footprint, String principal, ReadBytes.Coming coming) {
        long most = 0;
        for (List<Operation> branch : footprint.isTransaction() ? footprint.branches() : List.<List<Operation>>of()) {
            most = Math.max(most, new ReadBytes(state, rights, principal, coming).of(branch));
        }
        return most;
    }

    /** A generous estimate of the heap that a write adds to the state, without {@link #readBytes}. */
    public long addedBytes(Footprint footprint) {
        long bytes = footprint.isTransaction() ? OPERATION_BYTES : 0;
        for (Operation operation : footprint.operations()) {
            bytes += OPERATION_BYTES + nodeBytes(operation);
            for (Action action : operation.actions()) {
                bytes += otherBytes(action, operation);
            }
        }
        return bytes;
    }

    /** The node, its event and the outcome each have the attributes. */
    private long nodeBytes(Operation operation) {
        return operation.name() == null || !operation.addsData()
                ? 0
                : created(operation.node(), Objects.requireNonNullElse(operation.content(), Content.EMPTY))
                        + 3L * ObjectSizes.of(operation.attributes());
    }

    private long otherBytes(Action action, Operation operation) {
        return switch (action) {
            case LOCK -> WAITER_BYTES + 2L * ObjectSizes.of(operation.node()) + refusalBytes(operation.node());
            case OPEN_HANDLE -> HANDLE_BYTES;
            case OPEN_SESSION ->
                CLIENT_BYTES + new Session(operation.session(), "", 0, operation.attributes(), 0, false).heapBytes();
            case SET_ACL ->
                operation.range() == null || operation.acls() == null
                        ? 0
                        : spread(operation.range(), Acl.of(operation.acls()));
            case CREATE,
                    CREATE_NEW,
                    CREATE_NUMBERED,
                    CREATE_PARENTS,
                    WRITE,
                    DELETE,
                    WAIT,
                    UNLOCK,
                    UNLOCK_ALL,
                    CHANGE_RULES,
                    CHANGE_HISTORY,
                    RAISE_REVISION,
                    CLOSE_HANDLE,
                    END_SESSION,
                    END_SESSION_LATER -> 0;
        };
    }

    /** Whether a write can add data. A session that asks again for a lock that it has or waits for adds nothing. */
    public boolean grows(Footprint footprint, @Nullable String session) {
        return footprint.any(each -> each.addsData()
                && !(each.does(Action.LOCK)
                        && session != null
                        && state.sessions().of(session).hasOrAwaitsLock(each.node())));
    }

    /** See {@link StatusChanges}. */
    public boolean onlyChangesStatus(Footprint footprint) {
        return statusBytes(footprint) != StatusChanges.NONE;
    }

    /** The length of the verdict that a write stores if it changes nothing else, or {@link StatusChanges#NONE}. */
    public int statusBytes(Footprint footprint) {
        return StatusChanges.bytesOf(footprint, state.namespace());
    }

    /** Whether a request has more events for watchers than one command delivers. */
    public boolean hasManyWatchers(Request request) {
        return fanOut.hasManyWatchers(request);
    }

    /**
     * About how many nodes and sessions a command would change or tell now, besides the few of an ordinary one. The size of a command says
     * nothing about that, and a replica applies a whole slot in one step.
     */
    public int workOf(Command command) {
        PendingWork work = state.pendingWork();
        if (work.chunkSize() == 0) {
            return 0;
        } else if (command instanceof Command.Client client) {
            Request request = client.call().request();
            return Math.min(work.chunkSize(), workOf(Footprint.operation(request), work))
                    + (int) Math.min(work.deliveredAtOnce(), fanOut.of(request));
        } else if (command instanceof Command.Invalidate invalidate) {
            return invalidate.entries().stream()
                    .mapToInt(each -> each.sessions().size())
                    .sum();
        }
        return command instanceof Command.ExpireSessions expire
                ? expire.sessions().size()
                : 0;
    }

    private int workOf(Operation operation, PendingWork work) {
        if (operation.does(Action.END_SESSION)) {
            return work.work(operation.session(), work.chunkSize());
        } else if (operation.does(Action.DELETE)) {
            Node top = state.namespace().find(operation.node());
            return top == null ? 0 : work.deletionWork(top);
        }
        return operation.range() == null ? 0 : work.chunkSize();
    }

    /** The last nodes of a large range stand for all that it may have. */
    private long spread(NameRange range, Acl acl) {
        List<Name> names = state.namespace().lastIn(range, null, MAX_WEIGHED);
        long bytes = names.stream()
                .mapToLong(
                        name -> Math.max(0, acl.heapBytes() - state.aclOf(name).heapBytes()))
                .sum();
        if (names.size() < MAX_WEIGHED) {
            return acl.heapBytes() + bytes;
        }
        Name home = NameRange.homeOf(range.top());
        // No total has the whole of these two.
        int most = state.namespace().isRoot(home) || (home.depth() == 1 && home.isIn(Name.SERVICES))
                ? state.namespace().size()
                : state.namespace().totals().nodesAround(home);
        return bytes * most / MAX_WEIGHED;
    }

    /** The node and its event, and the same for each missing directory above it. No request makes a parent with a long name. */
    private long created(Name name, Content content) {
        long each = NODE_BYTES + (state.isAnyRestricted() ? state.aclOf(name).heapBytes() : 0);
        long bytes = each + Node.heapBytes(name, content) + ObjectSizes.of(name);
        if (state.namespace().find(name) == null) {
            for (Name above = name.parent();
                    above != null && state.namespace().find(above) == null && !above.isLong();
                    above = above.parent()) {
                bytes += each + Node.heapBytes(above, Content.EMPTY) + ObjectSizes.of(above);
            }
        }
        return bytes;
    }

    /** The holders that the refusal of a lock would name. The last one stands for all, because there may be thousands. */
    private long refusalBytes(Name name) {
        Node node = state.namespace().find(name);
        List<Lock.Hold> holds = node == null ? List.of() : state.holdsInRefusal(node);
        if (holds.isEmpty()) {
            return 0;
        }
        Lock.Hold last = holds.getLast();
        return (long) holds.size()
                * (ObjectSizes.of(last.session())
                        + ObjectSizes.of(last.note())
                        + ObjectSizes.of(state.sessions().clientOf(last.session())));
    }

    /** The bytes of the outcome that the call gets again if its idempotency key is known, else 0. */
    public long repeatedBytes(ClientCall call) {
        return dedup.keptBytes(call);
    }

    /** The heap that {@linkplain Outcome#LARGE_BYTES large} outcomes take under idempotency keys. */
    public long largeKeyBytes() {
        return dedup.keys().largeBytes();
    }

    /** Whether the large outcomes of a replica's calls still take more than {@code bytes} after the call with this request id. */
    public boolean leavesLargeOutcomes(RequestId requestId, long bytes) {
        return dedup.requests().heapBytes() > bytes && dedup.requests().largeBytesLeftBy(requestId) > bytes;
    }

    /** Whether any call with this request id lets the cell forget more than {@code bytes} of outcomes that were delivered. */
    public boolean forgetsOutcomes(RequestId requestId, long bytes) {
        return dedup.requests().heapBytes() > bytes && dedup.requests().bytesFreedBy(requestId) > bytes;
    }

    /**
     * Whether a write that adds no data would remove something now. Such a write can succeed only once, so its outcome takes the
     * place of what it removes. Runs the write and undoes it, which takes as long as a command.
     */
    public boolean removesSomething(ClientCall call, Footprint footprint) {
        if (!footprint.any(Operation::onlyFrees)) {
            return false;
        }
        Operation first = footprint.operations().getFirst();
        // A trial cannot undo these.
        if (first.does(Action.END_SESSION) || first.does(Action.END_SESSION_LATER)) {
            Session session = state.sessions().find(first.session());
            return session != null
                    && (first.does(Action.END_SESSION) || !session.isClosing())
                    && execution.whyNotAdmitted(call) == null;
        } else if (first.does(Action.CLOSE_HANDLE)) {
            return state.handles().find(first.handle()) != null && execution.whyNotAdmitted(call) == null;
        } else if (first.does(Action.UNLOCK_ALL)) {
            Node node = state.namespace().find(first.node());
            if (node == null || (node.lock().isFree() && !node.lock().isDelayed())) {
                return false;
            }
        }
        Reply reply = execution.trial(call);
        return !(reply instanceof Reply.Failed)
                && footprint.operationsFor(reply).stream().anyMatch(Operation::onlyFrees);
    }
}
