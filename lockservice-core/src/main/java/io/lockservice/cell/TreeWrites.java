package io.lockservice.cell;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Name;
import io.lockservice.api.Problem;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.cell.Trees.Tree;
import io.lockservice.cell.command.Command;
import io.lockservice.cell.table.Node;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Does a recursive request in pieces: first it checks the caller's rights to all nodes, then it changes them, and the top last. */
final class TreeWrites {
    private final State state;
    private final Permissions permissions;
    private final NodeWrites nodes;
    private final AclWrites acls;

    TreeWrites(State state, Permissions permissions, NodeWrites nodes, AclWrites acls) {
        this.state = state;
        this.permissions = permissions;
        this.nodes = nodes;
        this.acls = acls;
    }

    /** Notes a command that may change its top, and has left the rest for later. */
    void begin(Command.Client command) {
        boolean isAllowed = command.call().request() instanceof Request.SetAclRule
                || ClientCall.isOperator(command.call().principal())
                || (!state.isClosed() && !state.isAnyRestricted());
        state.trees().put(new Tree(command, isAllowed, null));
    }

    /** Does the next piece. Returns the reply to the call after the last one, else null. */
    @Nullable
    Reply advance(Tree tree, Change change) {
        List<Name> piece = state.unfinished().nextPiece(tree);
        Name reached = piece.isEmpty() ? null : piece.get(piece.size() - 1);
        ClientCall call = tree.command().call();
        if (tree.deletes() && evicts(reached == null ? tree.span().top() : reached, change)) {
            return null;
        } else if (tree.isAllowed()) {
            change(call.request(), piece, change);
        } else {
            Problem denied = permissions.deniedBelow(call.request(), piece, call);
            if (denied != null) {
                state.trees().remove(tree);
                return new Reply.Failed(denied);
            }
        }
        // A deletion can take more than its piece: ephemeral directories go with their last child.
        if (reached != null && hasMore(tree, reached)) {
            state.trees().put(new Tree(tree.command(), tree.isAllowed(), reached));
            return null;
        } else if (!tree.isAllowed()) {
            state.trees().put(new Tree(tree.command(), true, null));
            return null;
        }
        state.trees().remove(tree);
        return finish(call.request(), change);
    }

    /** Takes a piece of the holders and waiters from a node that has too many to be removed. Returns whether it is such a node. */
    private boolean evicts(Name name, Change change) {
        Node crowded = crowded(name);
        if (crowded != null) {
            state.evict(crowded, change);
        }
        return crowded != null;
    }

    private @Nullable Node crowded(Name name) {
        Node node = state.namespace().find(name);
        return node != null && state.unfinished().isCrowded(node) ? node : null;
    }

    private boolean hasMore(Tree tree, Name reached) {
        return !state.namespace().lastIn(tree.span(), reached, 1).isEmpty()
                || (tree.deletes() && crowded(tree.span().top()) != null);
    }

    private void change(Request request, List<Name> piece, Change change) {
        if (request instanceof Request.SetAcl set) {
            acls.spread(set, piece, change);
        } else if (request instanceof Request.SetAclRule set) {
            acls.spread(set.rule(), piece, change);
        } else {
            nodes.removeAll(piece, change);
        }
    }

    private Reply finish(Request request, Change change) {
        if (request instanceof Request.SetAcl set) {
            return acls.setTop(set, change);
        } else if (request instanceof Request.DeleteNode delete) {
            nodes.removeAll(List.of(delete.name()), change);
        }
        return new Reply.Done();
    }
}
