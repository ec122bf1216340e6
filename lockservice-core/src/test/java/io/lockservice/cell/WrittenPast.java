package io.lockservice.cell;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Content;
import io.lockservice.api.Name;
import io.lockservice.api.NodeKind;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.history.FileVersion;
import io.lockservice.api.history.HistoryRule;
import io.lockservice.api.history.Moment;
import io.lockservice.api.history.RollbackStep;
import io.lockservice.cell.table.Node;
import io.lockservice.wire.Feature;
import io.lockservice.wire.Hash64;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Remembers all that a tree has ever held, and judges the cell's answers about its past. It reads only the nodes after each command, and
 * nothing of the cell's history. An answer may be "gone" unless the rules must keep the version, but it may never be wrong.
 * No reader sees a tree between the chunks of its deletion, so this class does not look at it then.
 */
public final class WrittenPast {
    private static final Held NOTHING = new Held(null, Content.EMPTY);
    private static final Written NEVER_WRITTEN = new Written(NOTHING, new When(0, 0), null);

    private final Name top;
    private final Consumer<String> fail;
    private final Map<Name, List<Written>> permanent = new TreeMap<>();

    /** Also the ephemeral nodes. If one becomes permanent, the cell may take it to have been so all along. */
    private final Map<Name, List<Written>> existing = new TreeMap<>();

    /** The rules from each revision on. */
    private final TreeMap<Long, Map<Name, HistoryRule>> rules = new TreeMap<>(Map.of(0L, Map.of()));

    /** The versions that an unfinished deletion may have replaced already. */
    private final List<Written> going = new ArrayList<>();

    private boolean hasNotes;
    private When now = new When(-1, 0);
    private When rulesChanged = new When(0, 0);

    private record Held(@Nullable NodeKind kind, Content content) {}

    private record When(long revision, long timeMs) {
        boolean isAfter(Moment moment) {
            return (moment.isTime() ? timeMs : revision) > moment.value();
        }
    }

    /** One version. */
    private static final class Written {
        private final Held held;
        private final When when;
        private final @Nullable String principal;

        /** Also those who have written the same content again. */
        private final Set<String> writers = new HashSet<>();

        private boolean hasReadAcl;
        private boolean mayBeGone;
        private long shortestKeepMs = Long.MAX_VALUE;

        /** When a deletion in chunks began to replace it. Its age can count from then. */
        private long goingSinceMs = Long.MAX_VALUE;

        /** From this revision on nobody may get it. */
        private long droppedAt = Long.MAX_VALUE;

        Written(Held held, When when, @Nullable String principal) {
            this.held = held;
            this.when = when;
            this.principal = principal;
            writers.add(String.valueOf(principal));
        }
    }

    /**
     * A past without any change yet.
     *
     * @param top the tree. Its ACLs must list nobody, and it must need no rule from above it
     * @param fail throws with this text
     */
    public WrittenPast(Name top, Consumer<String> fail) {
        this.top = top;
        this.fail = fail;
    }

    /** Looks at the state after a command. {@code call} and {@code reply} are null for the commands of the cell itself. */
    public void note(@Nullable ClientCall call, @Nullable Reply reply, StateMachine machine) {
        When when = new When(now.revision() + 1, machine.timeMs());
        now = new When(machine.revision(), machine.timeMs());
        if (now.revision() < when.revision()) {
            return;
        }
        hasNotes = machine.level().has(Feature.HISTORY_NOTES);
        going.clear();
        if (call != null && reply instanceof Reply.Done) {
            noteRequest(call.request(), when);
        }
        String principal = call == null ? null : ClientCall.nameOf(call.principal());
        machine.subtree(top).forEach(name -> existing.computeIfAbsent(name, first -> notYetWritten()));
        existing.forEach((name, all) -> {
            if (hasNotes
                    && machine.state().trees().all().stream()
                            .anyMatch(tree -> tree.deletes() && tree.range().covers(name))) {
                Written last = versionsOf(name).get(versionsOf(name).size() - 1);
                last.goingSinceMs = Math.min(last.goingSinceMs, now.timeMs());
                going.add(last);
                return;
            }
            Node node = machine.state().namespace().find(name);
            add(all, node, when, principal);
            if (add(versionsOf(name), node == null || node.ephemeral() ? null : node, when, principal)) {
                drop(name, mostOf(name, when.revision()));
                applyRule(name);
            }
        });
    }

    private void noteRequest(Request request, When when) {
        if (request instanceof Request.EraseHistory erase && isInTree(erase.name())) {
            drop(erase.name(), 0);
        } else if (request instanceof Request.SetHistoryRule set) {
            changeRule(set.rule().name(), set.rule(), when);
        } else if (request instanceof Request.RemoveHistoryRule remove) {
            changeRule(remove.name(), null, when);
        }
    }

    private void changeRule(Name name, @Nullable HistoryRule rule, When when) {
        if (isInTree(name)) {
            Map<Name, HistoryRule> changed = new HashMap<>(rules.lastEntry().getValue());
            if (rule == null) {
                changed.remove(name);
            } else {
                changed.put(name, rule);
            }
            rules.put(when.revision(), changed);
            rulesChanged = when;
            permanent.keySet().forEach(this::applyRule);
            if (hasNotes) {
                permanent.keySet().forEach(each -> drop(each, mostOf(each, when.revision())));
            }
        }
    }

    /** Returns whether the node is a new version. */
    private static boolean add(List<Written> all, @Nullable Node node, When when, @Nullable String principal) {
        Held held = node == null ? NOTHING : new Held(node.kind(), node.content());
        boolean isNew = !held.equals(all.get(all.size() - 1).held);
        if (isNew) {
            all.add(new Written(held, when, principal));
        }
        if (node != null) {
            Written last = all.get(all.size() - 1);
            last.hasReadAcl = node.acl().read() != null;
            last.writers.add(String.valueOf(node.stamp().modifiedBy()));
        }
        return isNew;
    }

    private void drop(Name name, int left) {
        List<Written> all = versionsOf(name);
        for (Written each : all.subList(0, Math.max(0, all.size() - 1 - left))) {
            each.mayBeGone = true;
            each.droppedAt = Math.min(each.droppedAt, now.revision());
        }
    }

    /** The leader may apply a rule at any time, even just after another has replaced it. */
    private void applyRule(Name name) {
        HistoryRule rule = ruleOf(name, now.revision());
        List<Written> all = versionsOf(name);
        for (int i = 0; i < all.size() - 1; i++) {
            Written each = all.get(i);
            each.mayBeGone |= rule == null || all.size() - 1 - i > rule.versions();
            if (rule != null && rule.keepMs() > 0) {
                each.shortestKeepMs = Math.min(each.shortestKeepMs, rule.keepMs());
            }
        }
    }

    /** The cell may have dropped the versions of {@code name} that were replaced up to a revision. */
    void mayForget(Name name, long revision) {
        List<Written> all = versionsOf(name);
        for (int i = 1; i < all.size() && all.get(i).when.revision() <= revision; i++) {
            all.get(i - 1).mayBeGone = true;
        }
    }

    /** A quota or the heap may have taken any version that was replaced so far. */
    public void mayForgetAll() {
        permanent.keySet().forEach(name -> mayForget(name, Long.MAX_VALUE));
        going.forEach(each -> each.mayBeGone = true);
    }

    /** Judges the reply to a read of the history, which the state of revision {@code asOf} has given. */
    public void judge(ClientCall call, Reply reply, long asOf) {
        if (call.request() instanceof Request.ReadVersion read) {
            judgeRead(read, call.principal(), reply, asOf);
        } else if (call.request() instanceof Request.PlanRollback plan) {
            judgePlan(plan, call.principal(), reply, asOf);
        } else if (reply instanceof Reply.Versions page) {
            page.versions().forEach(each -> judgeVersion(each, call.principal(), asOf));
            judgeList((Request.ListVersions) call.request(), call.principal(), page, asOf);
        }
    }

    private void judgeRead(Request.ReadVersion read, String principal, Reply reply, long asOf) {
        Name name = read.name();
        List<Written> all = versionsOf(name);
        int index = indexAt(all, read.moment(), asOf);
        Held told;
        if (reply instanceof Reply.OldFile file) {
            told = new Held(NodeKind.FILE, file.content());
            FileVersion version = file.version();
            judgeVersion(version, principal, asOf);
            check(
                    version.name().equals(name)
                            && version.checksum() == Hash64.fnv1a(file.content().bytes())
                            && !new When(version.revision(), version.timeMs()).isAfter(read.moment()),
                    read,
                    "gets the description of another version",
                    version);
        } else if (hasFailed(reply, ProblemCode.VERSION_GONE)) {
            boolean isJustBefore = index + 1 < all.size()
                    && read.moment()
                            .equals(Moment.ofRevision(all.get(index + 1).when.revision() - 1));
            boolean isKept = mustKeep(all, index - 1) || (isJustBefore && mustKeep(all, index));
            check(!isKept && !mustKnowAll(name, read.moment(), asOf), read, "must be kept", reply);
            return;
        } else if (hasFailed(reply, ProblemCode.PERMISSION_DENIED) && !ClientCall.isOperator(principal)) {
            return;
        } else if (hasFailed(reply, ProblemCode.NOT_A_FILE)) {
            told = new Held(NodeKind.DIRECTORY, Content.EMPTY);
        } else {
            check(hasFailed(reply, ProblemCode.NO_SUCH_NODE), read, "is refused", reply);
            told = NOTHING;
        }
        check(wasHeld(name, told, read.moment(), asOf), read, "gets what the name did not hold then", reply);
    }

    private void judgeVersion(FileVersion version, String principal, long asOf) {
        Moment moment = Moment.ofRevision(version.revision());
        List<Written> all = versionsOf(version.name());
        int index = indexAt(all, moment, asOf);
        Written written = all.get(index);
        boolean isCurrent = index == indexAt(all, Moment.ofRevision(asOf), asOf);
        boolean isExact =
                version.hasPrevious() || version.change() != FileVersion.Change.WRITTEN || mustKeep(all, index - 1);
        if (isExact) {
            check(
                    written.when.equals(new When(version.revision(), version.timeMs()))
                            && Objects.equals(written.principal, version.principal())
                            && version.isCurrent() == isCurrent,
                    version,
                    "is not the change of",
                    written.when + " by " + written.principal);
        } else if (written.held.equals(NOTHING)) {
            written = at(existing, version.name(), moment, asOf);
        }
        check(
                version.change() == FileVersion.Change.DELETED
                        ? written.held.equals(NOTHING)
                        : version.kind() == written.held.kind()
                                && version.length() == written.held.content().length()
                                && (version.kind() == NodeKind.DIRECTORY
                                        || version.checksum()
                                                == Hash64.fnv1a(
                                                        written.held.content().bytes())),
                version,
                "was in fact",
                written.held);
        check(
                isExact || version.principal() == null || written.writers.contains(version.principal()),
                version,
                "was written by",
                written.writers);
        check(written.droppedAt > asOf, version, "was dropped or erased in revision", written.droppedAt);
        check(isCurrent || maySee(written, principal), version, "had an ACL that does not list", principal);
    }

    /** A complete list has each change whose earlier version is kept. */
    private void judgeList(Request.ListVersions list, String principal, Reply.Versions page, long asOf) {
        if (list.deleted() || list.after() != null || page.next() != null || !ClientCall.isOperator(principal)) {
            return;
        }
        permanent.forEach((name, all) -> {
            for (int i = 1; i < all.size() && isAtOrBelow(name, list.name()); i++) {
                long revision = all.get(i).when.revision();
                check(
                        revision > asOf
                                || !mustKeep(all, i - 1)
                                || page.versions().stream()
                                        .anyMatch(each -> each.name().equals(name) && each.revision() == revision),
                        list,
                        "lacks the change of " + name + " in revision",
                        revision);
            }
        });
    }

    private void judgePlan(Request.PlanRollback request, String principal, Reply reply, long asOf) {
        if (!(reply instanceof Reply.RollbackPlan plan)) {
            check(
                    !hasFailed(reply, ProblemCode.VERSION_GONE) || !mustKnowAll(request.name(), request.to(), asOf),
                    request,
                    "needs only versions that must be kept",
                    reply);
            return;
        }
        Map<Name, Held> planned = new HashMap<>();
        for (RollbackStep step : plan.steps()) {
            check(isAtOrBelow(step.name(), request.name()), request, "leaves its tree", step);
            if (step.action() == RollbackStep.Action.DELETE) {
                planned.put(step.name(), NOTHING);
            } else if (step.action() != RollbackStep.Action.KEEP) {
                Held held = new Held(step.kind(), Objects.requireNonNullElse(step.content(), Content.EMPTY));
                planned.put(step.name(), held);
                Written then = at(permanent, step.name(), request.to(), asOf);
                check(
                        wasHeld(step.name(), held, Moment.ofRevision(step.revision()), asOf)
                                && then.droppedAt > asOf
                                && maySee(then, principal),
                        request,
                        "has a version that is wrong, dropped or protected",
                        step);
            }
        }
        Moment latest = Moment.ofRevision(asOf);
        compareTree(request, plan, asOf, name -> planned.getOrDefault(name, at(permanent, name, latest, asOf).held));
    }

    /**
     * Judges the tree just after the last transaction of a plan, which the state of revision {@code asOf} has given. Leaves out what
     * others have changed since, before the transaction's {@code revision}.
     */
    public void judgeResult(Request.PlanRollback request, Reply.RollbackPlan plan, long asOf, long revision) {
        compareTree(request, plan, asOf, name -> {
            boolean isChanged = at(permanent, name, Moment.ofRevision(revision - 1), revision)
                            .when
                            .revision()
                    > asOf;
            return at(
                            permanent,
                            name,
                            isChanged ? request.to() : Moment.ofRevision(revision),
                            isChanged ? asOf : revision)
                    .held;
        });
    }

    /** A rollback leaves alone what keeps no history, and the new nodes that it says it keeps. */
    private void compareTree(
            Request.PlanRollback request, Reply.RollbackPlan plan, long asOf, Function<Name, Held> result) {
        Name from = request.name();
        Moment latest = Moment.ofRevision(asOf);
        // A file can have children, as a znode has. One that has none now is rolled back by itself.
        boolean isTree = at(existing, from, latest, asOf).held.kind() == NodeKind.DIRECTORY
                || at(permanent, from, request.to(), asOf).held.kind() == NodeKind.DIRECTORY
                || plan.steps().stream().anyMatch(step -> from.isAbove(step.name()))
                || existing.keySet().stream()
                        .anyMatch(name -> from.isAbove(name)
                                && at(existing, name, latest, asOf).held.kind() != null);
        for (Name name : permanent.keySet()) {
            if (name.equals(from) || (isTree && from.isAbove(name) && mostOf(name, asOf) > 0)) {
                boolean isKept = plan.steps().stream()
                        .anyMatch(step -> step.action() == RollbackStep.Action.KEEP
                                && step.name().equals(name));
                Held held = isKept ? NOTHING : result.apply(name);
                if (!wasHeld(name, held, request.to(), asOf)) {
                    fail.accept(request + " gives " + name + " " + held + ", which it did not hold then: " + plan);
                }
            }
        }
    }

    private boolean wasHeld(Name name, Held held, Moment moment, long asOf) {
        return held.equals(at(permanent, name, moment, asOf).held)
                || held.equals(at(existing, name, moment, asOf).held);
    }

    private boolean mustKeep(List<Written> all, int index) {
        return index >= 0
                && index + 1 < all.size()
                && !all.get(index).mayBeGone
                && now.timeMs()
                                - Math.min(
                                        all.get(index).goingSinceMs,
                                        all.get(index + 1).when.timeMs())
                        < all.get(index).shortestKeepMs;
    }

    /** Whether the name has kept a history since {@code moment}, and the tree has lost no change since. */
    private boolean mustKnowAll(Name name, Moment moment, long asOf) {
        if (rulesChanged.isAfter(moment) || rulesChanged.revision() > asOf || mostOf(name, asOf) == 0) {
            return false;
        }
        for (List<Written> all : permanent.values()) {
            for (int i = all.size() - 1; i > 0 && all.get(i).when.isAfter(moment); i--) {
                if (!mustKeep(all, i - 1)) {
                    return false;
                }
            }
        }
        return true;
    }

    private static boolean maySee(Written written, String principal) {
        return !written.hasReadAcl || ClientCall.isOperator(principal);
    }

    private int mostOf(Name name, long asOf) {
        HistoryRule rule = ruleOf(name, asOf);
        return rule == null ? 0 : rule.versions();
    }

    private @Nullable HistoryRule ruleOf(Name name, long asOf) {
        Map<Name, HistoryRule> then =
                Objects.requireNonNull(rules.floorEntry(asOf)).getValue();
        HistoryRule rule = null;
        for (Name at = name; at != null && rule == null; at = at.parent()) {
            rule = then.get(at);
        }
        return rule;
    }

    private List<Written> versionsOf(Name name) {
        return permanent.computeIfAbsent(name, first -> notYetWritten());
    }

    private static List<Written> notYetWritten() {
        return new ArrayList<>(List.of(new Written(NOTHING, new When(0, 0), null)));
    }

    private static Written at(Map<Name, List<Written>> names, Name name, Moment moment, long asOf) {
        List<Written> all = names.get(name);
        return all == null ? NEVER_WRITTEN : all.get(indexAt(all, moment, asOf));
    }

    private static int indexAt(List<Written> all, Moment moment, long asOf) {
        int index = all.size() - 1;
        while (index > 0
                && (all.get(index).when.isAfter(moment) || all.get(index).when.revision() > asOf)) {
            index--;
        }
        return index;
    }

    private boolean isInTree(Name name) {
        return isAtOrBelow(name, top);
    }

    private static boolean isAtOrBelow(Name name, Name above) {
        return name.equals(above) || above.isAbove(name);
    }

    private static boolean hasFailed(Reply reply, ProblemCode code) {
        return reply instanceof Reply.Failed failed && failed.problem().code() == code;
    }

    private void check(boolean holds, Object what, String otherwise, Object detail) {
        if (!holds) {
            fail.accept(what + " " + otherwise + ": " + detail);
        }
    }
}
