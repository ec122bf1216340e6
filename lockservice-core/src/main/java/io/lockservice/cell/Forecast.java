package io.lockservice.cell;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Content;
import io.lockservice.api.Name;
import io.lockservice.api.NamedAcls;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.cell.repeat.Outcome;
import io.lockservice.cell.repeat.RequestId;
import io.lockservice.cell.table.Acl;
import io.lockservice.cell.table.AclRules;
import io.lockservice.cell.table.Heap;
import io.lockservice.cell.table.Lock;
import io.lockservice.cell.table.Node;
import io.lockservice.cell.table.Session;
import io.lockservice.cell.table.Span;
import java.util.List;

/** What a write would do to the heap, for the leader to decide before it proposes. A view of the current state: do not keep it. */
public final class Forecast {
    /** For what an operation adds besides its texts: an outcome, events, and a hold, a waiter or a handle. */
    private static final int OPERATION_BYTES = 500;

    private static final int MOST_WEIGHED = 5_000;

    private final State state;
    private final Repeats repeats;
    private final Rights rights;
    private final Execution execution;

    Forecast(State state, Repeats repeats, Rights rights, Execution execution) {
        this.state = state;
        this.repeats = repeats;
        this.rights = rights;
        this.execution = execution;
    }

    /** The most bytes of contents and attributes that the call's transaction reads, whichever branch runs. 0 for other requests. */
    public long readBytes(ClientCall call, ReadBytes.Coming coming) {
        if (!(call.request() instanceof Request.Transaction all)) {
            return 0;
        }
        return Math.max(
                new ReadBytes(state, rights, call.principal(), coming).of(all.then()),
                new ReadBytes(state, rights, call.principal(), coming).of(all.otherwise()));
    }

    /** A generous estimate of the heap that a write adds to the state, without {@link #readBytes}. */
    public long addedBytes(ClientCall call) {
        if (call.request() instanceof Request.Transaction all) {
            return OPERATION_BYTES
                    + all.operations().mapToLong(this::addedBytes).sum();
        }
        return addedBytes(call.request());
    }

    private long addedBytes(Request request) {
        long bytes = OPERATION_BYTES;
        if (request instanceof Request.WriteFile write) {
            bytes += created(write.name(), write.content());
        } else if (request instanceof Request.Edit edit) {
            // The node, its event and the outcome each have the attributes.
            bytes += created(edit.name(), edit.content() == null ? Content.EMPTY : edit.content())
                    + 3L * Heap.of(edit.attributes());
        } else if (request instanceof Request.Register register) {
            bytes += created(register.name(), register.content());
        } else if (request instanceof Request.MakeDirectory make) {
            bytes += created(make.name(), Content.EMPTY);
        } else if (request instanceof Request.OpenHandle open) {
            bytes += created(
                    open.name(),
                    open.create() == null ? Content.EMPTY : open.create().content());
        } else if (request instanceof Request.Acquire acquire) {
            bytes += created(acquire.name(), Content.EMPTY) + refusalBytes(acquire.name());
        } else if (request instanceof Request.OpenSession open) {
            bytes += new Session(open.session(), open.client(), 0, open.metadata(), 0, false).heapBytes();
        } else if (request instanceof Request.SetAcl set && set.recursive()) {
            bytes += spread(Span.below(set.name()), Acl.of(set.read(), set.write(), set.change()));
        } else if (request instanceof Request.SetAclRule set) {
            NamedAcls rule = set.rule();
            bytes += created(rule.name(), Content.EMPTY)
                    + spread(Span.ofRule(rule.name()), Acl.of(rule.read(), rule.write(), rule.change()));
        }
        return bytes;
    }

    /** The last nodes of a large span stand for all that it may have. */
    private long spread(Span span, Acl acl) {
        List<Name> names = state.namespace().lastIn(span, null, MOST_WEIGHED);
        long bytes = names.stream()
                .mapToLong(
                        name -> Math.max(0, acl.heapBytes() - state.aclOf(name).heapBytes()))
                .sum();
        if (names.size() < MOST_WEIGHED) {
            return acl.heapBytes() + bytes;
        }
        Name home = AclRules.homeOf(span.top());
        // No total has the whole of these two.
        int most = state.namespace().isRoot(home) || (home.depth() == 1 && home.isIn(Node.SERVICES))
                ? state.namespace().size()
                : state.namespace().totals().nodesAround(home);
        return bytes * most / MOST_WEIGHED;
    }

    /** The node and its event, and the same for each missing directory above it. */
    private long created(Name name, Content content) {
        long bytes = Node.heapBytes(name, content) + Heap.of(name);
        if (state.namespace().find(name) == null) {
            for (Name above = name.parent();
                    above != null && state.namespace().find(above) == null;
                    above = above.parent()) {
                bytes += Node.heapBytes(above, Content.EMPTY) + Heap.of(above);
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
        Lock.Hold last = holds.get(holds.size() - 1);
        return (long) holds.size()
                * (Heap.of(last.session())
                        + Heap.of(last.note())
                        + Heap.of(state.sessions().clientOf(last.session())));
    }

    /** The bytes of the outcome that the call gets again if its idempotency key is known, else 0. */
    public long repeatedBytes(ClientCall call) {
        return repeats.keptBytes(call);
    }

    /** The heap that {@linkplain Outcome#LARGE_BYTES large} outcomes take under idempotency keys. */
    public long largeKeyBytes() {
        return repeats.keys().largeBytes();
    }

    /** Whether the large outcomes of a replica's calls still take more than {@code bytes} after the call with this origin. */
    public boolean leavesLargeOutcomes(RequestId requestId, long bytes) {
        return repeats.requests().heapBytes() > bytes && repeats.requests().largeBytesLeftBy(requestId) > bytes;
    }

    /** Whether any call with this origin lets the cell forget more than {@code bytes} of outcomes that were delivered. */
    public boolean forgetsOutcomes(RequestId requestId, long bytes) {
        return repeats.requests().heapBytes() > bytes && repeats.requests().bytesFreedBy(requestId) > bytes;
    }

    /**
     * Whether a write that adds no data would remove something now. Such a write can succeed only once, so its outcome takes the
     * place of what it removes. Runs the write and undoes it, which takes as long as a command.
     */
    public boolean removesSomething(ClientCall call) {
        Request request = call.request();
        if (request instanceof Request.CloseSession close) {
            Session session = state.sessions().find(close.session());
            return session != null
                    && (close.afterMs() == 0 || !session.isClosing())
                    && execution.whyNotAdmitted(call) == null;
        } else if (request instanceof Request.CloseHandle close) {
            return state.handles().find(close.handle()) != null && execution.whyNotAdmitted(call) == null;
        } else if (request instanceof Request.ForceRelease release) {
            Node node = state.namespace().find(release.name());
            if (node == null || (node.lock().isFree() && !node.lock().isDelayed())) {
                return false;
            }
        }
        if (!(request instanceof Request.Transaction) && !isRemoval(request)) {
            return false;
        }
        Reply reply = execution.trial(call);
        if (reply instanceof Reply.Transacted done && request instanceof Request.Transaction all) {
            return (done.succeeded() ? all.then() : all.otherwise()).stream().anyMatch(Forecast::isRemoval);
        }
        return !(reply instanceof Reply.Failed);
    }

    private static boolean isRemoval(Request request) {
        return request instanceof Request.DeleteNode
                || request instanceof Request.Release
                || request instanceof Request.ForceRelease;
    }
}
