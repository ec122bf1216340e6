package io.lockservice.cell.acl;

import io.lockservice.api.ClientCall;
import io.lockservice.api.InstanceMark;
import io.lockservice.api.Name;
import io.lockservice.api.NamedAcls;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.SessionOwner;
import io.lockservice.api.event.Event;
import io.lockservice.cell.state.State;
import io.lockservice.cell.table.Node;
import io.lockservice.request.Right;
import io.lockservice.wire.Feature;
import java.util.Arrays;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Who has which right to a name. {@link Permissions} says which rights a request needs. */
public final class Rights {
    private final State state;
    private final AclFiles files;
    private final TeamRights teams;

    public Rights(State state, AclFiles files) {
        this.state = state;
        this.files = files;
        teams = new TeamRights(state, files);
    }

    public TeamRights teams() {
        return teams;
    }

    /**
     * Whether {@code principal} has only the rights that strict ACLs give. Callers without credentials may do what is for operators, wherever they
     * get in at all, so strict ACLs mean nothing to them.
     */
    boolean isStrictFor(String principal) {
        return state.hasStrictAcls() && !principal.equals(ClientCall.ANONYMOUS) && !ClientCall.isOperator(principal);
    }

    /** For a name without a node, the ACLs count that it would get. In commands, only those of {@link Feature#OWNERS} have operators. */
    public boolean has(Name name, Right right, String principal) {
        if (ClientCall.isOperator(principal) || (right == Right.READ && principal.equals(ClientCall.REPLICA))) {
            return true;
        }
        if (right == Right.WRITE && isStrictFor(principal) && (couldReplaceAcls(name) || InstanceMark.reserves(name))) {
            return false;
        }
        if (right == Right.READ && isSecretFrom(name, principal)) {
            return false;
        }
        String acl = state.isAnyRestricted() ? state.aclOf(name).of(right) : null;
        if (acl != null) {
            return files.lists(acl, principal);
        }
        return !isStrictFor(principal)
                || switch (right) {
                    case READ -> true;
                    case WRITE -> !name.isIn(NamedAcls.DIRECTORY);
                    case CHANGE -> isCreator(name, principal);
                };
    }

    boolean isSecret(Name name) {
        return InstanceMark.of(name) == InstanceMark.HEADERS && state.has(Feature.CHECK_DETAILS);
    }

    /** Only the principal that wrote the headers of a check reads them. Their events stay secret after they are gone. */
    boolean isSecretFrom(Name name, String principal) {
        if (!isSecret(name)) {
            return false;
        }
        Node node = state.namespace().find(name);
        return node == null || !principal.equals(node.stamp().modifiedBy());
    }

    /** A new file {@code a,b} would decide in place of the ACLs {@code a} and {@code b}. */
    private boolean couldReplaceAcls(Name name) {
        return name.isIn(NamedAcls.DIRECTORY)
                && name.path().contains(AclFiles.AND)
                && state.namespace().find(name) == null;
    }

    /** Whether the node is the principal's own: it has created it or would do so, is not excluded from it, and others do not depend on it. */
    private boolean isCreator(Name name, String principal) {
        Node node = state.namespace().find(name);
        boolean isShared = name.depth() == 0
                || name.isIn(NamedAcls.DIRECTORY)
                || (name.depth() == 1 && name.isIn(Name.SERVICES))
                || (isOfZooKeeperPort(name) && state.has(Feature.ZNODE_ROOT));
        return !isShared
                && (node == null || node.creator().equals(SessionOwner.endFor(principal)))
                && has(name, Right.READ, principal)
                && has(name, Right.WRITE, principal);
    }

    /** The znodes {@code /} and {@code /zookeeper}, and those in the latter. In version 7 the port created them as its first client. */
    private static boolean isOfZooKeeperPort(Name name) {
        return name.isIn(Name.ZNODES)
                && (name.depth() == 1 || name.path().split("/", 6)[4].equals("zookeeper"));
    }

    public boolean maySee(Name name, String principal) {
        return has(name, Right.READ, principal);
    }

    /** Whether {@code principal} may read a name now, and is in the ACL that it had earlier. {@code readAcl} is null if it had none. */
    public boolean maySee(Name name, @Nullable String readAcl, String principal) {
        return isReader(readAcl, principal) && maySee(name, principal);
    }

    /** Whether an ACL for reading admits {@code principal}. Null admits everybody. */
    public boolean isReader(@Nullable String readAcl, String principal) {
        return readAcl == null
                || ClientCall.isOperator(principal)
                || principal.equals(ClientCall.REPLICA)
                || files.lists(readAcl, principal);
    }

    /** Whether {@code other} lists all whom {@code acl} lists. */
    public boolean isWithin(String acl, String other) {
        return acl.equals(other)
                || files.partsOf(acl).stream()
                        .flatMap(part -> files.principals(part).stream())
                        .allMatch(principal -> files.lists(other, principal));
    }

    /** Whether {@code principal} may read the event's node, if it has one: by its ACL now, and by the one that it had then. */
    public boolean maySee(Event event, String principal) {
        if (event.name() == null || ClientCall.isOperator(principal) || principal.equals(ClientCall.REPLICA)) {
            return true;
        }
        Name name = new Name(event.name());
        // The stat has the checksum of what an earlier author wrote.
        boolean isOfOthers = event.stat() != null
                && isSecret(name)
                && !principal.equals(event.stat().modifiedBy());
        return !isOfOthers && maySee(name, event.readAcl(), principal);
    }

    /** Whether {@code principal} may know that a node of this name exists, or that it does not. */
    private boolean mayKnow(Name name, String principal) {
        Name directory = name.parent();
        return directory == null || maySee(directory, principal) || maySee(name, principal);
    }

    /** Why {@code principal} does not have the right; null if it has. */
    @Nullable
    public Problem denied(Name name, Right right, String principal) {
        return has(name, right, principal)
                ? null
                : new Problem(ProblemCode.PERMISSION_DENIED, why(name, right, principal));
    }

    /** Why {@code principal} may not create a file in the files view, although the node of a lock would let it write; null if it may. */
    @Nullable
    Problem creationDenied(Name name, String principal) {
        String acl = state.filesView().aclOf(name).write();
        boolean isAllowed = acl == null
                ? !isStrictFor(principal) || !name.isIn(NamedAcls.DIRECTORY)
                : ClientCall.isOperator(principal) || files.lists(acl, principal);
        return isAllowed
                ? null
                : new Problem(
                        ProblemCode.PERMISSION_DENIED,
                        "'" + principal + "' may not create '" + name
                                + "', because it may not write its directory; ask an operator");
    }

    private String why(Name name, Right right, String principal) {
        String verb = right.name().toLowerCase(Locale.ROOT);
        String acl = state.aclOf(name).of(right);
        if (!mayKnow(name, principal)) {
            // Which node decides would tell what exists.
            return "'" + principal + "' may not " + verb + " '" + name
                    + "'; ask an operator, who sees why with lockctl acl test";
        } else if (acl != null && !files.lists(acl, principal)) {
            return "'" + principal + "' is not listed in the ACL '" + acl + "' that '" + decider(name)
                    + "' names for those who may " + verb + "; " + files.remedy(acl);
        } else if (right == Right.READ) {
            return "'" + name
                    + "' has the headers of a check, which only operators and the principal that wrote them may read";
        } else if (right == Right.WRITE && teams.isDrainOfTeam(name, principal)) {
            return "'" + principal + "' may not change '" + name
                    + "': only operators change or undo the drain of an operator, and others must use lockctl drain";
        } else if (right == Right.WRITE && InstanceMark.reserves(name)) {
            return "only operators may write '" + name
                    + "', because it decides whether an instance gets traffic; ask one";
        }
        return right == Right.WRITE
                ? "only operators may write '" + name + "', because it decides who may do what; ask one"
                : "'" + name + "' names no ACL for those who may change its ACLs, and '" + principal
                        + "' may not; ask an operator";
    }

    /** The node or the rule from which a name has its ACLs. */
    private Name decider(Name name) {
        Name above = state.namespace().inheritsFrom(name);
        if (above == null || state.namespace().find(name) != null) {
            return name;
        }
        Name rule = state.rules().ruleFor(name);
        return rule == null ? decider(above) : rule;
    }

    /** The files whose lines the answer to {@code test} gives away. */
    Stream<Name> filesFor(Request.TestAcl test) {
        Stream<String> acls = test.acl() == null
                ? Arrays.stream(Right.values())
                        .map(state.aclOf(test.name())::of)
                        .filter(Objects::nonNull)
                : Stream.of(test.acl());
        return acls.flatMap(acl -> files.partsOf(acl).stream()).map(files::nameOf);
    }

    /** What the principal of {@code test} may do, as far as ACLs decide it. */
    public Reply.Rights answer(Request.TestAcl test, String caller) {
        return new Reply.Rights(
                answer(test, Right.READ, caller),
                answer(test, Right.WRITE, caller),
                answer(test, Right.CHANGE, caller));
    }

    private Reply.Right answer(Request.TestAcl test, Right right, String caller) {
        if (test.acl() != null) {
            return new Reply.Right(files.lists(test.acl(), test.principal()), test.acl());
        }
        boolean isShown = caller.equals(ClientCall.ANONYMOUS) || mayKnow(test.name(), caller);
        return new Reply.Right(
                has(test.name(), right, test.principal()),
                isShown ? state.aclOf(test.name()).of(right) : null);
    }
}
