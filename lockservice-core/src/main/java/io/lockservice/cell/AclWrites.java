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
import io.lockservice.cell.table.Span;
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
        Span span = Span.of(request);
        if (span != null && change.isWhole() && state.unfinished().isLarge(span)) {
            change.leaveTree();
            return aclOf(node);
        }
        Reply reply = setTop(request, change);
        if (span != null) {
            spread(request, state.namespace().lastIn(span, null, Integer.MAX_VALUE), change);
        }
        return reply;
    }

    /** Sets the ACLs of the node that the request names. It may have gone while the request was done in pieces. */
    Reply setTop(Request.SetAcl request, Change change) {
        Name name = request.name();
        Node node = state.namespace().find(name);
        if (node == null) {
            return new Reply.Failed(Problem.noSuchNode(name));
        }
        Acl acl = Acl.of(request.read(), request.write(), request.change());
        if (!acl.isOpen() && wouldLoseAcls(node, change)) {
            state.keepForGood(name, change);
        }
        state.keep(name, change);
        replace(state.namespace().at(name), acl, change);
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
        Span span = Span.ofRule(rule.name());
        boolean isPrefix = AclRules.isPrefix(rule.name());
        if (state.unfinished().isLarge(span)) {
            change.leaveTree();
            spread(rule, isPrefix ? List.of() : List.of(home), change);
        } else {
            for (Name top : isPrefix ? childrenIn(span, home) : List.of(home)) {
                spread(rule, state.namespace().subtree(top), change);
            }
        }
        return new Reply.Done();
    }

    private List<Name> childrenIn(Span span, Name directory) {
        return state.namespace().lastIn(span, null, Integer.MAX_VALUE).stream()
                .filter(name -> directory.equals(name.parent()))
                .sorted()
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

    /** Gives the ACLs of a recursive request to some of the nodes below its top. */
    void spread(Request.SetAcl request, List<Name> names, Change change) {
        Acl acl = Acl.of(request.read(), request.write(), request.change());
        reached(request.name(), names, state).forEach(name -> give(acl, name, request.name(), change));
    }

    /** Gives the ACLs of a rule to those of {@code names} for which no other rule counts. */
    void spread(NamedAcls rule, List<Name> names, Change change) {
        Acl acl = Acl.of(rule.read(), rule.write(), rule.change());
        for (Name name : names) {
            Name top = name;
            while (top != null && state.rules().ruleFor(top) == null) {
                top = top.parent();
            }
            if (top != null && rule.name().equals(state.rules().ruleFor(top))) {
                give(acl, name, top, change);
            }
        }
    }

    /** Only operators write the files of ACLs unless somebody grants just that, so from the root they get only the ACL for reading. */
    private void give(Acl acl, Name name, Name top, Change change) {
        Node node = state.namespace().at(name);
        boolean isSpared = name.isIn(NamedAcls.DIRECTORY) && !top.isIn(NamedAcls.DIRECTORY);
        Acl wanted =
                isSpared ? Acl.of(acl.read(), node.acl().write(), node.acl().change()) : acl;
        if (!wanted.equals(node.acl())) {
            replace(node, wanted, change);
        }
    }

    /** Those of the nodes below {@code top} that are not under a rule of their own. */
    static List<Name> reached(Name top, List<Name> names, State state) {
        return names.stream()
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
                ? List.copyOf(state.namespace().contended())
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
        Session session = state.sessions().find(id);
        Problem problem = session == null || session.principal().isEmpty()
                ? null
                : rights.denied(name, Acl.Right.WRITE, session.principal());
        return problem == null || state.handles().mayLock(id, state.namespace().find(name)) ? null : problem;
    }
}
