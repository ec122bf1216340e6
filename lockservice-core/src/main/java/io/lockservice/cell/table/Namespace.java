package io.lockservice.cell.table;

import io.lockservice.api.JobFile;
import io.lockservice.api.Name;
import io.lockservice.check.Check;
import io.lockservice.request.NameRange;
import io.lockservice.wire.WireException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All nodes, by name. Almost every command looks up several, and few create or remove one, so there is a hash table besides the
 * names in order, in which everything below a node is contiguous. Also indexes the locks in use.
 */
public final class Namespace implements Table {
    /** The character after '/'. A node's name followed by it sorts directly after everything below the node. */
    private static final String BEYOND = "0";

    private static final int MAX_UNSUMMED = 1_000;

    private final Name root;
    /** Only looked up, and iterated where the order does not matter. */
    private final Map<Name, Node> nodes = new HashMap<>();

    private NavigableSet<Name> names = new TreeSet<>();

    /** The names that {@link #load} has added, in order. */
    private List<Name> loaded = new ArrayList<>(0);

    private final TreeSet<Name> locksInUse = new TreeSet<>();
    private final TreeSet<Name> contended = new TreeSet<>();
    private final TreeSet<Name> grantable = new TreeSet<>();
    private final TreeSet<Name> emptied = new TreeSet<>();
    private final TreeSet<Name> jobs = new TreeSet<>();

    /** How many queues have each length above 0. */
    private final TreeMap<Integer, Integer> queueLengths = new TreeMap<>();

    private long holds;

    /** The sum of the hashes of all nodes, as of the time when {@link #unsummed} was empty. */
    private long sum;

    /**
     * The nodes that have changed since {@link #sum} was computed, each with the hash that the sum still contains; 0 for a new
     * node. The sum is updated late because it is rarely needed, and some nodes change all the time.
     */
    private final Map<Name, Long> unsummed = new HashMap<>();

    private long heapBytes;
    private final OwnerBytes owners = new OwnerBytes();
    private final Totals totals = new Totals();
    private int restricted;
    private @Nullable Copy copy;
    private NodeObserver observer = NodeObserver.NONE;

    /** The notes that were begun and not ended, the innermost last. */
    private final List<Notes> undo = new ArrayList<>(2);

    /** The last result of {@link #parentOf}. */
    private Name lastParent;

    /** The old values of the nodes that have changed, as far as they are {@code wanted}. */
    private static final class Notes {
        private final Predicate<Name> wanted;
        private Map<Name, Optional<Node>> originals = Map.of();

        Notes(Predicate<Name> wanted) {
            this.wanted = wanted;
        }

        void changed(Name name, @Nullable Node was) {
            if (wanted.test(name)) {
                originals = originals.isEmpty() ? new LinkedHashMap<>() : originals;
                originals.putIfAbsent(name, Optional.ofNullable(was));
            }
        }
    }

    /** A namespace that contains only the root directory. */
    public Namespace(String cell) {
        root = Name.root(cell);
        lastParent = root;
        put(Node.directory(root, null, 0));
    }

    /** Tells {@code told} about all changes from now on, in place of the observer before. */
    public void observe(NodeObserver told) {
        observer = told;
    }

    /** See {@link NodeObserver#expired}. */
    public void expired(Name name) {
        observer.expired(name);
    }

    /** Passes the observer on to the namespace that replaces this one. */
    public void replaceBy(Namespace next) {
        next.observer = observer;
        observer.replaced();
    }

    public Name root() {
        return root;
    }

    public boolean isRoot(Name name) {
        return name.equals(root);
    }

    @Nullable
    public Node find(Name name) {
        return nodes.get(name);
    }

    /** Same as {@link Name#parent}. A command asks for the same parent several times, so this saves copying and hashing its path again. */
    public @Nullable Name parentOf(Name name) {
        if (lastParent.isAbove(name)
                && name.path().indexOf('/', lastParent.path().length() + 1) < 0) {
            return lastParent;
        }
        Name parent = name.parent();
        lastParent = parent == null ? root : parent;
        return parent;
    }

    /** The node at {@code name}, which must exist. */
    public Node at(Name name) {
        return Check.present(nodes.get(name), "a node that must exist is missing");
    }

    /**
     * The next name above from which {@code name} can inherit ACLs, or null for the root. That is the parent, unless it is missing and
     * too deep for a rule. A binary search then finds the nearest that exists or is not so deep.
     */
    public @Nullable Name inheritsFrom(Name name) {
        Name parent = parentOf(name);
        Name found = parent == null || nodes.containsKey(parent) ? parent : name.shallowParent();
        if (parent == null || found == null) {
            return null;
        }
        String path = name.path();
        for (int low = found.path().length() + 1, high = parent.path().length(); low < high; ) {
            int middle = (low + high) >>> 1;
            Name above = new Name(path.substring(0, path.indexOf('/', middle)));
            if (nodes.containsKey(above)) {
                found = above;
                low = above.path().length() + 1;
            } else {
                high = middle;
            }
        }
        return found;
    }

    /** Adds or replaces a node. The caller updates the parent. */
    public void put(Node node) {
        Node before = nodes.put(node.name(), node);
        if (before == null) {
            names.add(node.name());
        }
        changed(node.name(), before);
        observer.changed(
                node.name(),
                before != null
                        && (before.aclGeneration() != node.aclGeneration()
                                || !before.acl().equals(node.acl())));
        count(before, node);
    }

    /** Adds the next node of a checkpoint, which has them in name order. The order and the sum are missing until {@link #endLoad}. */
    public void load(Node node) {
        Node before = nodes.put(node.name(), node);
        if (before == null) {
            loaded.add(node.name());
        }
        count(before, node);
    }

    /** Completes {@link #load}. {@code ofHashes} becomes the {@link #sum}. */
    public void endLoad(long ofHashes) {
        names = AscendingNames.toTree(loaded);
        names.add(root);
        loaded = new ArrayList<>(0);
        unsummed.clear();
        sum = ofHashes;
    }

    /** The sum of the hashes of all nodes. Throws {@link WireException} if a content does not match its checksum. */
    public long checkedSum() {
        long all = 0;
        for (Node node : nodes.values()) {
            if (!node.hasItsContent()) {
                throw new WireException("the content of '" + node.name() + "' does not match its checksum");
            }
            all += node.hash();
        }
        return all;
    }

    private void count(@Nullable Node before, Node node) {
        charge(node, node.heapBytesBeyond(before), before == null ? Lock.NEW : before.lock(), node.lock());
        totals.changed(before, node);
        restricted += (isRestricted(node) ? 1 : 0) - (before != null && isRestricted(before) ? 1 : 0);
        index(node.name(), before == null ? Lock.NEW : before.lock(), node.lock());
        index(emptied, node.name(), before != null && before.isEmptied(), node.isEmptied());
        index(
                jobs,
                node.name(),
                before != null && JobFile.isRecord(before.content()),
                JobFile.isRecord(node.content()));
    }

    /** The creator pays for a node, and each user of its lock for itself. */
    private void charge(Node node, long moreBytes, Lock before, Lock now) {
        owners.add(node.creator(), moreBytes);
        heapBytes += moreBytes + now.chargeBeyond(before, node.name(), owners);
    }

    private void index(Name name, Lock before, Lock now) {
        index(locksInUse, name, before.isInUse(), now.isInUse());
        index(contended, name, before.isContended(), now.isContended());
        index(grantable, name, before.grantsNext(), now.grantsNext());
        holds += now.holders().size() - before.holders().size();
        if (now.queue().size() != before.queue().size()) {
            countQueue(before.queue().size(), -1);
            countQueue(now.queue().size(), 1);
        }
    }

    private void countQueue(int length, int more) {
        if (length > 0) {
            queueLengths.merge(length, more, (count, added) -> count + added == 0 ? null : count + added);
        }
    }

    private static void index(Set<Name> index, Name name, boolean was, boolean is) {
        if (is && !was) {
            index.add(name);
        } else if (was && !is) {
            index.remove(name);
        }
    }

    /** Removes a node. The caller updates the parent. */
    public void remove(Name name) {
        Node gone = Check.present(nodes.remove(name), "only a node that is there can go");
        names.remove(name);
        charge(gone, -gone.heapBytesBeyond(null), gone.lock(), Lock.NEW);
        totals.changed(gone, null);
        restricted -= isRestricted(gone) ? 1 : 0;
        changed(name, gone);
        observer.changed(name, false);
        index(name, gone.lock(), Lock.NEW);
        index(emptied, name, gone.isEmptied(), false);
        index(jobs, name, JobFile.isRecord(gone.content()), false);
    }

    private void changed(Name name, @Nullable Node before) {
        if (!unsummed.containsKey(name)) {
            unsummed.put(name, before == null ? 0 : before.hash());
        }
        if (unsummed.size() == MAX_UNSUMMED) {
            sum();
        }
        if (copy != null) {
            copy.changed(name, before);
        }
        for (int i = 0; i < undo.size(); i++) {
            undo.get(i).changed(name, before);
        }
    }

    private static boolean isRestricted(Node node) {
        return !node.acl().isOpen();
    }

    /** Whether any node names an ACL. */
    public boolean isAnyRestricted() {
        return restricted > 0;
    }

    @Override
    public long heapBytes() {
        return heapBytes - totals.usedDrainRoomBytes();
    }

    @Override
    public long heapBytesOf(String owner) {
        return owners.of(owner);
    }

    /** The sizes of the cell and of the directories in its root. */
    public Totals totals() {
        return totals;
    }

    /** Starts to record the old values of nodes that change and whose names are {@code wanted}, until {@link #endNotes}. */
    public void beginNotes(Predicate<Name> wanted) {
        undo.add(new Notes(wanted));
    }

    /** The old values of the nodes that changed since {@link #beginNotes}; empty if there was no node. */
    public Map<Name, Optional<Node>> endNotes() {
        return undo.removeLast().originals;
    }

    /** {@code top} and the names of all nodes below it, children before their parents. */
    public List<Name> subtree(Name top) {
        List<Name> found = lastIn(NameRange.below(top), null, Integer.MAX_VALUE);
        found.add(top);
        return found;
    }

    /**
     * The last names that begin with the start of a range, the very last first. So children come before their parents.
     *
     * @param before the name that an earlier call returned last, or null
     */
    public List<Name> lastIn(NameRange range, @Nullable Name before, int limit) {
        NavigableSet<Name> all = range.within(names);
        Iterator<Name> earlier = (before == null ? all : all.headSet(before, false)).descendingIterator();
        List<Name> found = new ArrayList<>();
        while (found.size() < limit && earlier.hasNext()) {
            found.add(earlier.next());
        }
        return found;
    }

    /** Whether a lock in the range is in use. */
    public boolean hasLockIn(NameRange range) {
        return range.coversAny(locksInUse);
    }

    /** Whether a lock below {@code name} is in use. */
    public boolean hasLockBelow(Name name) {
        return !NameRange.below(name).within(locksInUse).isEmpty();
    }

    /** The locks with a queue or a lock-delay. Callers must not change the set. */
    public NavigableSet<Name> contended() {
        return contended;
    }

    /** The first {@linkplain Node#isEmptied emptied} node after {@code after}, or of all if that is null. Null if there is none. */
    public @Nullable Node emptiedAfter(@Nullable Name after) {
        Name name = emptied.higher(after == null ? root : after);
        return name == null ? null : at(name);
    }

    /** The locks that the first in their queue could get. Callers must not change the set. */
    public NavigableSet<Name> grantable() {
        return grantable;
    }

    /**
     * The direct children of a directory in name order. Skips everything below them, so the cost does not depend on it.
     *
     * @param after last component of the previous child, or empty for the start
     * @param limit maximum number of children
     */
    public List<Node> children(Name directory, String after, int limit) {
        List<Node> children = new ArrayList<>();
        Iterator<Name> rest = namesAfter(directory.child(after));
        while (children.size() < limit && rest.hasNext()) {
            Name found = rest.next();
            if (!directory.isAbove(found)) {
                break;
            }
            int slash = found.path().indexOf('/', directory.path().length() + 1);
            if (slash < 0) {
                children.add(at(found));

            } else {
                rest = namesBeyond(new Name(found.path().substring(0, slash)));
            }
        }
        return children;
    }

    /** The names of the locks in use at or below {@code prefix} and after {@code after}, in name order. */
    public Stream<Name> locksInUse(Name prefix, @Nullable Name after) {
        Name first = prefix.child("");
        Name end = beyond(prefix);
        if (after == null || after.compareTo(first) < 0) {
            boolean topFirst = locksInUse.contains(prefix) && (after == null || after.compareTo(prefix) < 0);
            return Stream.concat(topFirst ? Stream.of(prefix) : Stream.empty(), locksInUse.subSet(first, end).stream());
        }
        return after.compareTo(end) < 0 ? locksInUse.subSet(after, false, end, false).stream() : Stream.empty();
    }

    private static Name beyond(Name name) {
        return new Name(name.path() + BEYOND);
    }

    /** The records of the jobs at and below {@code top} in name order, beginning after {@code after} unless that is null. */
    public Stream<JobFile> jobs(Name top, @Nullable Name after) {
        NavigableSet<Name> later = after == null ? jobs : jobs.tailSet(after, false);
        Name start = new Name(top.path() + "/");
        NavigableSet<Name> fromStart = after == null || after.compareTo(start) < 0 ? jobs.tailSet(start, true) : later;
        // The stream of a subset would count its elements first, so this method iterates.
        Iterator<Name> rest = fromStart.iterator();
        Stream<Name> below =
                Stream.generate(() -> rest.hasNext() ? rest.next() : top).takeWhile(top::isAbove);
        return Stream.concat(Stream.of(top).filter(later::contains), below).map(name -> {
            Node node = at(name);
            List<Lock.Hold> holders = node.lock().holders();
            return new JobFile(
                    name,
                    node.content(),
                    holders.isEmpty() ? 0 : holders.getFirst().token());
        });
    }

    /** The names after {@code after} in order, or all if that is null. */
    public Iterator<Name> namesAfter(@Nullable Name after) {
        return Collections.unmodifiableSet(after == null ? names : names.tailSet(after, false))
                .iterator();
    }

    /** The names that come after all that is below {@code node}, in order. */
    public Iterator<Name> namesBeyond(Name node) {
        return Collections.unmodifiableSet(names.tailSet(beyond(node), true)).iterator();
    }

    /** All nodes in name order. */
    public List<Node> nodes() {
        return names.stream().map(this::at).toList();
    }

    public int size() {
        return nodes.size();
    }

    /** Begins a copy of all nodes as they are now. An earlier incomplete copy becomes invalid. */
    public Copy copy() {
        Copy begun = new Copy();
        copy = begun;
        return begun;
    }

    /**
     * All nodes as they were at one moment, copied in steps while they change. If a node changes before it is copied,
     * its old value is kept ("Paxos Made Live", section 5.5: a shadow).
     */
    public final class Copy {
        private final List<Node> copied = new ArrayList<>(nodes.size());
        /** The old values of nodes that changed before they were copied; empty if there was no node. */
        private final TreeMap<Name, Optional<Node>> before = new TreeMap<>();

        private @Nullable Name last;

        private void changed(Name name, @Nullable Node was) {
            if (last == null || name.compareTo(last) > 0) {
                before.putIfAbsent(name, Optional.ofNullable(was));
            }
        }

        /** Copies up to {@code most} more nodes. Returns whether the copy is complete. */
        public boolean advance(int most) {
            Iterator<Name> ahead = (last == null ? names : names.tailSet(last, false)).iterator();
            Name next = ahead.hasNext() ? ahead.next() : null;
            for (int i = 0; i < most; i++) {
                Name changed = before.isEmpty() ? null : before.firstKey();
                if (changed != null && (next == null || changed.compareTo(next) <= 0)) {
                    last = changed;
                    before.pollFirstEntry().getValue().ifPresent(copied::add);
                    if (changed.equals(next)) {
                        next = ahead.hasNext() ? ahead.next() : null;
                    }
                } else if (next != null) {
                    last = next;
                    copied.add(at(next));
                    next = ahead.hasNext() ? ahead.next() : null;
                } else {
                    copy = copy == this ? null : copy;
                    return true;
                }
            }
            return false;
        }

        /** The nodes in name order, once the copy is complete. */
        public List<Node> nodes() {
            return copied;
        }
    }

    /** The number of holders of all locks. */
    public long holdCount() {
        return holds;
    }

    public int longestQueue() {
        return queueLengths.isEmpty() ? 0 : queueLengths.lastKey();
    }

    public int lockCount() {
        return locksInUse.size();
    }

    @Override
    public long sum() {
        unsummed.forEach((name, hashBefore) -> {
            Node node = nodes.get(name);
            sum += (node == null ? 0 : node.hash()) - hashBefore;
        });
        unsummed.clear();
        return sum;
    }

    @Override
    public long recomputedSum() {
        return nodes.values().stream().mapToLong(Node::recomputedHash).sum();
    }
}
