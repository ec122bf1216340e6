package io.lockservice.cell.acl;

import io.lockservice.api.ClientCall;
import io.lockservice.api.LeaderMarks;
import io.lockservice.api.Name;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.SessionOwner;
import io.lockservice.cell.state.State;
import io.lockservice.cell.table.Acl;
import io.lockservice.cell.table.Lock;
import io.lockservice.cell.table.Node;
import io.lockservice.request.Right;
import io.lockservice.wire.Feature;
import org.jspecify.annotations.Nullable;

/** What the right to write does not allow with strict ACLs: taking what others hold, and deleting a restriction. */
final class OwnershipChecks {
    private final State state;
    private final Rights rights;

    OwnershipChecks(State state, Rights rights) {
        this.state = state;
        this.rights = rights;
    }

    /** Why the caller may not write or lock the node, or set its ACLs; null if only ACLs decide that. */
    @Nullable
    Problem changeDenied(Name name, ClientCall call) {
        Node node = rights.isStrictFor(call.principal()) && name.isIn(Name.SERVICES)
                ? state.namespace().find(name)
                : null;
        return node != null && isInstanceOfOthers(node, call)
                ? denied(
                        "'" + name
                                + "' is an instance that another principal has registered; only that one and operators may change it")
                : null;
    }

    /** An instance without a session belongs to its creator. A leader mark does not, because the next leader must replace it. */
    private boolean isInstanceOfOthers(Node node, ClientCall call) {
        if (LeaderMarks.isMark(node.name()) && state.has(Feature.LEADER_TAGS)) {
            return false;
        } else if (node.isPermanentInstance() || (node.owner() == null && rights.isSecret(node.name()))) {
            return !node.creator().isEmpty() && !node.creator().equals(SessionOwner.endFor(call.principal()));
        }
        return node.isInstance() && node.owner() != null && isOfOthers(node.owner(), call);
    }

    /**
     * Why the caller may not delete the node; null if only the right to write decides that.
     *
     * @param isRetired see {@link TeamRights#retires}
     */
    @Nullable
    Problem deletionDenied(Name name, ClientCall call, boolean isRetired) {
        Node node = rights.isStrictFor(call.principal()) ? state.namespace().find(name) : null;
        if (node == null) {
            return null;
        } else if (!state.filesView().keepsLocks(call) && isHeldByOthers(node.lock(), call)) {
            // Only a deletion in an old log can end a lock.
            return denied("another principal holds the lock of '" + name
                    + "', or its lock-delay runs; deleting the node would be a"
                    + " forced release, which is for operators. Acquire the lock first");
        } else if (state.rules().isAnyIn(name)) {
            return denied("'" + name + "' has rules for the names in it, so only operators may delete it");
        }
        Problem problem = isRetired ? null : changeDenied(name, call);
        return problem == null && !(isRetired && rights.isSecret(name))
                ? restrictionDenied(node, call.principal())
                : problem;
    }

    /** A node that is created again has the inherited ACLs. So a principal that deletes it must have each right that it restricts beyond them. */
    private @Nullable Problem restrictionDenied(Node node, String principal) {
        Acl inherited = state.inheritedAcl(node.name());
        for (Right right : Right.values()) {
            String acl = node.acl().of(right);
            boolean restricts = acl == null
                    ? right == Right.READ && inherited.read() != null && state.deniesByDefault()
                    : !acl.equals(inherited.of(right));
            Problem problem = restricts ? rights.denied(node.name(), right, principal) : null;
            if (problem != null) {
                return denied("deleting '" + node.name() + "' would remove its ACLs, and " + problem.detail());
            }
        }
        return null;
    }

    private static boolean isHeldByOthers(Lock lock, ClientCall call) {
        return lock.holders().stream().anyMatch(hold -> isOfOthers(hold.session(), call))
                || lock.delays().stream()
                        .anyMatch(delay -> !SessionOwner.isOf(call.principal()).test(delay.client()));
    }

    /** A program that gets its first token goes on with the session that it has opened without one. */
    private static boolean isOfOthers(String session, ClientCall call) {
        return !session.equals(call.session())
                && !SessionOwner.isOf(call.principal()).test(session);
    }

    private static Problem denied(String detail) {
        return new Problem(ProblemCode.PERMISSION_DENIED, detail);
    }
}
