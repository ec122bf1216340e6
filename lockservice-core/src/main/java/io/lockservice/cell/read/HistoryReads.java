package io.lockservice.cell.read;

import io.lockservice.api.Name;
import io.lockservice.api.NodeKind;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.event.EventPosition;
import io.lockservice.api.history.FileVersion;
import io.lockservice.api.history.Moment;
import io.lockservice.cell.acl.Rights;
import io.lockservice.cell.history.History;
import io.lockservice.cell.history.PastVersion;
import io.lockservice.cell.history.Version;
import io.lockservice.cell.state.State;
import io.lockservice.cell.table.Node;
import io.lockservice.check.Check;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Answers one caller's reads of the history. The caller gets a version only if it may read the name now, and the ACL of that version lists it. */
final class HistoryReads {
    /** How many versions one page looks at. */
    private static final int MOST_EXAMINED = 5_000;

    private final State state;
    private final History history;
    private final Rights rights;
    private final String principal;

    HistoryReads(State state, Rights rights, String principal) {
        this.state = state;
        this.history = state.history();
        this.rights = rights;
        this.principal = principal;
    }

    Reply rules() {
        return new Reply.HistoryRules(history.rules().all().stream()
                .filter(rule -> rights.maySee(rule.name(), principal))
                .toList());
    }

    Reply list(Request.ListVersions request) {
        Name top = request.name();
        Node node = state.namespace().find(top);
        List<PastVersion> own = history.versions().of(top);
        boolean isTree = (node != null && node.isDirectory())
                || !history.versions().namesBelow(top).isEmpty();
        if (node == null && own.isEmpty() && !isTree) {
            return new Reply.Failed(unknownName(top));
        }
        List<FileVersion> found = new ArrayList<>();
        EventPosition reached = Objects.requireNonNullElse(request.after(), EventPosition.after(Long.MAX_VALUE));
        Iterator<PastVersion> older = newestFirst(top, reached);
        for (int examined = 0;
                older.hasNext() && examined < MOST_EXAMINED && found.size() < request.limit();
                examined++) {
            PastVersion past = older.next();
            reached = past.position();
            FileVersion made = top.equals(past.name()) || top.isAbove(past.name()) ? madeBy(past) : null;
            if (made != null && (!request.deleted() || isDeletedFile(made))) {
                found.add(made);
            }
        }
        boolean hasMore = older.hasNext();
        Version oldest = own.isEmpty() ? history.current(top) : own.get(0).version();
        if (!hasMore && !isTree && !request.deleted() && oldest.kind() != null && maySee(top, oldest)) {
            hasMore = found.size() >= request.limit();
            if (!hasMore) {
                found.add(shown(top, FileVersion.Change.WRITTEN, oldest.kind(), oldest, own.isEmpty(), false));
            }
        }
        return new Reply.Versions(history.rules().ruleFor(top), List.copyOf(found), hasMore ? reached : null);
    }

    /** The versions before a position. For a large tree they include those of other names. */
    private Iterator<PastVersion> newestFirst(Name top, EventPosition before) {
        List<PastVersion> few = new ArrayList<>(history.versions().of(top));
        for (Name name : history.versions().namesBelow(top)) {
            few.addAll(history.versions().of(name));
            if (few.size() > MOST_EXAMINED) {
                return history.versions()
                        .byAge()
                        .headMap(before, false)
                        .descendingMap()
                        .values()
                        .iterator();
            }
        }
        return few.stream()
                .filter(past -> past.position().compareTo(before) < 0)
                .sorted(Comparator.comparing(PastVersion::position).reversed())
                .iterator();
    }

    private static boolean isDeletedFile(FileVersion version) {
        return version.isCurrent() && version.change() == FileVersion.Change.DELETED && version.kind() == NodeKind.FILE;
    }

    /** The version that has replaced {@code past}, or null if the caller may not see it. */
    private @Nullable FileVersion madeBy(PastVersion past) {
        Name name = past.name();
        Version before = past.version();
        Version after = history.after(past);
        // A deletion tells about the node that has gone.
        Version told = after.kind() == null ? before : after;
        if (!maySee(name, told)) {
            return null;
        }
        FileVersion.Change change = after.kind() == null
                ? FileVersion.Change.DELETED
                : before.kind() == after.kind() ? FileVersion.Change.WRITTEN : FileVersion.Change.CREATED;
        boolean isCurrent =
                history.versions().indexOf(past) == history.versions().of(name).size() - 1;
        NodeKind kind = Check.present(told.kind(), "a change has a node before or after it");
        return shown(name, change, kind, after, isCurrent, maySee(name, before));
    }

    private static FileVersion shown(
            Name name,
            FileVersion.Change change,
            NodeKind kind,
            Version version,
            boolean isCurrent,
            boolean hasPrevious) {
        return new FileVersion(
                name,
                change,
                kind,
                version.since().revision(),
                version.since().timeMs(),
                version.author(),
                version.content().length(),
                version.checksum(),
                isCurrent,
                hasPrevious);
    }

    Reply read(Request.ReadVersion request) {
        Name name = request.name();
        Version version = history.at(name, request.moment());
        Problem problem = inFuture(request.moment());
        if (problem != null || version == null) {
            return new Reply.Failed(problem == null ? gone(name) : problem);
        } else if (!maySee(name, version)) {
            return new Reply.Failed(new Problem(
                    ProblemCode.PERMISSION_DENIED,
                    "the ACL that '" + name + "' had then does not let '" + principal + "' read it; ask an operator"));
        } else if (version.kind() == null) {
            return new Reply.Failed(new Problem(
                    ProblemCode.NO_SUCH_NODE,
                    "there was no permanent file '" + name + "' then; lockctl history lists its versions"));
        } else if (version.kind() == NodeKind.DIRECTORY) {
            return new Reply.Failed(Queries.notAFile(name));
        }
        List<PastVersion> all = history.versions().of(name);
        PastVersion before = all.stream()
                .filter(past -> past.until().equals(version.since()))
                .findFirst()
                .orElse(null);
        FileVersion shown = before == null
                ? shown(name, FileVersion.Change.WRITTEN, NodeKind.FILE, version, all.isEmpty(), false)
                : Check.present(madeBy(before), "the caller may see the version");
        return new Reply.OldFile(shown, version.content());
    }

    boolean maySee(Name name, Version version) {
        return rights.maySee(name, version.acl().read(), principal);
    }

    /** A time in the future is harmless, because clocks differ. A revision there is from another cell, or a mistake. */
    @Nullable
    Problem inFuture(Moment moment) {
        return moment.isTime() || moment.value() <= state.revision()
                ? null
                : Problem.badField(
                        "revision",
                        "the cell is at revision " + state.revision() + ", and has not reached " + moment.value()
                                + "; lockctl history lists the revisions");
    }

    /** The refusal of a version that is not kept, of a name that the caller may read. */
    Problem gone(Name name) {
        String why;
        if (!history.rules().hasBegun()) {
            why = "the cell keeps no history until its upgrade is finished; run lockctl upgrade finish";
        } else if (history.rules().versionsFor(name) == 0) {
            why = "it keeps no history; lockctl history keep turns that on for later changes";
        } else {
            why =
                    "it was dropped or erased, or is from before the history began; lockctl history lists the versions that are kept";
        }
        return new Problem(ProblemCode.VERSION_GONE, "the cell does not have that version of '" + name + "': " + why);
    }

    /** The refusal for a name that has no node, no versions and nothing below it. */
    static Problem unknownName(Name name) {
        return new Problem(
                ProblemCode.NO_SUCH_NODE, "there is no node '" + name + "', and it has no history; check the name");
    }
}
