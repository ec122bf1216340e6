package io.lockservice.cell.write;

import io.lockservice.api.Content;
import io.lockservice.api.Ledger;
import io.lockservice.api.Name;
import io.lockservice.api.NamedAcls;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.Request.CreateFile;
import io.lockservice.api.event.Event;
import io.lockservice.cell.command.Command;
import io.lockservice.cell.read.Queries;
import io.lockservice.cell.state.Change;
import io.lockservice.cell.state.State;
import io.lockservice.cell.table.Node;
import io.lockservice.check.Check;
import io.lockservice.wire.Feature;
import org.jspecify.annotations.Nullable;

/** Creates, changes and removes nodes with a {@link Ledger}. */
final class LedgerWrites {
    private final State state;

    LedgerWrites(State state) {
        this.state = state;
    }

    private @Nullable Node parentOf(Name name) {
        Name above = name.parent();
        return above == null ? null : state.namespace().find(above);
    }

    /** {@code request} is {@link State#numbered}. {@code session} is that of the call. */
    Reply edit(Request.Edit request, @Nullable String session, Change change) {
        if (request.name().isIn(NamedAcls.DIRECTORY) || request.name().isIn(Name.SERVICES)) {
            return new Reply.Failed(Problem.badField(
                    "name", "the files of ACLs and services are plain files; use the operation write"));
        }
        return request instanceof CreateFile create ? create(create, session, change) : update(request, change);
    }

    private Reply create(CreateFile request, @Nullable String session, Change change) {
        Name name = request.name();
        Node parent = parentOf(name);
        if (request.sequential()) {
            return new Reply.Failed(Problem.badField(
                    "name", "a sequential file cannot be in the cell's root; make a directory for it"));
        } else if (state.namespace().find(name) != null) {
            return failed(ProblemCode.NODE_EXISTS, "'" + name + "' exists; update it, or choose another name");
        } else if (parent == null) {
            return failed(ProblemCode.NO_SUCH_NODE, "the parent of '" + name + "' does not exist; create it first");
        } else if (parent.ephemeral() && !parent.isDirectory()) {
            return failed(
                    ProblemCode.NOT_A_DIRECTORY,
                    "'" + parent.name() + "' is an ephemeral file and cannot have children; use another name");
        }
        boolean untilEmpty = request.lifetime() == CreateFile.Lifetime.UNTIL_EMPTY;
        Reply tooLarge = tooLarge(name, Ledger.created(0, untilEmpty, request.attributes()));
        if (tooLarge != null) {
            return tooLarge;
        }
        if (parent.ledger() == null && !state.namespace().isRoot(parent.name())) {
            state.namespace().put(parent.withLedger(parent.ledgerOrNew(), 0));
        }
        state.createParents(name, change);
        String owner = request.lifetime() == CreateFile.Lifetime.SESSION ? session : null;
        Node made = state.create(
                name,
                instance -> Node.file(name, owner, request.content(), instance)
                        .withLedger(Ledger.created(instance, untilEmpty, request.attributes()), instance),
                change);
        return new Reply.Written(made.stat(), true);
    }

    private Reply update(Request.Edit request, Change change) {
        Node node = state.namespace().find(request.name());
        Content content = request.content();
        if (node == null) {
            return new Reply.Failed(Problem.noSuchNode(request.name()));
        } else if (node.isDirectory() && content != null) {
            return new Reply.Failed(Queries.notAFile(node.name()));
        }
        Ledger ledger = request instanceof Request.RaiseCounts raise
                ? node.ledgerOrNew().withCountsAtLeast(raise.contentWrites(), raise.childrenCreated())
                : node.ledgerOrNew().withAttributes(request.attributes(), content == null);
        Reply tooLarge = tooLarge(node.name(), ledger);
        if (tooLarge != null) {
            return tooLarge;
        }
        boolean stays = node.ephemeral() && node.owner() == null && content != null && content.length() > 0;
        if (stays) {
            // As with a plain write, the content must not go with the lock for which the file was made.
            state.keep(Check.present(node.name().parent(), "a file is in a directory"), change);
        }
        Node changed = (stays ? node.permanent() : node).withLedger(ledger, change.revision());
        if (content != null) {
            changed = changed.withContent(
                    content, change.revision(), node.stamp().written(change.timeMs(), change.author()));
        }
        state.namespace().put(changed);
        change.event(content == null ? Event.Type.ACL_CHANGED : Event.Type.CONTENT_CHANGED, node.name(), null, 0);
        return new Reply.Written(changed.stat(), false);
    }

    private @Nullable Reply tooLarge(Name name, Ledger ledger) {
        int mostChars = name.isIn(Name.ZNODES) && state.has(Feature.LARGE_ZNODES)
                ? Ledger.MAX_ZNODE_ATTRIBUTE_CHARS
                : Ledger.MAX_ATTRIBUTE_CHARS;
        return ledger.attributes().size() <= Ledger.MAX_ATTRIBUTES && Ledger.chars(ledger.attributes()) <= mostChars
                ? null
                : new Reply.Failed(Problem.badField(
                        "attributes",
                        "a node has at most " + Ledger.MAX_ATTRIBUTES + " attributes with " + mostChars
                                + " characters in all; keep more in its content"));
    }

    /** Does nothing if the node has had another child since the leader looked, or if anybody uses it. */
    void removeEmptied(Command.RemoveEmptied command, Change change) {
        Node node = state.namespace().find(command.name());
        if (node != null && isUnused(node) && node.ledgerOrNew().childRevision() == command.childRevision()) {
            state.remove(node, change);
        }
    }

    /**
     * Whether {@link #removeEmptied} can remove the node. A node with its own ACLs stays. Otherwise any writer could empty it, wait for
     * its removal, and create it again without them.
     */
    boolean isUnused(Node node) {
        return node.isEmptied()
                && !node.lock().isInUse()
                && !state.handles().isOpen(node)
                && !state.rules().isAnyIn(node.name())
                && (!state.hasStrictAcls() || node.acl().equals(state.inheritedAcl(node.name())));
    }

    private static Reply failed(ProblemCode code, String detail) {
        return new Reply.Failed(new Problem(code, detail));
    }
}
