package io.lockservice.cell;

import io.lockservice.api.ClientCall;
import io.lockservice.api.InvalidSequencer;
import io.lockservice.api.Name;
import io.lockservice.api.NamedAcls;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.SessionOwner;
import io.lockservice.api.event.Event;
import io.lockservice.api.event.SessionEvent;
import io.lockservice.cell.table.Acl;
import io.lockservice.cell.table.AclRules;
import io.lockservice.cell.table.Lock;
import io.lockservice.cell.table.Node;
import io.lockservice.cell.table.Session;
import io.lockservice.check.Check;
import io.lockservice.check.InvariantViolation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Sets ACLs and rules, closes the cell, and ends the waits of those who lose a right. */
final class AclWrites {
    private final State state;
    private final Rights rights;

    AclWrites(State state, Rights rights) {
        this.state = state;
        this.rights = rights;
    }

    Reply set(Request.SetAcl request, Change change) {
        Name name = request.name();
        Node node = state.namespace().find(name);
        if (node == null) {
            return new Reply.Failed(Problem.noSuchNode(name));
        }
        if (request.aclGeneration() != null && request.aclGeneration() != node.aclGeneration()) {
            return new Reply.Failed(new Problem(
                    ProblemCode.GENERATION_MISMATCH,
                    "the ACLs of '" + name + "' are at generation " + node.aclGeneration()
                            + " now; read, decide, try again",
                    new Problem.Current(node.stat())));
        }
        Acl acl = Acl.of(request.read(), request.write(), request.change());
        if (!acl.isOpen() && wouldLoseAcls(node, change)) {
            state.keepForGood(name, change);
        }
        state.keep(name, change);
        replace(state.namespace().at(name), acl, change);
        if (request.recursive()) {
            spread(name, acl, change);
        }
        return aclOf(state.namespace().at(name));
    }

    /** Whether others could make an ephemeral node go, and come back without its ACLs. */
    private boolean wouldLoseAcls(Node node, Change change) {
        boolean isLeftToOthers = node.owner() == null
                || (node.isDirectory() && !SessionOwner.of(node.owner()).equals(change.creator()));
        return state.isClosed()
                && !change.principal().equals(ClientCall.ANONYMOUS)
                && node.ephemeral()
                && isLeftToOthers;
    }

    static Reply.Acl aclOf(Node node) {
        return new Reply.Acl(node.acl().read(), node.acl().write(), node.acl().change(), node.aclGeneration());
    }

    Reply govern(Request.Govern request, Change change) {
        if (request instanceof Request.CloseCell) {
            state.rules().close();
            change.touch();
            return new Reply.Done();
        } else if (request instanceof Request.SetAclRule set) {
            return setRule(set.rule(), change);
        } else if (request instanceof Request.RemoveAclRule remove) {
            if (!state.rules().remove(remove.name())) {
                return new Reply.Failed(new Problem(
                        ProblemCode.NOT_FOUND,
                        "there is no rule '" + remove.name() + "'; lockctl acl check lists them"));
            }
            change.touch();
            return new Reply.Done();
        }
        throw new InvariantViolation(Check.noCaseFor(request));
    }

    /** The directory of a rule is permanent. Otherwise each first lock in it would change the directory above, which others may cache. */
    private Reply setRule(NamedAcls rule, Change change) {
        Name home = AclRules.homeOf(rule.name());
        Node node = state.namespace().find(home);
        Problem obstacle = whyNoRule(rule.name(), node);
        if (obstacle != null) {
            return new Reply.Failed(obstacle);
        }
        state.rules().put(rule);
        change.touch();
        if (node == null) {
            state.createParents(home, change);
            state.create(home, instance -> Node.directory(home, null, instance), change);
        }
        state.keepForGood(
                node == null || node.isDirectory() ? home : Check.present(home.parent(), "a file is in a directory"),
                change);
        for (Name top : AclRules.isPrefix(rule.name()) ? matches(rule.name(), home) : List.of(home)) {
            spread(top, Acl.of(rule.read(), rule.write(), rule.change()), change);
        }
        return new Reply.Done();
    }

    private List<Name> matches(Name prefix, Name directory) {
        return state.namespace().children(directory, "", Integer.MAX_VALUE).stream()
                .map(Node::name)
                .filter(child -> prefix.equals(state.rules().ruleFor(child)))
                .toList();
    }

    private @Nullable Problem whyNoRule(Name rule, @Nullable Node home) {
        if (!state.isClosed()) {
            return Problem.badField("name", "rules need a closed cell; run lockctl acl close first");
        } else if (!state.rules().hasRoomFor(rule)) {
            return Problem.badField(
                    "name", "a cell has at most " + AclRules.MOST + " rules; remove one, or use a prefix");
        }
        return home == null || AclRules.isPrefix(rule) ? state.whyNoParents(rule, true) : null;
    }

    /** Only operators write the files of ACLs unless somebody grants just that, so from the root they get only the ACL for reading. */
    private void spread(Name top, Acl acl, Change change) {
        for (Name name : reach(top, state)) {
            Node node = state.namespace().at(name);
            boolean isSpared = name.isIn(NamedAcls.DIRECTORY) && !top.isIn(NamedAcls.DIRECTORY);
            Acl wanted =
                    isSpared ? Acl.of(acl.read(), node.acl().write(), node.acl().change()) : acl;
            if (!wanted.equals(node.acl())) {
                replace(node, wanted, change);
            }
        }
    }

    /** {@code top} and the nodes below it that are not under a rule of their own. */
    static List<Name> reach(Name top, State state) {
        return state.namespace().subtree(top).stream()
                .filter(name -> !hasRuleBetween(name, top, state.rules()))
                .toList();
    }

    private static boolean hasRuleBetween(Name name, Name top, AclRules rules) {
        for (Name at = name; at != null && !at.equals(top); at = at.parent()) {
            if (rules.ruleFor(at) != null) {
                return true;
            }
        }
        return false;
    }

    private void replace(Node node, Acl acl, Change change) {
        state.namespace().put(node.withAcl(acl, change.revision()));
        change.event(Event.Type.ACL_CHANGED, node.name(), null, 0);
    }

    /** Called at the end of a command. Removes the waiters from the queues whose right to the lock the command has ended. */
    void endRevokedWaits(Change change) {
        if (!state.isClosed() || !state.sessions().isAnyOwned()) {
            return;
        }
        boolean isAnyFileChanged = !change.nodesWith((type, name) -> name.isIn(NamedAcls.DIRECTORY))
                .isEmpty();
        List<Name> locks = isAnyFileChanged
                ? state.namespace().locksInUse(state.namespace().root(), null).toList()
                : change.nodesWith((type, name) -> type == Event.Type.ACL_CHANGED);
        locks.forEach(name -> endRevokedWaits(name, change));
    }

    private void endRevokedWaits(Name name, Change change) {
        Node node = state.namespace().find(name);
        boolean isAnyGone = false;
        for (Lock.Waiting place :
                node == null ? List.<Lock.Waiting>of() : node.lock().queue()) {
            Problem problem = whyRevoked(name, place.session());
            if (problem != null) {
                isAnyGone = true;
                state.withdraw(name, place, problem, change);
                if (place.isKept()) {
                    change.tell(place.session(), new SessionEvent.LockLost(name.path(), 0, InvalidSequencer.RELEASED));
                }
            }
        }
        if (isAnyGone) {
            state.settle(name, change);
        }
    }

    /** A handle keeps the rights with which it was opened. */
    private @Nullable Problem whyRevoked(Name name, String id) {
        Session session = Check.present(state.sessions().find(id), "only living sessions wait");
        Problem problem =
                session.principal().isEmpty() ? null : rights.denied(name, Acl.Right.WRITE, session.principal());
        return problem == null || state.handles().mayLock(id, state.namespace().find(name)) ? null : problem;
    }
}
