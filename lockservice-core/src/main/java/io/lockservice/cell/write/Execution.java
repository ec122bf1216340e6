package io.lockservice.cell.write;

import io.lockservice.api.ClientCall;
import io.lockservice.api.InvalidSequencer;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.event.SessionEvent;
import io.lockservice.cell.acl.Permissions;
import io.lockservice.cell.acl.Rights;
import io.lockservice.cell.command.Command;
import io.lockservice.cell.compat.CommandConflicts;
import io.lockservice.cell.compat.ConfiguredSizes;
import io.lockservice.cell.event.Inboxes;
import io.lockservice.cell.read.Queries;
import io.lockservice.cell.state.Change;
import io.lockservice.cell.state.DedupTable;
import io.lockservice.cell.state.PendingTrees;
import io.lockservice.cell.state.State;
import io.lockservice.cell.table.Node;
import io.lockservice.check.Check;
import io.lockservice.check.InvariantViolation;
import io.lockservice.request.Action;
import io.lockservice.request.Footprint;
import io.lockservice.request.Operation;
import io.lockservice.request.RequestKind;
import io.lockservice.wire.Feature;
import org.jspecify.annotations.Nullable;

/**
 * Executes commands: checks whether a client's call is a repeat and is allowed, then passes it to the class for that
 * request.
 */
public final class Execution {
    private final State state;
    private final DedupTable dedup;
    private final Permissions permissions;
    private final AclWrites acls;
    private final LockWrites locks;
    private final ConfiguredSizes sizes;
    private final NodeWrites nodes;
    private final SessionWrites sessions;
    private final HandleWrites handles;
    private final Inboxes inboxes;
    private final Transactions transactions;
    private final TreeWrites trees;
    private final CommandConflicts commandConflicts;
    private final LedgerWrites edits;
    private final HistoryWrites history;

    public Execution(State state, DedupTable dedup, Rights rights, Inboxes inboxes, int firstMaxContentBytes) {
        this.state = state;
        this.dedup = dedup;
        permissions = new Permissions(state, rights);
        acls = new AclWrites(state, rights);
        locks = new LockWrites(state);
        sizes = new ConfiguredSizes(firstMaxContentBytes);
        nodes = new NodeWrites(state, sizes);
        sessions = new SessionWrites(state);
        handles = new HandleWrites(state, nodes);
        this.inboxes = inboxes;
        transactions = new Transactions(state, this::write);
        trees = new TreeWrites(state, permissions, nodes, acls);
        commandConflicts = new CommandConflicts(state);
        edits = new LedgerWrites(state);
        history = new HistoryWrites(state);
    }

    /** Executes {@code command}. See {@code Applied.reply} for the result. */
    @Nullable
    public Reply execute(Command command, Change change) {
        if (command instanceof Command.Client client) {
            state.noteRules(client.rules());
            return client.epoch() == state.epoch() ? onceForRequestId(client, change) : null;
        } else if (command instanceof Command.StartEpoch) {
            state.startEpoch(change);
        } else if (command instanceof Command.AnnounceEpoch announce) {
            if (announce.epoch() == state.epoch()) {
                state.announceEpoch(announce.after(), change);
            }
        } else if (command instanceof Command.ExpireSessions expire) {
            state.noteRules(expire.rules());
            if (expire.epoch() == state.epoch()) {
                change.applyBy(expire.rules());
                sessions.expire(expire.sessions(), change);
                acls.endRevokedWaits(change);
            }
        } else if (command instanceof Command.NoteTimeLeft notes) {
            if (notes.epoch() == state.epoch()) {
                sessions.note(notes);
            }
        } else if (command instanceof Command.Withdraw withdraw) {
            locks.withdraw(withdraw, change);
        } else if (command instanceof Command.EndLockDelay end) {
            locks.endDelay(end, change);
        } else if (command instanceof Command.RemoveEmptied remove) {
            edits.removeEmptied(remove, change);
        } else if (command instanceof Command.RetireKeys retire) {
            if (retire.epoch() == state.epoch()) {
                dedup.retireKeys(retire.throughRevision(), change);
            }
        } else if (command instanceof Command.StretchLeases stretch) {
            if (stretch.epoch() == state.epoch()) {
                state.stretchLeases(stretch.stretched());
            }
        } else if (command instanceof Command.RaiseLevel raise) {
            state.raise(raise.level());
            if (state.epoch() == 0 && raise.level().has(Feature.CLOSING)) {
                // No program has used this cell yet, so strict ACLs lock nobody out. Earlier versions stop at such a
                // level.
                state.rules().makeStrict();
            }
        } else if (command instanceof Command.SetTime time) {
            state.advanceTime(time.ms());
        } else if (command instanceof Command.LimitHeap limit) {
            state.heapLimit().set(limit.bytes());
        } else if (command instanceof Command.Continue next) {
            applyNextChunk(next, change);
        } else if (command instanceof Command.ForgetVersions forget) {
            forget.positions().forEach(state.history()::forget);
        } else if (command instanceof Command.ForgetKey forget) {
            dedup.keys().forget(forget.scope(), forget.key());
        } else if (command instanceof Command.AcknowledgeEvents acknowledge) {
            acknowledge.seqs().forEach(inboxes::acknowledge);
        } else if (command instanceof Command.Invalidate invalidate) {
            for (Command.Invalidate.Entries copies : invalidate.entries()) {
                SessionEvent.Notice notice =
                        new SessionEvent.Invalidate(copies.name().path());
                copies.sessions().forEach(session -> change.tell(session, notice));
            }
        } else if (!(command instanceof Command.CompareDigest)) {
            throw new InvariantViolation(Check.noCaseFor(command));
        }
        settle(change);
        return null;
    }

    private void settle(Change change) {
        sessions.endUnused(change);
        dedup.learn(change);
    }

    /** While events are left to deliver, a chunk does only that. Otherwise they would pile up. */
    private void applyNextChunk(Command.Continue next, Change change) {
        state.trees().chunkSize(next.chunkSize());
        if (!state.pendingWork().isDelivering()) {
            change.applyBy(Feature.OWNERS.rules());
            sessions.takeMore(next.turn(), change);
            acls.endRevokedWaits(change);
            locks.grantNextChunk(change);
        }
    }

    /**
     * A call that a replica sends again, for example to a new leader, is executed once (Burrows, section 2.9:
     * fail-over).
     */
    private @Nullable Reply onceForRequestId(Command.Client command, Change change) {
        change.applyBy(command.rules());
        change.applyFor(command.call().principal());
        PendingTrees.Tree tree = state.trees().begunBy(command);
        if (tree != null) {
            return advance(tree, change);
        }
        Reply before = dedup.of(command.requestId());
        if (before != null) {
            return before;
        }
        if (commandConflicts.holds(command.call())) {
            return null;
        }
        Reply reply = onceForKey(command.call(), change);
        if (change.leavesTree()) {
            trees.begin(command);
            dedup.requests().noteProcess(command.requestId());
        } else {
            dedup.remember(command, reply);
        }
        if (Feature.FORGET_KEY.isIn(command.rules())) {
            dedup.forgetEarlierKey(command.call());
        }
        return change.leavesTree() ? null : reply;
    }

    /** See {@code StateMachine.emptiedAfter}. */
    public boolean isUnused(Node node) {
        return edits.isUnused(node);
    }

    /** Meanwhile the cell may have forgotten the request id, or another request may have taken the key. */
    private @Nullable Reply advance(PendingTrees.Tree tree, Change change) {
        Command.Client command = tree.command();
        Reply reply = trees.advance(tree, change);
        acls.endRevokedWaits(change);
        settle(change);
        if (reply != null && dedup.of(command.call()) == null) {
            dedup.remember(command.call(), reply, change);
        }
        if (reply != null && dedup.of(command.requestId()) == null) {
            dedup.remember(command, reply);
        }
        return reply;
    }

    /** Calls with the same idempotency key are executed once. */
    private Reply onceForKey(ClientCall call, Change change) {
        Reply before = dedup.of(call);
        if (before != null) {
            return before;
        }
        if (call.session() != null) {
            sessions.notePrincipal(call.session(), change);
            change.mayBeUnused(call.session());
        }
        Reply admitted = admit(call, change);
        long ticket = admitted instanceof Reply.Queued ? dedup.placeOf(call).ticket() : 0;
        sessions.takeTurn(call.session(), change);
        acls.endRevokedWaits(change);
        // That may have ended the wait which this call has just begun.
        Reply reply = ticket == 0 ? admitted : change.endedWaits().getOrDefault(ticket, admitted);
        settle(change);
        if (!change.leavesTree()) {
            dedup.remember(call, reply, change);
        }
        return reply;
    }

    /** The reply that {@code call} would get now, without changing anything. The call must change only nodes and their locks. */
    public Reply trial(ClientCall call) {
        Reply[] reply = new Reply[1];
        state.attempt(() -> {
            reply[0] = admit(call, state.begin());
            return false;
        });
        return reply[0];
    }

    private Reply admit(ClientCall call, Change change) {
        Reply refusal = whyNotAdmitted(call);
        return refusal == null ? write(call.request(), call, change) : refusal;
    }

    /** The reply to a write whose session, handle or sequencer is not valid; null if they are. */
    @Nullable
    public Reply whyNotAdmitted(ClientCall call) {
        if (call.session() != null && !state.sessions().isAlive(call.session())) {
            return new Reply.Failed(Problem.sessionExpired(call.session()));
        }
        Problem misuse = sessions.misuse(call.request(), call.session());
        Problem refusal = misuse == null ? refusal(call) : misuse;
        if (refusal != null) {
            return new Reply.Failed(refusal);
        }
        InvalidSequencer reason = call.sequencer() == null ? null : state.whyInvalid(call.sequencer());
        if (reason != null) {
            return new Reply.Failed(new Problem(
                    ProblemCode.SEQUENCER_INVALID,
                    "nothing was done: the lock that this sequencer stands for is no longer held (" + reason.label()
                            + ")",
                    new Problem.Invalid(reason)));
        }
        if (call.session() == null && ((Request.Write) call.request()).needsSession()) {
            return new Reply.Failed(new Problem(
                    ProblemCode.SESSION_REQUIRED,
                    "open a session with POST /v1/sessions and name it in the header Lockservice-Session"));
        }
        return null;
    }

    private Reply write(Request asked, ClientCall call, Change change) {
        Request request = state.numbered(asked);
        Problem denied = deniedOrHidden(request, call);
        return denied == null ? perform(request, call, change) : new Reply.Failed(denied);
    }

    private @Nullable Problem deniedOrHidden(Request request, ClientCall call) {
        Problem denied = permissions.denied(request, call);
        return denied == null ? state.filesView().refusal(request, call) : denied;
    }

    /** Why a read is refused; null if it is allowed. Its session must be alive. */
    @Nullable
    public Problem whyNotRead(ClientCall call) {
        Problem refusal = refusal(call);
        return refusal == null ? deniedOrHidden(call.request(), call) : refusal;
    }

    /** See {@code StateMachine.refusalOfCaller}. */
    @Nullable
    public Problem refusalOfCaller(ClientCall call) {
        if (call.principal().equals(ClientCall.ANONYMOUS) || ClientCall.isOperator(call.principal())) {
            return null;
        }
        if (whyNotAdmitted(call) instanceof Reply.Failed failed) {
            return failed.problem();
        }
        Operation operation = Footprint.operation(call.request());
        return operation.does(Action.UNLOCK) && !permissions.mayHaveLock(operation.node(), call)
                ? LockWrites.notHeld(operation.node())
                : permissions.denied(call.request(), call);
    }

    /** Why a call through a handle is refused; null if it is allowed or uses no handle. Its session must be alive. */
    private @Nullable Problem refusal(ClientCall call) {
        return call.handle() == null ? null : handles.refusal(call);
    }

    private Reply perform(Request request, ClientCall call, Change change) {
        return switch (RequestKind.of(request)) {
            case OPEN_SESSION -> sessions.open((Request.OpenSession) request, change);
            case CLOSE_SESSION -> sessions.close((Request.CloseSession) request, change);
            case ACQUIRE ->
                locks.acquire(
                        handles.completed((Request.Acquire) request, call), sessionOf(call), call.actor(), change);
            case RELEASE -> locks.release(((Request.Release) request).name(), sessionOf(call), change);
            case FORCE_RELEASE -> locks.forceRelease(((Request.ForceRelease) request).name(), change);
            case FORCE_RELEASE_OF_TOKENS -> locks.forceReleaseOfTokens((Request.ForceRelease) request, change);
            case WRITE_FILE -> writeFile((Request.WriteFile) request, call, change);
            case CREATE_FILE, UPDATE_FILE, RAISE_COUNTS -> edits.edit((Request.Edit) request, call.session(), change);
            case REGISTER -> nodes.register((Request.Register) request, sessionOf(call), change);
            case MAKE_DIRECTORY -> nodes.makeDirectory((Request.MakeDirectory) request, call.session(), change);
            case DELETE_NODE ->
                nodes.delete((Request.DeleteNode) request, state.filesView().keepsLocks(call), change);
            case SET_ACL, SET_ACL_OF_TREE -> acls.set((Request.SetAcl) request, change);
            case SET_ACL_RULE -> acls.setRule(((Request.SetAclRule) request).rule(), change);
            case REMOVE_ACL_RULE -> acls.removeRule(((Request.RemoveAclRule) request).name(), change);
            case MAKE_ACLS_STRICT -> acls.makeStrict(change);
            case SET_HISTORY_RULE -> history.setRule(((Request.SetHistoryRule) request).rule(), change);
            case REMOVE_HISTORY_RULE -> history.removeRule(((Request.RemoveHistoryRule) request).name(), change);
            case ERASE_HISTORY -> history.erase(((Request.EraseHistory) request).name(), change);
            case OPEN_HANDLE -> handles.open((Request.OpenHandle) request, call, change);
            case CLOSE_HANDLE -> handles.close((Request.CloseHandle) request, change);
            case RAISE_REVISION -> {
                change.reach(((Request.RaiseRevision) request).revision());
                yield new Reply.Done();
            }
            case TRANSACTION -> transactions.transact((Request.Transaction) request, call, change);
            case GET_STAT -> Queries.stat(state, (Request.GetStat) request);
            case EXPECT -> Queries.expect(state, (Request.Expect) request);
            case KEEP_ALIVE,
                    GET_SESSION,
                    GET_PART_OF_SESSION,
                    GET_PART_OF_LOCK,
                    LIST_PARTS_OF_LOCKS,
                    LIST_SESSIONS,
                    LIST_SESSIONS_OF_ONE,
                    GET_LOCK,
                    LIST_LOCKS,
                    CHECK_SEQUENCER,
                    READ_FILE,
                    LIST_CHILDREN,
                    LIST_DESCENDANTS,
                    READ_EVENTS,
                    LIST_HISTORY_RULES,
                    LIST_VERSIONS,
                    READ_VERSION,
                    PLAN_ROLLBACK,
                    CACHED,
                    GET_ACL,
                    TEST_ACL,
                    CHECK_ACLS,
                    GET_USAGE,
                    GET_CELL,
                    ADD_REPLICA,
                    ADD_OBSERVER,
                    SET_VOTE,
                    REMOVE_REPLICA,
                    MOVE_LEADER,
                    FINISH_UPGRADE -> throw new InvariantViolation("only writes are commands, not " + request);
        };
    }

    @SuppressWarnings("ReferenceEquality") // An unchanged request is the same object.
    private Reply writeFile(Request.WriteFile file, ClientCall call, Change change) {
        Problem tooLarge = file == call.request() ? null : sizes.refusal(file.content(), change);
        if (tooLarge != null) {
            return new Reply.Failed(tooLarge);
        }
        return state.filesView().appliesTo(call) && state.filesView().find(file.name(), call) == null
                ? nodes.createInFilesView(file, call.session(), change)
                : nodes.writeFile(file, call.session(), change);
    }

    private static String sessionOf(ClientCall call) {
        return Check.present(call.session(), "the request needs a session");
    }
}
