package io.lockservice.cell;

import io.lockservice.api.ClientCall;
import io.lockservice.api.InvalidSequencer;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.event.SessionEvent;
import io.lockservice.cell.command.Command;
import io.lockservice.cell.event.Inboxes;
import io.lockservice.cell.table.Node;
import io.lockservice.check.Check;
import io.lockservice.check.InvariantViolation;
import io.lockservice.wire.Feature;
import org.jspecify.annotations.Nullable;

/**
 * Executes commands: checks whether a client's call is a repeat and is allowed, then passes it to the class for that
 * request.
 */
final class Execution {
    private final State state;
    private final Repeats repeats;
    private final Permissions permissions;
    private final AclWrites acls;
    private final LockWrites locks;
    private final NodeWrites nodes;
    private final SessionWrites sessions;
    private final HandleWrites handles;
    private final Inboxes inboxes;
    private final Transactions transactions;
    private final TreeWrites trees;
    private final HeldBack heldBack;
    private final Edits edits;

    Execution(State state, Repeats repeats, Rights rights, Inboxes inboxes, int firstMaxContentBytes) {
        this.state = state;
        this.repeats = repeats;
        permissions = new Permissions(state, rights);
        acls = new AclWrites(state, rights);
        locks = new LockWrites(state);
        nodes = new NodeWrites(state, firstMaxContentBytes);
        sessions = new SessionWrites(state);
        handles = new HandleWrites(state, nodes);
        this.inboxes = inboxes;
        transactions = new Transactions(state, this::write);
        trees = new TreeWrites(state, permissions, nodes, acls);
        heldBack = new HeldBack(state);
        edits = new Edits(state);
    }

    /** Executes {@code command}. See {@code Applied.reply} for the result. */
    @Nullable
    Reply execute(Command command, Change change) {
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
        } else if (command instanceof Command.Withdraw withdraw) {
            locks.withdraw(withdraw, change);
        } else if (command instanceof Command.EndLockDelay end) {
            locks.endDelay(end, change);
        } else if (command instanceof Command.RemoveEmptied remove) {
            edits.removeEmptied(remove, change);
        } else if (command instanceof Command.RetireKeys retire) {
            if (retire.epoch() == state.epoch()) {
                repeats.retireKeys(retire.throughRevision(), change);
            }
        } else if (command instanceof Command.StretchLeases stretch) {
            if (stretch.epoch() == state.epoch()) {
                state.stretchLeases(stretch.stretched());
            }
        } else if (command instanceof Command.RaiseLevel raise) {
            state.raise(raise.level());
            if (state.epoch() == 0 && raise.level().has(Feature.CLOSING)) {
                // No program has used this cell yet, so closing it locks nobody out. Earlier versions stop at such a
                // level.
                state.rules().close();
            }
        } else if (command instanceof Command.SetTime time) {
            state.advanceTime(time.ms());
        } else if (command instanceof Command.LimitHeap limit) {
            state.heapLimit().set(limit.bytes());
        } else if (command instanceof Command.Continue next) {
            goOn(next, change);
        } else if (command instanceof Command.ForgetKey forget) {
            repeats.keys().forget(forget.scope(), forget.key());
        } else if (command instanceof Command.AcknowledgeEvents acknowledge) {
            acknowledge.seqs().forEach(inboxes::acknowledge);
        } else if (command instanceof Command.Invalidate invalidate) {
            for (Command.Invalidate.Copies copies : invalidate.copies()) {
                SessionEvent.Notice notice =
                        new SessionEvent.Invalidate(copies.name().path());
                copies.sessions().forEach(session -> change.tell(session, notice));
            }
        } else if (!(command instanceof Command.CompareDigest)) {
            throw new InvariantViolation(Check.noCaseFor(command));
        }
        repeats.learn(change);
        return null;
    }

    /** While events are left to deliver, a piece does only that. Otherwise they would pile up. */
    private void goOn(Command.Continue next, Change change) {
        state.trees().pieceSize(next.pieceSize());
        if (!state.unfinished().isDelivering()) {
            change.applyBy(Feature.OWNERS.rules());
            sessions.takeMore(next.turn(), change);
            acls.endRevokedWaits(change);
            locks.grantMore(change);
        }
    }

    /**
     * A call that a replica sends again, for example to a new leader, is executed once (Burrows, section 2.9:
     * fail-over).
     */
    private @Nullable Reply onceForRequestId(Command.Client command, Change change) {
        change.applyBy(command.rules());
        change.applyFor(command.call().principal());
        Trees.Tree tree = state.trees().begunBy(command);
        if (tree != null) {
            return advance(tree, change);
        }
        Reply before = repeats.of(command.requestId());
        if (before != null) {
            return before;
        }
        if (heldBack.holds(command.call())) {
            return null;
        }
        Reply reply = onceForKey(command.call(), change);
        if (change.leavesTree()) {
            trees.begin(command);
            repeats.requests().noteProcess(command.requestId());
        } else {
            repeats.remember(command, reply);
        }
        if (Feature.FORGET_KEY.isIn(command.rules())) {
            repeats.forgetEarlierKey(command.call());
        }
        return change.leavesTree() ? null : reply;
    }

    /** See {@link StateMachine#emptiedAfter}. */
    boolean isUnused(Node node) {
        return edits.isUnused(node);
    }

    /** Meanwhile the cell may have forgotten the origin, or another request may have taken the key. */
    private @Nullable Reply advance(Trees.Tree tree, Change change) {
        Command.Client command = tree.command();
        Reply reply = trees.advance(tree, change);
        acls.endRevokedWaits(change);
        repeats.learn(change);
        if (reply != null && repeats.of(command.call()) == null) {
            repeats.remember(command.call(), reply, change);
        }
        if (reply != null && repeats.of(command.requestId()) == null) {
            repeats.remember(command, reply);
        }
        return reply;
    }

    /** Calls with the same idempotency key are executed once. */
    private Reply onceForKey(ClientCall call, Change change) {
        Reply before = repeats.of(call);
        if (before != null) {
            return before;
        }
        if (call.session() != null) {
            sessions.notePrincipal(call.session(), change);
        }
        Reply admitted = admit(call, change);
        long ticket = admitted instanceof Reply.Queued ? repeats.placeOf(call).ticket() : 0;
        sessions.takeTurn(call.session(), change);
        acls.endRevokedWaits(change);
        // That may have ended the wait which this call has just begun.
        Reply reply = ticket == 0 ? admitted : change.endedWaits().getOrDefault(ticket, admitted);
        repeats.learn(change);
        if (!change.leavesTree()) {
            repeats.remember(call, reply, change);
        }
        return reply;
    }

    /** The reply that {@code call} would get now, without changing anything. The call must change only nodes and their locks. */
    Reply trial(ClientCall call) {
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
    Reply whyNotAdmitted(ClientCall call) {
        if (call.session() != null && !state.sessions().isAlive(call.session())) {
            return new Reply.Failed(Problem.sessionExpired(call.session()));
        }
        Problem refusal = refusal(call);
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
        Request request = edits.numbered(asked);
        Problem denied = permissions.denied(request, call);
        if (denied != null) {
            return new Reply.Failed(denied);
        } else if (request instanceof Request.GetStat || request instanceof Request.Expect) {
            return new Queries(state).answer((Request.Read) request, name -> true, Elapsed.UNKNOWN);
        } else if (request instanceof Request.Write write) {
            return permitted(write, call, change);
        }
        throw new InvariantViolation("only writes are commands, not " + request);
    }

    /** Why a read is refused; null if it is allowed. Its session must be alive. */
    @Nullable
    Problem whyNotRead(ClientCall call) {
        Problem refusal = refusal(call);
        return refusal == null ? permissions.denied(call.request(), call) : refusal;
    }

    /** See {@link StateMachine#refusalOfStranger}. */
    @Nullable
    Problem refusalOfStranger(ClientCall call) {
        if (call.principal().equals(ClientCall.ANONYMOUS) || ClientCall.isOperator(call.principal())) {
            return null;
        }
        if (whyNotAdmitted(call) instanceof Reply.Failed failed) {
            return failed.problem();
        }
        return call.request() instanceof Request.Release release && !permissions.mayHaveLock(release.name(), call)
                ? LockWrites.notHeld(release.name())
                : permissions.denied(call.request(), call);
    }

    /** Why a call through a handle is refused; null if it is allowed or uses no handle. Its session must be alive. */
    private @Nullable Problem refusal(ClientCall call) {
        return call.handle() == null ? null : handles.refusal(call);
    }

    private Reply permitted(Request.Write request, ClientCall call, Change change) {
        String session = call.session();
        if (request instanceof Request.Acquire acquire) {
            return locks.acquire(
                    handles.completed(acquire, call),
                    Check.present(session, "acquiring needs a session"),
                    call.actor(),
                    change);
        } else if (request instanceof Request.Release release) {
            return locks.release(release.name(), Check.present(session, "releasing needs a session"), change);
        } else if (request instanceof Request.ForceRelease release) {
            return locks.forceRelease(release.name(), change);
        } else if (request instanceof Request.WriteFile file) {
            boolean isPart = request != call.request();
            Problem tooLarge = isPart ? nodes.refusedByFirstRules(file.content(), change) : null;
            return tooLarge == null ? nodes.writeFile(file, session, change) : new Reply.Failed(tooLarge);
        } else if (request instanceof Request.Edit edit) {
            return edits.edit(edit, session, change);
        } else if (request instanceof Request.Register register) {
            return nodes.register(register, Check.present(session, "registering needs a session"), change);
        } else if (request instanceof Request.MakeDirectory directory) {
            return nodes.makeDirectory(directory, session, change);
        } else if (request instanceof Request.DeleteNode delete) {
            return nodes.delete(delete, change);
        } else if (request instanceof Request.SetAcl set) {
            return acls.set(set, change);
        } else if (request instanceof Request.Govern govern) {
            return acls.govern(govern, change);
        } else if (request instanceof Request.OpenHandle open) {
            return handles.open(open, call, change);
        } else if (request instanceof Request.CloseHandle close) {
            return handles.close(close, change);
        } else if (request instanceof Request.OpenSession open) {
            return sessions.open(open, change);
        } else if (request instanceof Request.CloseSession close) {
            return sessions.close(close, change);
        } else if (request instanceof Request.Transaction transaction) {
            return transactions.transact(transaction, call, change);
        }
        throw new InvariantViolation(Check.noCaseFor(request));
    }
}
