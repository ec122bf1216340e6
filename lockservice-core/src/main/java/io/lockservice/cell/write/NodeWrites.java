package io.lockservice.cell.write;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Condition;
import io.lockservice.api.Content;
import io.lockservice.api.HandleId;
import io.lockservice.api.Name;
import io.lockservice.api.NodeKind;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.SessionOwner;
import io.lockservice.api.event.Event;
import io.lockservice.cell.compat.ConfiguredSizes;
import io.lockservice.cell.read.Queries;
import io.lockservice.cell.state.Change;
import io.lockservice.cell.state.State;
import io.lockservice.cell.table.Acl;
import io.lockservice.cell.table.Node;
import io.lockservice.check.Check;
import io.lockservice.wire.Feature;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Writes files, makes directories and deletes nodes (Burrows, section 2.3). Conditions are checked last: as in HTTP (RFC 9110,
 * section 13.2.1), they are ignored if the request would fail without them.
 */
public final class NodeWrites {
    private final State state;
    private final ConfiguredSizes sizes;

    NodeWrites(State state, ConfiguredSizes sizes) {
        this.state = state;
        this.sizes = sizes;
    }

    /** {@code session} owns the file if the request creates an ephemeral one, or takes one over. */
    Reply writeFile(Request.WriteFile request, @Nullable String session, Change change) {
        Name name = request.name();
        Node found = state.namespace().find(name);
        boolean isForLocks = found != null && found.stay() == Node.Stay.FOR_LOCKS;
        Node node = found != null && isForLocks ? found.asLockFile() : found;
        if (node != null && node.isDirectory()) {
            return failed(Queries.notAFile(name));
        }
        Problem obstacle = node == null ? state.whyNoParents(name, request.parents()) : null;
        if (obstacle == null) {
            obstacle = mismatch(request.condition(), name, node);
        }
        if (obstacle != null) {
            return failed(obstacle);
        }
        if (node != null && session != null && request.ephemeral() && isTakenOver(node, session)) {
            return takeOver(node, session, request.content(), change);
        } else if (node != null) {
            boolean stays = !request.ephemeral()
                    && node.owner() == null
                    && (isForLocks || Feature.CONTENT_STAYS.isIn(change.rules()))
                    && request.content().length() > 0;
            if (stays) {
                state.keep(Check.present(state.namespace().parentOf(name), "a file is in a directory"), change);
            }
            return rewritten(stays ? node.permanent() : node, request.content(), change);
        }
        String owner = request.ephemeral() ? session : null;
        return made(name, instance -> Node.file(name, owner, request.content(), instance), change);
    }

    /** Whether the file would go with another session, or with a handle. A file that its lock keeps stays with that lock. */
    private boolean isTakenOver(Node file, String session) {
        boolean isOfOthers = file.owner() == null
                ? file.ephemeral() && file.lock().users() == 0 && file.childCount() == 0
                : !session.equals(file.owner());
        return isOfOthers && state.has(Feature.EPHEMERAL_TAKEOVER);
    }

    /** A restarted program writes its file again, which must not vanish with its old session. Anybody may use an anonymous session. */
    private Reply takeOver(Node file, String session, Content content, Change change) {
        String former = file.owner();
        if (former != null && SessionOwner.isOwned(former) && !SessionOwner.isSame(former, session)) {
            return failed(new Problem(
                    ProblemCode.NODE_EXISTS,
                    "'" + file.name()
                            + "' is the ephemeral file of another principal; choose another name, or write it without ephemeral",
                    new Problem.Owned(former)));
        } else if (former != null) {
            state.sessions().of(former).ephemerals().remove(file.name());
            change.mayBeUnused(former);
        }
        state.keep(Check.present(file.name().parent(), "a file is in a directory"), change);
        state.sessions().of(session).ephemerals().add(file.name());
        return rewritten(
                file.ownedBy(
                        session, former == null || file.lock().isInUse() ? Node.Stay.EPHEMERAL_CONTENT : file.stay()),
                content,
                change);
    }

    /**
     * Writes a file that is missing in the {@link io.lockservice.cell.state.FilesView}. The nodes of locks at and above its name change in
     * place, so that their holders and waiters notice nothing.
     */
    Reply createInFilesView(Request.WriteFile request, @Nullable String session, Change change) {
        Name name = request.name();
        Node locked = state.namespace().find(name);
        Problem obstacle = null;
        if (locked == null) {
            obstacle =
                    state.whyNoParents(name, request.parents(), above -> above.takesChildren() || above.isForLocks());
        }
        if (obstacle == null) {
            obstacle = mismatch(request.condition(), name, null);
        }
        if (obstacle != null) {
            return failed(obstacle);
        }
        inheritAgain(name, change);
        keepAsDirectories(name.parent(), change);
        String owner = request.ephemeral() ? session : null;
        if (locked == null) {
            return made(name, instance -> inView(Node.file(name, null, request.content(), instance), owner), change);
        } else if (owner != null) {
            state.sessions().of(owner).ephemerals().add(name);
        }
        Node file = inView(state.namespace().at(name).asLockFile(), owner);
        return new Reply.Written(rewritten(file, request.content(), change).stat(), true);
    }

    private static Node inView(Node file, @Nullable String owner) {
        return owner == null ? file.permanent() : file.ownedBy(owner, Node.Stay.EPHEMERAL_CONTENT);
    }

    /** The nodes of locks from {@code lowest} up to the first other node. */
    private List<Node> nodesOfLocks(@Nullable Name lowest) {
        List<Node> found = new ArrayList<>();
        for (Name at = lowest; at != null; at = at.parent()) {
            Node node = state.namespace().find(at);
            if (node != null && !node.isForLocks()) {
                break;
            } else if (node != null) {
                found.add(node);
            }
        }
        return found;
    }

    /** The ACLs of a directory may have changed since a lock in it was taken. The ACL generation stays, because nobody sets them. */
    private void inheritAgain(Name name, Change change) {
        for (Node node : nodesOfLocks(name)) {
            Acl acl = state.filesView().aclOf(node.name());
            if (!acl.equals(node.acl())) {
                state.namespace().put(node.inheriting(acl, node.creator(), node.stamp()));
                change.event(Event.Type.ACL_CHANGED, node.name(), null, 0);
            }
        }
    }

    /** Turns the nodes of locks into permanent directories, from {@code lowest} up to the first other node. */
    private void keepAsDirectories(@Nullable Name lowest, Change change) {
        for (Node node : nodesOfLocks(lowest)) {
            state.namespace().put(node.asDirectory(change.revision()));
            if (!node.isDirectory()) {
                // Watchers outside the view know it as a file.
                change.event(Event.Type.CONTENT_CHANGED, node.name(), null, 0);
            }
        }
    }

    /**
     * A program that restarts with the same client name does not have to wait until its old session expires: its new entry
     * replaces the old one, as a new node.
     */
    Reply register(Request.Register request, String session, Change change) {
        Name name = request.name();
        Problem tooLarge = sizes.refusal(request.content(), change);
        if (tooLarge != null) {
            return failed(tooLarge);
        }
        Node node = state.namespace().find(name);
        if (node != null && node.isDirectory()) {
            return failed(Queries.notAFile(name));
        } else if (node != null && session.equals(node.owner())) {
            return rewritten(node, request.content(), change);
        } else if (node != null && !request.replaces()) {
            return failed(new Problem(
                    ProblemCode.NODE_EXISTS,
                    "another process has registered '" + name + "'; give each process its own instance id",
                    new Problem.Owned(node.owner())));
        } else if (node != null && !isOfSameClient(node.owner(), session, change)) {
            return failed(new Problem(
                    ProblemCode.NODE_EXISTS,
                    node.owner() == null
                            ? "'" + name
                                    + "' is not registered by a session that lives; choose another name or delete it"
                            : "'" + name + "' is registered by session '" + node.owner() + "'; choose another name, or"
                                    + " open your session with the same client as that one",
                    new Problem.Owned(node.owner())));
        }
        Problem obstacle = node != null && node.childCount() > 0
                ? new Problem(
                        ProblemCode.NOT_EMPTY,
                        "'" + name + "' has locks below it; release them, or choose another name")
                : state.whyNoParents(name, true);
        if (obstacle != null) {
            return failed(obstacle);
        }
        if (node != null) {
            state.remove(node, change);
        }
        Node locked = state.namespace().find(name);
        if (locked == null) {
            return made(name, instance -> Node.file(name, session, request.content(), instance), change);
        }
        // The lock of the replaced file is in use, so a new, empty node already stands at this name.
        state.sessions().of(session).ephemerals().add(name);
        Node file = locked.ownedBy(session, Node.Stay.EPHEMERAL);
        return new Reply.Written(rewritten(file, request.content(), change).stat(), true);
    }

    private boolean isOfSameClient(@Nullable String owner, String session, Change change) {
        String client = state.sessions().clientOf(session);
        return owner != null
                && !client.isEmpty()
                && client.equals(state.sessions().clientOf(owner))
                && (!Feature.OWNERS.isIn(change.rules()) || SessionOwner.isSame(owner, session));
    }

    private Reply.Written rewritten(Node node, Content content, Change change) {
        Node written =
                node.withContent(content, change.revision(), node.stamp().written(change.timeMs(), change.author()));
        state.namespace().put(written);
        change.event(Event.Type.CONTENT_CHANGED, node.name(), null, 0);
        return new Reply.Written(written.stat(), false);
    }

    /** Creates the node that {@code handle} is about to open. */
    Reply create(Name name, Request.OpenHandle.Creation creation, HandleId handle, Change change) {
        Problem tooLarge = sizes.refusal(creation.content(), change);
        if (tooLarge != null) {
            return failed(tooLarge);
        }
        return creation.kind() == NodeKind.DIRECTORY
                ? makeDirectory(new Request.MakeDirectory(name, creation.ephemeral(), false), handle.session(), change)
                : writeFile(
                        new Request.WriteFile(name, creation.content(), Condition.NONE, false, creation.ephemeral()),
                        handle.session(),
                        change);
    }

    /** {@code session} owns the directory if it is ephemeral. */
    Reply makeDirectory(Request.MakeDirectory request, @Nullable String session, Change change) {
        Name name = request.name();
        if (state.namespace().find(name) != null) {
            state.keep(name, change);
            Node node = state.namespace().at(name);
            return request.parents() && node.isDirectory()
                    ? new Reply.Written(node.stat(), false)
                    : failed(new Problem(
                            ProblemCode.NODE_EXISTS, "'" + name + "' exists; use it as it is or choose another name"));
        }
        Problem obstacle = state.whyNoParents(name, request.parents());
        if (obstacle != null) {
            return failed(obstacle);
        }
        String owner = request.ephemeral() ? session : null;
        return made(name, instance -> Node.directory(name, owner, instance), change);
    }

    private Reply made(Name name, LongFunction<Node> node, Change change) {
        state.createParents(name, change);
        return new Reply.Written(state.create(name, node, change).stat(), true);
    }

    /** The lock of the node stays, and a lock in use below it stops the deletion. {@code keepsLocks} is false only in old logs. */
    Reply delete(Request.DeleteNode request, boolean keepsLocks, Change change) {
        Name name = request.name();
        if (state.namespace().isRoot(name)) {
            return failed(Problem.badField("name", "the root directory of a cell cannot be deleted"));
        }
        Node node = state.namespace().find(name);
        if (node == null) {
            return failed(Problem.noSuchNode(name));
        }
        if (node.childCount() > 0 && !request.recursive()) {
            // A principal may be allowed to write a directory, but not to read it.
            String count = state.hasStrictAcls() && !change.principal().equals(ClientCall.ANONYMOUS)
                    ? ""
                    : " (children: " + node.childCount() + ")";
            return failed(new Problem(
                    ProblemCode.NOT_EMPTY,
                    "'" + name + "' is not empty" + count + "; delete what is in it first, or use recursive=true"));
        } else if (keepsLocks && node.childCount() > 0 && state.namespace().hasLockBelow(name)) {
            String remedy = state.has(Feature.DELETIONS_KEEP_LOCKS)
                    ? Problem.AWAIT_RELEASE
                    : "; release it first, or end it by a deletion outside the files view";
            return failed(new Problem(ProblemCode.NOT_EMPTY, "a lock below '" + name + "' is in use" + remedy));
        } else if (state.has(Feature.DELETIONS_KEEP_LOCKS) && existsOnlyForItsLock(node)) {
            // A deletion would leave the node as it is. The code is the one that strict ACLs have always given in this
            // case.
            return failed(new Problem(
                    ProblemCode.PERMISSION_DENIED,
                    "'" + name + "' exists only because its lock is in use, and a deletion does not release a lock"
                            + Problem.AWAIT_RELEASE));
        }
        Problem obstacle = mismatch(request.condition(), name, node);
        if (obstacle != null) {
            return failed(obstacle);
        }
        if (change.isWhole() && state.pendingWork().isLargeDeletion(node, keepsLocks)) {
            change.leaveTree();
            return new Reply.Done();
        }
        removeAll(node.childCount() == 0 ? List.of(name) : state.namespace().subtree(name), keepsLocks, change);
        return new Reply.Done();
    }

    private static boolean existsOnlyForItsLock(Node node) {
        return node.ephemeral()
                && node.owner() == null
                && node.childCount() == 0
                && node.lock().isInUse();
    }

    /** Removes nodes. Children must come before their parents. */
    void removeAll(List<Name> names, boolean keepsLocks, Change change) {
        for (Name each : names) {
            // An ephemeral directory without an owner was already removed with its last child.
            Node doomed = state.namespace().find(each);
            if (doomed != null && !keepsLocks) {
                state.removeWithLock(doomed, change);
            } else if (doomed != null && !(doomed.isForLocks() && doomed.lock().isInUse())) {
                state.removeButKeepLock(doomed, change);
            }
        }
    }

    /** Why the node does not meet {@code condition}; null if it does. {@code node} is null if it does not exist. */
    public static @Nullable Problem mismatch(Condition condition, Name name, @Nullable Node node) {
        boolean fits = node == null
                ? condition.match() == null && !condition.mustExist()
                : !condition.mustBeAbsent() && matches(condition, node);
        if (fits) {
            return null;
        }
        String detail = node == null
                ? "there is no node '" + name + "' any more; read, decide, try again"
                : "'" + name + "' is at \"" + node.instance() + "." + node.contentGeneration()
                        + "\" now; read, decide, try again";
        return new Problem(
                ProblemCode.GENERATION_MISMATCH, detail, new Problem.Current(node == null ? null : node.stat()));
    }

    private static boolean matches(Condition condition, Node node) {
        return condition.match() == null
                || condition.match().contains(new Condition.Version(node.instance(), node.contentGeneration()));
    }

    private static Reply failed(Problem problem) {
        return new Reply.Failed(problem);
    }
}
