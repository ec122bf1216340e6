package io.lockservice.cell.history;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Content;
import io.lockservice.api.Name;
import io.lockservice.api.NamedAcls;
import io.lockservice.api.SessionOwner;
import io.lockservice.api.event.EventPosition;
import io.lockservice.api.history.HistoryRule;
import io.lockservice.api.history.Moment;
import io.lockservice.cell.table.Acl;
import io.lockservice.cell.table.HeapLimit;
import io.lockservice.cell.table.Namespace;
import io.lockservice.cell.table.Node;
import io.lockservice.cell.table.Table;
import io.lockservice.check.Check;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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

    /** How many versions one command drops for the heap, so that it is short also when the limit has just fallen. */
    private static final int MOST_DROPPED = 10_000;

    private final Namespace namespace;
    private final HeapLimit limit;
    private final HistoryRules rules = new HistoryRules();
    private final PastVersions versions = new PastVersions();
    private final Horizons horizons;

    public History(Namespace namespace, HeapLimit limit) {
        this.namespace = namespace;
        this.limit = limit;
        horizons = new Horizons(namespace, versions);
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

    public List<Table> tables() {
        return List.of(rules, versions, horizons);
    }

    /** Sets the default rules, unless the history has begun already. */
    public void begin(Mark now) {
        if (!rules.hasBegun()) {
            rules.begin();
            for (String directory : List.of(NamedAcls.DIRECTORY, SETTINGS)) {
                setRule(new HistoryRule(namespace.root().child(directory), DEFAULT_VERSIONS, 0), now);
            }
        }
    }

    /** Adds or replaces a rule. */
    public void setRule(HistoryRule rule, Mark now) {
        Mark began = began(rule.name()).min(now);
        rules.put(rule);
        noteStart(rule.name(), began);
    }

    /** Removes a rule, so that the one above counts. */
    public void removeRule(Name name, Mark now) {
        Mark began = began(name).min(now);
        rules.remove(name);
        noteStart(name, began);
    }

    private void noteStart(Name name, Mark began) {
        if (rules.versionsFor(name) > 0) {
            horizons.begin(name, began);
        }
    }

    private Mark began(Name name) {
        HistoryRule rule = rules.ruleFor(name);
        return rule == null || rule.versions() == 0 ? Mark.NEVER : horizons.began(name, rule.name());
    }

    /**
     * Keeps what a command has replaced.
     *
     * @param before the nodes that it has touched, as they were before
     * @param principal of the command; null for those of the cell
     */
    public void record(Map<Name, Optional<Node>> before, Mark now, @Nullable String principal) {
        before.forEach((name, was) -> record(name, was.orElse(null), namespace.find(name), now, principal));
        before.forEach((name, was) -> {
            if (was.isPresent()) {
                horizons.removed(name, was.get().acl().read());
            }
        });
        for (int i = 0;
                i < MOST_DROPPED && limit.bytes() > 0 && versions.heapBytes() > limit.bytes() / HEAP_SHARE;
                i++) {
            // So one team's flood of writes does not cost the others their history.
            drop(
                    Check.present(versions.oldestOfLargestOwner(), "only versions take heap")
                            .name(),
                    1);
        }
    }

    private void record(Name name, @Nullable Node before, @Nullable Node after, Mark now, @Nullable String principal) {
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
            versions.drop(name, beyond);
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
        versions.drop(name, count);
        if (versions.of(name).isEmpty()) {
            Node node = namespace.find(name);
            String readAcl = (node == null ? last.version().acl() : node.acl()).read();
            if (rules.versionsFor(name) > 0) {
                horizons.lose(name, last.until(), readAcl);
            }
            horizons.removed(name, readAcl);
        }
    }

    /** What a name holds now. */
    public Version current(Name name) {
        return version(name, permanent(namespace.find(name)));
    }

    /** What has replaced {@code past}. */
    public Version after(PastVersion past) {
        List<PastVersion> all = versions.of(past.name());
        int next = versions.indexOf(past) + 1;
        return next < all.size() ? all.get(next).version() : current(past.name());
    }

    /** What a name held at {@code moment}, or null if that is not known. */
    public @Nullable Version at(Name name, Moment moment) {
        List<PastVersion> all = versions.of(name);
        int index = all.size();
        while (index > 0 && all.get(index - 1).until().isAfter(moment)) {
            index--;
        }
        Version found = index < all.size() ? all.get(index).version() : current(name);
        return hasBegun(name, found, moment) ? found : null;
    }

    /** Whether {@code version} is known to have begun by {@code moment}. A write without a time was at some time before the history began. */
    public boolean hasBegun(Name name, Version version, Moment moment) {
        boolean isUndated = moment.isTime() && version.since().timeMs() == 0;
        return !(isUndated ? began(name) : version.since()).isAfter(moment);
    }

    /** From when on every child of {@code directory} that has changed has versions. */
    public Mark completeIn(Name directory) {
        return began(directory).max(horizons.lostIn(directory));
    }

    /** The version that follows all that the name has, and whose node is {@code node}. */
    private Version version(Name name, @Nullable Node node) {
        List<PastVersion> all = versions.of(name);
        Mark since;
        String author;
        if (!all.isEmpty()) {
            since = all.get(all.size() - 1).until();
            author = all.get(all.size() - 1).replacedBy();
        } else {
            Mark horizon = began(name).max(horizons.lostIn(name.parent()));
            since = node == null ? horizon : horizon.min(lastWrite(node));
            author = node == null || node.stamp().modifiedAt() > horizon.timeMs()
                    ? null
                    : node.stamp().modifiedBy();
        }
        return node == null
                ? new Version(null, Content.EMPTY, 0, Acl.OPEN, since, author)
                : new Version(node.kind(), node.content(), node.checksum(), node.acl(), since, author);
    }

    /** A node does not know the revision of its content. Its lock and its ACLs can make this one later. */
    private static Mark lastWrite(Node node) {
        boolean isFirst = node.isDirectory() || node.contentGeneration() == 1;
        return new Mark(
                isFirst ? node.instance() : node.modifiedRevision(),
                node.stamp().modifiedAt());
    }
}
