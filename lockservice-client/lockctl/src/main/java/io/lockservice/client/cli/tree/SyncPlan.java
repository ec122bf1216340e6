package io.lockservice.client.cli.tree;

import io.lockservice.client.cli.shell.CommandFailure;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/** Compares two trees, and says what makes the target equal to the source, or why that cannot be done. */
final class SyncPlan {
    private static final int MAX_SHOWN = 10;

    private final Tree source;
    private final Tree target;
    private final boolean prunes;
    private final List<TreeChange> writes = new ArrayList<>();
    private final List<TreeChange> clearing = new ArrayList<>();
    private final List<TreeChange> pruning = new ArrayList<>();
    private final List<String> obstacles = new ArrayList<>();
    private final List<String> spared = new ArrayList<>();

    /** The paths in the target that have a counterpart of the same kind. */
    private final Set<String> matched = new HashSet<>();

    /** The paths that are a file on one side and a directory on the other. */
    private final Set<String> replaced = new HashSet<>();

    /** The paths in the target that must not be deleted, each with the special one that is the reason. */
    private final Map<String, String> kept = new HashMap<>();

    /** {@code isSame} gets the paths of two files of one length, in the source and in the target. */
    SyncPlan(Tree source, Tree target, boolean prunes, BiPredicate<String, String> isSame) {
        this.source = source;
        this.target = target;
        this.prunes = prunes;
        for (String special : target.specials().keySet()) {
            String path = special;
            while (kept.putIfAbsent(path, special) == null) {
                path = Tree.parent(path);
            }
        }
        source.specials().forEach((path, special) -> {
            if (!special.isHarmless()) {
                obstacles.add(source.name(path) + " " + special.why());
            }
        });
        LookalikeNames spellings = new LookalikeNames(source, target);
        source.entries().forEach((from, entry) -> compare(from, spellings.inTarget(from), entry, isSame));
        if (prunes) {
            target.entries().descendingMap().forEach(this::prune);
        }
    }

    private void compare(String from, String path, Tree.Entry entry, BiPredicate<String, String> isSame) {
        Tree.Entry old = target.entries().get(path);
        if (old != null && old.isDirectory() == entry.isDirectory()) {
            matched.add(path);
            if (!entry.isDirectory() && !(old.length() == entry.length() && isSame.test(from, path))) {
                writes.add(new TreeChange(TreeChange.Action.UPDATE, path, from, entry, old.length()));
            }
            return;
        }
        String reason = kept.get(path);
        if (reason != null) {
            obstacles.add(target.name(reason) + " is in the way: it " + why(reason));
        } else if (old != null && !prunes) {
            obstacles.add(target.name(path) + " is a " + kind(old) + " and would become a " + kind(entry)
                    + "; --prune allows that");
        } else if (old != null) {
            replaced.add(path);
        }
        writes.add(new TreeChange(TreeChange.Action.CREATE, path, from, entry));
    }

    private void prune(String path, Tree.Entry entry) {
        if (matched.contains(path)) {
            return;
        }
        if (!kept.containsKey(path)) {
            (isInTheWay(path) ? clearing : pruning).add(new TreeChange(TreeChange.Action.DELETE, path, path, entry));
        } else if (!entry.isDirectory()) {
            spared.add(target.name(path) + " (" + why(Objects.requireNonNull(kept.get(path))) + ")");
        }
    }

    private boolean isInTheWay(String path) {
        return replaced.contains(path) || (!path.isEmpty() && isInTheWay(Tree.parent(path)));
    }

    private String why(String special) {
        return Objects.requireNonNull(target.specials().get(special)).why();
    }

    private static String kind(Tree.Entry entry) {
        return entry.isDirectory() ? "directory" : "file";
    }

    /** The changes, with deletions as late as possible: a reader then finds a renamed file under one of its names. */
    List<TreeChange> writingFirst() {
        return Stream.of(clearing, writes, pruning).flatMap(List::stream).toList();
    }

    /** The changes, with the deletions first: a file system may take a new name for an old one that differs in case. */
    List<TreeChange> deletingFirst() {
        return Stream.of(clearing, pruning, writes).flatMap(List::stream).toList();
    }

    /** Adds a reason why nothing may be changed. */
    void forbid(String why) {
        obstacles.add(why);
    }

    /** Throws unless all changes can be made. */
    void requirePossible() {
        if (!obstacles.isEmpty()) {
            throw CommandFailure.refused(
                    "not-copied", "nothing was changed: " + some(obstacles, ". ") + ". --exclude leaves a name out");
        }
    }

    /** What the user may expect to be copied or deleted, but is not. */
    List<String> notes() {
        List<String> leftOut = source.specials().entrySet().stream()
                .filter(each -> !source.entries().containsKey(each.getKey())
                        && !each.getValue().why().equals(Exclusions.ON_REQUEST)
                        && !each.getValue().why().equals(Exclusions.OF_VERSION_CONTROL))
                .map(each -> each.getKey() + " (" + each.getValue().why() + ")")
                .toList();
        List<String> notes = new ArrayList<>();
        if (!leftOut.isEmpty()) {
            notes.add("left out: " + some(leftOut, ", "));
        }
        if (!spared.isEmpty()) {
            notes.add("not deleted: " + some(spared, ", "));
        }
        return notes;
    }

    private static String some(List<String> all, String between) {
        return String.join(between, all.subList(0, Math.min(MAX_SHOWN, all.size())))
                + (all.size() > MAX_SHOWN ? ", and " + (all.size() - MAX_SHOWN) + " more" : "");
    }
}
