package io.lockservice.cell.history;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Content;
import io.lockservice.api.Name;
import io.lockservice.api.NamedAcls;
import io.lockservice.api.SessionOwner;
import io.lockservice.api.event.EventPosition;
import io.lockservice.api.history.HistoryRule;
import io.lockservice.api.history.Moment;
import io.lockservice.cell.history.DeletionChunks.Chunk;
import io.lockservice.cell.table.Acl;
import io.lockservice.cell.table.AclRules;
import io.lockservice.cell.table.HeapLimit;
import io.lockservice.cell.table.Namespace;
import io.lockservice.cell.table.Node;
import io.lockservice.cell.table.Table;
import io.lockservice.check.Check;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps what each command replaces, and tells what a name held at a past moment. It compares the nodes before and after a command, so no
 * kind of write can forget it. It keeps to the number of versions and to its share of the heap. All other limits depend on clocks or
 * settings, so the leader applies them, see {@code HistoryTrimmer}.
 */
public final class History {
    /** The directory in the root from which Spring applications read their settings. */
    private static final String SETTINGS = "config";

    private static final int DEFAULT_VERSIONS = 20;

    /** The versions take at most this part of the {@link HeapLimit}. */
    public static final int HEAP_SHARE = 8;

    /** How many versions one command drops for the heap or a rule, so that it is short also when a limit has just fallen. */
    private static final int MAX_DROPPED = 10_000;

    /** A name loses its history rather than get more {@link PastVersion#laterAcls}. */
    private static final int MAX_LATER_ACLS = 8;

    private final Namespace namespace;
    private final HeapLimit limit;
    private final HistoryScope scope = new HistoryScope();
    private final HistoryRules rules = new HistoryRules(scope);
    private final PastVersions versions = new PastVersions(scope);
    private final DeletionChunks chunks = new DeletionChunks();
    private final ClockDoubts doubts = new ClockDoubts(versions);
    private final Horizons horizons;

    public History(Namespace namespace, HeapLimit limit) {
        this.namespace = namespace;
        this.limit = limit;
        horizons = new Horizons(namespace, versions, scope);
    }

    /** Selects at least the names whose changes {@link #record} and {@link #protect} must be told. */
    public Predicate<Name> scope() {
        return scope;
    }

    public HistoryRules rules() {
        return rules;
    }

    public PastVersions versions() {
        return versions;
    }

    public Horizons horizons() {
        return horizons;
    }

    public DeletionChunks chunks() {
        return chunks;
    }

    public ClockDoubts doubts() {
        return doubts;
    }

    public List<Table> tables() {
        return List.of(rules, versions, horizons, chunks, doubts);
    }

    /** Sets the default rules, unless the history has begun already. */
    public void begin(RevisionAndTime now) {
        if (!rules.hasBegun()) {
            rules.begin();
            for (String directory : List.of(NamedAcls.DIRECTORY, SETTINGS)) {
                setRule(new HistoryRule(namespace.root().child(directory), DEFAULT_VERSIONS, 0), now);
            }
        }
    }

    /** Adds or replaces a rule. */
    public void setRule(HistoryRule rule, RevisionAndTime now) {
        RevisionAndTime began = began(rule.name()).min(now);
        rules.put(rule);
        noteStart(rule.name(), began);
    }

    /** Removes a rule, so that the one above counts. */
    public void removeRule(Name name, RevisionAndTime now) {
        RevisionAndTime began = began(name).min(now);
        rules.remove(name);
        noteStart(name, began);
    }

    private void noteStart(Name name, RevisionAndTime began) {
        if (rules.versionsFor(name) > 0) {
            horizons.begin(name, began);
        }
    }

    private RevisionAndTime began(Name name) {
        HistoryRule rule = rules.ruleFor(name);
        return rule == null || rule.versions() == 0 ? RevisionAndTime.NEVER : horizons.began(name, rule.name());
    }

    /**
     * Keeps what a command has replaced.
     *
     * @param before the nodes that it has touched, as they were before
     * @param principal of the command; null for those of the cell
     */
    public void record(Map<Name, Optional<Node>> before, RevisionAndTime now, @Nullable String principal) {
        before.forEach((name, was) -> record(name, was.orElse(null), namespace.find(name), now, principal));
        before.forEach((name, was) -> {
            if (was.isPresent()) {
                horizons.removed(name, was.get().acl().read());
            }
        });
    }

    /** Lets the ACL of a node that {@code revision} has deleted go on protecting the versions at and below its name. */
    public void protect(Name deleted, String readAcl, long revision, AclRules aclRules) {
        for (Name name : aclRules.withoutOwnRule(deleted, namesAt(deleted))) {
            List<PastVersion> all = versions.of(name);
            PastVersion last = all.getLast();
            long replacedIn = last.position().revision();
            // Readers obey the ACL with which a node was deleted anyway. Until this deletion, only that one has
            // counted.
            boolean hasItsOwn = permanent(namespace.find(name)) == null
                    && (replacedIn == revision
                            || chunks.isUnfinished(replacedIn)
                            || readAcl.equals(last.version().acl().read()));
            if (!hasItsOwn && !last.laterAcls().contains(readAcl)) {
                versions.replaceNewest(last.protectedBy(readAcl));
                if (last.laterAcls().size() == MAX_LATER_ACLS) {
                    erase(name);
                }
            }
        }
    }

    /** The names at and below {@code top} that have versions. */
    private List<Name> namesAt(Name top) {
        List<Name> names = new ArrayList<>(versions.namesBelow(top));
        if (!versions.of(top).isEmpty()) {
            names.add(top);
        }
        return names;
    }

    /** The command that was just recorded is a chunk of the deletion of {@code top}. */
    public void noteChunk(Name top, RevisionAndTime now, boolean isLast) {
        if (isLast) {
            List<Chunk> earlier = chunks.all().stream()
                    .filter(each -> each.end() == null && each.top().equals(top))
                    .toList();
            for (Chunk each : earlier) {
                chunks.put(new Chunk(each.revision(), top, now));
                forgetIfEmptyChunk(each.revision());
            }
            if (!earlier.isEmpty()) {
                horizons.postpone(top, earlier.getFirst().revision(), now);
            }
        } else if (!versions.replacedIn(now.revision()).isEmpty()) {
            chunks.put(new Chunk(now.revision(), top, null));
        }
    }

    private void forgetIfEmptyChunk(long revision) {
        if (chunks.endOf(revision) != null && versions.replacedIn(revision).isEmpty()) {
            chunks.remove(revision);
        }
    }

    /** When clients saw that a version was replaced. */
    public RevisionAndTime until(PastVersion past) {
        RevisionAndTime end = chunks.endOf(past.position().revision());
        return end == null ? past.until() : end;
    }

    /** Drops versions if they exceed their share of the heap. Each command ends with this. */
    public void fitHeap() {
        for (int i = 0;
                i < MAX_DROPPED && limit.bytes() > 0 && versions.heapBytes() > limit.bytes() / HEAP_SHARE;
                i++) {
            // So one team's flood of writes does not cost the others their history.
            drop(
                    Check.present(versions.oldestOfLargestOwner(), "only versions take heap")
                            .name(),
                    1);
        }
    }

    private void record(
            Name name, @Nullable Node before, @Nullable Node after, RevisionAndTime now, @Nullable String principal) {
        Node was = permanent(before);
        Node is = permanent(after);
        Node either = was == null ? is : was;
        if (either == null || (was != null && is != null && isSame(was, is))) {
            return;
        }
        int most = rules.versionsFor(name);
        if (most > 0) {
            // No quota of a principal applies to an operator's write.
            String owner =
                    principal != null && ClientCall.isOperator(principal) ? SessionOwner.ANONYMOUS : either.creator();
            String author = principal == null ? null : ClientCall.nameOf(principal);
            versions.add(new PastVersion(
                    name, version(name, was), versions.next(now.revision()), now.timeMs(), author, owner));
        }
        // A name that keeps a history has versions afterwards, so no horizon moves.
        int beyond = versions.of(name).size() - most;
        if (beyond > 0) {
            dropOldest(name, beyond);
        }
    }

    private static @Nullable Node permanent(@Nullable Node node) {
        return node == null || node.ephemeral() ? null : node;
    }

    private static boolean isSame(Node one, Node other) {
        return one.kind() == other.kind()
                && one.checksum() == other.checksum()
                && one.content().equals(other.content());
    }

    /** Drops all versions of a name. */
    public void erase(Name name) {
        drop(name, versions.of(name).size());
    }

    /** Drops the version at {@code position}, if it is still there, and the older ones of its name. */
    public void forget(EventPosition position) {
        PastVersion past = versions.byAge().get(position);
        if (past != null) {
            drop(past.name(), versions.indexOf(past) + 1);
        }
    }

    private void drop(Name name, int count) {
        if (count == 0) {
            return;
        }
        PastVersion last = versions.of(name).get(count - 1);
        RevisionAndTime until = until(last);
        dropOldest(name, count);
        if (versions.of(name).isEmpty()) {
            Node node = namespace.find(name);
            String readAcl = (node == null ? last.version().acl() : node.acl()).read();
            if (node == null && !last.laterAcls().isEmpty()) {
                readAcl = last.laterAcls().getLast();
            }
            if (rules.versionsFor(name) > 0) {
                horizons.lose(name, until, readAcl);
            }
            horizons.removed(name, readAcl);
        }
    }

    private void dropOldest(Name name, int count) {
        List<PastVersion> oldest = List.copyOf(versions.of(name).subList(0, count));
        versions.drop(name, count);
        oldest.forEach(past -> forgetIfEmptyChunk(past.position().revision()));
    }

    /** How many of a name's oldest versions its rule no longer keeps. They wait for the leader to drop them, and nobody reads them. */
    public int beyondRule(Name name, long nowMs) {
        List<PastVersion> all = versions.of(name);
        HistoryRule rule = rules.ruleFor(name);
        if (rule == null) {
            return all.size();
        }
        int tooMany = Math.max(0, all.size() - rule.versions());
        for (int count = all.size(); rule.keepMs() > 0 && count > tooMany; count--) {
            if (nowMs - all.get(count - 1).replacedAt() >= rule.keepMs()) {
                return count;
            }
        }
        return tooMany;
    }

    /** Drops the versions at and below {@code top} that are {@link #beyondRule}. Returns false, and drops none, if they are too many. */
    public boolean dropBeyondRules(Name top, long nowMs) {
        List<Name> names = namesAt(top).stream()
                .filter(name -> beyondRule(name, nowMs) > 0)
                .limit(MAX_DROPPED + 1)
                .toList();
        if (names.stream().mapToLong(name -> beyondRule(name, nowMs)).sum() > MAX_DROPPED) {
            return false;
        }
        names.forEach(name -> drop(name, beyondRule(name, nowMs)));
        return true;
    }

    /** What a name holds now. */
    public NodeVersion current(Name name) {
        return version(name, permanent(namespace.find(name)));
    }

    /** What has replaced {@code past}. */
    public NodeVersion after(PastVersion past) {
        return at(past.name(), versions.indexOf(past) + 1);
    }

    /** The version of a name that has {@code index} older ones. The last one is what the name holds now. */
    public NodeVersion at(Name name, int index) {
        List<PastVersion> all = versions.of(name);
        return index < all.size() ? all.get(index).version() : current(name);
    }

    /** The index of the oldest version that was not yet replaced at {@code moment}. */
    public int indexAt(Name name, Moment moment) {
        List<PastVersion> all = versions.of(name);
        int index = all.size();
        while (index > 0 && until(all.get(index - 1)).isAfter(moment)) {
            index--;
        }
        return index;
    }

    /** What a name held at {@code moment}, or null if that is not known, or no longer kept at {@code nowMs}. */
    public @Nullable NodeVersion at(Name name, Moment moment, long nowMs) {
        int index = indexAt(name, moment);
        NodeVersion found = at(name, index);
        return index >= beyondRule(name, nowMs) && hasBegun(name, found, moment) ? found : null;
    }

    /** Whether {@code version} is known to have begun by {@code moment}. A write without a time was at some time before the history began. */
    public boolean hasBegun(Name name, NodeVersion version, Moment moment) {
        boolean isUndated = moment.isTime() && version.since().timeMs() == 0;
        return !(isUndated ? began(name) : version.since()).isAfter(moment);
    }

    /** From when on every child of {@code directory} that has changed has versions. */
    public RevisionAndTime completeIn(Name directory) {
        return began(directory).max(horizons.lostIn(directory));
    }

    /** The version that follows all that the name has, and whose node is {@code node}. */
    private NodeVersion version(Name name, @Nullable Node node) {
        List<PastVersion> all = versions.of(name);
        RevisionAndTime since;
        String author;
        if (!all.isEmpty()) {
            since = until(all.getLast());
            author = all.getLast().replacedBy();
        } else {
            RevisionAndTime horizon = began(name).max(horizons.lostIn(name.parent()));
            since = node == null ? horizon : horizon.min(lastWrite(node));
            author = node == null || node.stamp().modifiedAt() > horizon.timeMs()
                    ? null
                    : node.stamp().modifiedBy();
        }
        return node == null
                ? new NodeVersion(null, Content.EMPTY, 0, Acl.OPEN, since, author)
                : new NodeVersion(node.kind(), node.content(), node.checksum(), node.acl(), since, author);
    }

    /** A node does not know the revision of its content. Its lock and its ACLs can make this one later. */
    private static RevisionAndTime lastWrite(Node node) {
        boolean isFirst = node.isDirectory() || node.contentGeneration() == 1;
        return new RevisionAndTime(
                isFirst ? node.instance() : node.modifiedRevision(),
                node.stamp().modifiedAt());
    }
}
