package io.lockservice.cell.read;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Condition;
import io.lockservice.api.Name;
import io.lockservice.api.NodeKind;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.codec.ReplySize;
import io.lockservice.api.history.HistoryRule;
import io.lockservice.api.history.RollbackStep;
import io.lockservice.api.history.RollbackStep.Action;
import io.lockservice.cell.acl.Rights;
import io.lockservice.cell.history.History;
import io.lockservice.cell.history.Horizons.Horizon;
import io.lockservice.cell.history.NodeVersion;
import io.lockservice.cell.history.PastVersion;
import io.lockservice.cell.state.State;
import io.lockservice.cell.table.Acl;
import io.lockservice.cell.table.Node;
import io.lockservice.check.Check;
import io.lockservice.request.Right;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the writes that give a file or a tree the contents of a past moment. It looks only at the names that have versions. */
final class RollbackPlanner {
    /** How many names with a history one plan looks at, so that its step is short. */
    private static final int MAX_NAMES = 50_000;

    private static final int MAX_LISTED = 1_000;
    private static final int MAX_IN_A_TRANSACTION = 500;

    private final State state;
    private final History history;
    private final Rights rights;
    private final HistoryReads reads;
    private final Request.PlanRollback request;
    private final String principal;

    /** Children come before their parents. A deletion is followed by the creation of what gets its name. */
    private final List<RollbackStep> deletions = new ArrayList<>();

    /** Parents come before their children. */
    private final ArrayDeque<RollbackStep> writes = new ArrayDeque<>();

    private final List<RollbackStep> kept = new ArrayList<>();

    /** How many children of each directory are deleted. Only looked up, never iterated. */
    private final Map<Name, Integer> deletedChildren = new HashMap<>();

    RollbackPlanner(State state, Rights rights, Request.PlanRollback request, String principal) {
        this.state = state;
        this.history = state.history();
        this.rights = rights;
        this.reads = new HistoryReads(state, rights, principal);
        this.request = request;
        this.principal = principal;
    }

    /** The caller's right to read the top has been checked. */
    Reply plan(long clockMs) {
        Name top = request.name();
        List<Name> names = new ArrayList<>();
        for (Name name : history.versions().namesBelow(top).descendingSet()) {
            if (names.size() == MAX_NAMES) {
                return new Reply.Failed(tooLarge());
            }
            names.add(name);
        }
        names.add(top);
        Problem problem = reads.whyNot(request.to(), names, clockMs);
        Long base = request.unchangedSince();
        if (problem == null && base != null && base > state.revision()) {
            problem = Problem.badField(
                    "unchangedSince",
                    "the cell is at revision " + state.revision() + ", so " + base
                            + " is from another cell; check the revision and the cell");
        }
        if (problem == null) {
            problem = incomplete(top, names.size() > 1);
        }
        for (int i = 0; problem == null && i < names.size(); i++) {
            problem = plan(names.get(i));
        }
        if (problem == null) {
            problem = deletedWithoutHistory();
        }
        return problem == null ? divided() : new Reply.Failed(problem);
    }

    /** A rollback leaves alone what keeps no history. But a deleted directory must not seem to be back whole if such a part is missing. */
    private @Nullable Problem deletedWithoutHistory() {
        Set<Name> created = Stream.concat(deletions.stream(), writes.stream())
                .filter(step -> step.action() == Action.CREATE && step.kind() == NodeKind.DIRECTORY)
                .map(RollbackStep::name)
                .collect(Collectors.toCollection(TreeSet::new));
        for (HistoryRule rule : history.rules().all()) {
            Name above = rule.name().parent();
            if (rule.versions() == 0 && above != null && created.contains(above)) {
                return reads.mayKnow(rule.name())
                        ? new Problem(
                                ProblemCode.CANNOT_ROLL_BACK,
                                "'" + rule.name()
                                        + "' keeps no history, so it cannot come back; to get the rest, create the directory '"
                                        + above + "', then try again")
                        : hidden();
            }
        }
        return null;
    }

    /** Why the names with versions may not be all that have changed; null if they are. */
    private @Nullable Problem incomplete(Name top, boolean hasNamesBelow) {
        Node node = state.namespace().find(top);
        NodeVersion then = history.at(top, request.to(), state.timeMs());
        if (node == null && !hasNamesBelow && history.versions().of(top).isEmpty()) {
            return HistoryReads.unknownName(top);
        } else if (!hasNamesBelow
                && (node == null || (!node.isDirectory() && node.childCount() == 0))
                && (then == null || then.kind() != NodeKind.DIRECTORY)) {
            return null;
        }
        List<Horizon> within =
                history.horizons().within(top).limit(MAX_NAMES + 1).toList();
        if (within.size() > MAX_NAMES) {
            return tooLarge();
        }
        for (Horizon each : within) {
            if (each.began().isAfter(request.to())) {
                return gone(each.node(), null);
            } else if (each.lost().isAfter(request.to())) {
                return gone(each.lostName(), each.lostAcl());
            }
        }
        if (!history.completeIn(top).isAfter(request.to())) {
            return null;
        }
        return history.horizons()
                .above(top)
                .filter(each -> top.isAbove(each.lostName()) && each.lost().isAfter(request.to()))
                .map(each -> gone(each.lostName(), each.lostAcl()))
                .findFirst()
                .orElseGet(() -> reads.gone(top));
    }

    private Problem tooLarge() {
        return new Problem(
                ProblemCode.CANNOT_ROLL_BACK,
                "more than " + MAX_NAMES + " names below '" + request.name()
                        + "' have a history; roll back the directories in it one by one");
    }

    private Problem gone(Name name, @Nullable String readAcl) {
        return rights.isReader(readAcl, principal) && reads.mayKnow(name) ? reads.gone(name) : hidden();
    }

    private Problem hidden() {
        return new Problem(
                ProblemCode.PERMISSION_DENIED,
                "'" + principal + "' may not read all versions that the rollback of '" + request.name()
                        + "' needs; ask an operator");
    }

    /** Adds the steps for one name. Returns why that is not possible, or null. */
    private @Nullable Problem plan(Name name) {
        NodeVersion now = history.current(name);
        if (history.hasBegun(name, now, request.to())
                || (!name.equals(request.name()) && history.rules().versionsFor(name) == 0)) {
            return null;
        }
        NodeVersion then = history.at(name, request.to(), state.timeMs());
        int index = history.indexAt(name, request.to());
        Long base = request.unchangedSince();
        boolean isNewer = base != null && now.since().revision() > base;
        if (!rights.maySee(name, principal) || (then != null && !reads.maySee(name, index))) {
            return hidden();
        } else if (then == null) {
            // The write of an earlier part can have pushed out the version that it has brought back.
            boolean isDone = isNewer
                    && request.isResumed()
                    && ClientCall.nameOf(principal).equals(now.author());
            return isDone ? null : gone(name, null);
        } else if (then.isSameAs(now)) {
            return null;
        } else if (isNewer) {
            return new Problem(
                    ProblemCode.GENERATION_MISMATCH,
                    "'" + name + "' was changed in revision " + now.since().revision() + ", after " + base
                            + "; look at its history, then try again");
        }
        Problem denied = rights.denied(name, Right.WRITE, principal);
        Problem problem =
                denied == null ? withinOldDeletion(history.versions().of(name).get(index)) : denied;
        return problem == null ? replace(name, now, then, index) : problem;
    }

    /** Refuses a moment between two {@link UnnotedChunks}, if {@code wanted} begins the second. */
    private @Nullable Problem withinOldDeletion(PastVersion wanted) {
        UnnotedChunks chunks = new UnnotedChunks(state);
        PastVersion earlier =
                wanted.name().equals(request.name()) && wanted.version().kind() == NodeKind.FILE
                        ? null
                        : chunks.before(wanted);
        if (earlier == null || earlier.until().isAfter(request.to())) {
            return null;
        }
        long began = 0;
        for (; earlier != null; earlier = chunks.before(earlier)) {
            began = earlier.position().revision();
        }
        return new Problem(
                ProblemCode.CANNOT_ROLL_BACK,
                "that moment is within a large deletion, so only a part of '" + request.name()
                        + "' would come back; go back to revision " + (began - 1));
    }

    private @Nullable Problem replace(Name name, NodeVersion now, NodeVersion then, int index) {
        Node node = state.namespace().find(name);
        boolean isUpdate = now.kind() == then.kind();
        if (node != null && !isUpdate && !makeRoom(node, then)) {
            return then.kind() == null
                    ? null
                    : new Problem(
                            ProblemCode.CANNOT_ROLL_BACK,
                            "'" + name
                                    + "' cannot be restored, because another node has its name. If that name is only locked, write the file"
                                    + " first, which keeps the lock. If it is an ephemeral node or a directory with other nodes, delete that first");
        } else if (then.kind() == null) {
            return null;
        } else if (isUpdate ? wouldPublish(name, index, now.acl().read()) : wouldLose(name, index, name)) {
            List<String> readers =
                    reads.protection().readAcls(name, index).stream().distinct().toList();
            return new Problem(
                    ProblemCode.CANNOT_ROLL_BACK,
                    "'" + name + "' had ACLs that it would not have now, and a rollback sets none; "
                            + (isUpdate ? "" : "create it empty, ") + "give it its ACLs, then try again"
                            + (readers.isEmpty()
                                    ? ""
                                    : ". Its readers must be listed in '" + String.join("' and in '", readers) + "'"));
        }
        RollbackStep step = new RollbackStep(
                name,
                isUpdate ? Action.UPDATE : Action.CREATE,
                then.kind(),
                then.since().revision(),
                node != null && isUpdate ? versionOf(node) : null,
                then.kind() == NodeKind.FILE ? then.content() : null);
        if (now.kind() == null || isUpdate) {
            writes.addFirst(step);
        } else {
            deletions.add(step);
        }
        return null;
    }

    /** Plans the deletion of a node that was not there then. Returns whether its name will be free. */
    private boolean makeRoom(Node node, NodeVersion then) {
        if (node.ephemeral()) {
            return node.stay() == Node.Stay.FOR_LOCKS && then.kind() == NodeKind.DIRECTORY;
        }
        boolean stays = node.lock().isInUse() || node.childCount() > deletedChildren.getOrDefault(node.name(), 0);
        RollbackStep step = new RollbackStep(
                node.name(), stays ? Action.KEEP : Action.DELETE, node.kind(), 0, versionOf(node), null);
        (stays ? kept : deletions).add(step);
        if (!stays && then.kind() == null) {
            deletedChildren.merge(Check.present(node.name().parent(), "the root never changes"), 1, Integer::sum);
        }
        return !stays;
    }

    private static Condition.Version versionOf(Node node) {
        return new Condition.Version(node.instance(), node.contentGeneration());
    }

    /**
     * Whether somebody who may not read the version at {@code index} could read it in a node with the ACL {@code readers}. A new node of
     * the name needs one of the old ACLs, because anybody may have created it and chosen an ACL that grows later.
     */
    private boolean wouldPublish(Name name, int index, @Nullable String readers) {
        List<String> needed = reads.protection().readAcls(name, index);
        if (needed.isEmpty() || readers == null) {
            return !needed.isEmpty();
        }
        boolean isNewNode = history.versions().of(name).stream()
                .skip(index)
                .anyMatch(past -> history.after(past).kind() != past.version().kind());
        return (isNewNode && !needed.contains(readers))
                || !needed.stream().allMatch(acl -> rights.isWithin(readers, acl));
    }

    /**
     * Whether a new node with the version at {@code index} would not inherit the last protection of its name.
     *
     * @param place the name, or a node above it that may make way for a new directory
     */
    private boolean wouldLose(Name name, int index, Name place) {
        Acl inherited = state.inheritedAcl(place);
        List<Acl> had = new ArrayList<>(List.of(history.at(name, index).acl()));
        had.addAll(reads.protection().atDeletions(name, index));
        for (Right right : Right.values()) {
            String present = state.aclOf(name).of(right);
            String last = null;
            for (Acl each : had) {
                last = each.of(right) == null ? last : each.of(right);
            }
            if ((present != null && !present.equals(inherited.of(right)))
                    || (right != Right.READ && last != null && !last.equals(inherited.of(right)))) {
                return true;
            }
        }
        return wouldPublish(name, index, inherited.read()) || wouldLoseAbove(name, index, place);
    }

    private boolean wouldLoseAbove(Name name, int index, Name place) {
        for (Name above = state.rules().sourceOf(place);
                above != null;
                above = state.rules().sourceOf(above)) {
            Node node = state.namespace().find(above);
            if (node != null) {
                boolean mayGo = !node.isDirectory()
                        || (node.ephemeral() && node.owner() == null)
                        || (!node.ephemeral()
                                && !above.isAbove(request.name())
                                && history.at(above, history.indexAt(above, request.to()))
                                                .kind()
                                        != NodeKind.DIRECTORY);
                return mayGo && wouldLose(name, index, above);
            }
        }
        return false;
    }

    /** Divides the steps into transactions. Only the first one gets its contents. */
    private Reply divided() {
        List<RollbackStep> all = new ArrayList<>(deletions);
        all.addAll(writes);
        List<RollbackStep> listed = new ArrayList<>();
        int transactions = 0;
        int inFirst = 0;
        int steps = 0;
        long bytes = 0;
        for (int next = 0; next < all.size(); ) {
            // The steps of one name stay together, because the deletion can push out the version that the creation
            // needs.
            boolean isPair = next + 1 < all.size()
                    && all.get(next).name().equals(all.get(next + 1).name());
            List<RollbackStep> ofName = all.subList(next, next + (isPair ? 2 : 1));
            next += ofName.size();
            long size = ofName.stream().mapToLong(ReplySize::of).sum();
            if (transactions == 0
                    || steps + ofName.size() > MAX_IN_A_TRANSACTION
                    || bytes + size > ReplySize.PAGE_BYTES) {
                transactions++;
                steps = 0;
                bytes = 0;
            }
            steps += ofName.size();
            bytes += size;
            inFirst = transactions == 1 ? steps : inFirst;
            for (int i = 0; i < ofName.size() && listed.size() < MAX_LISTED; i++) {
                listed.add(transactions == 1 ? ofName.get(i) : ofName.get(i).withoutContent());
            }
        }
        kept.stream().limit(MAX_LISTED - listed.size()).forEach(listed::add);
        return new Reply.RollbackPlan(List.copyOf(listed), inFirst, all.size(), transactions);
    }
}
