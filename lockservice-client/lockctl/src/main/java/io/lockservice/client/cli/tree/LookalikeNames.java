package io.lockservice.client.cli.tree;

import java.text.Normalizer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Deals with different names that look the same. Unicode has two forms of an accented letter, and some file systems of macOS change
 * the one into the other. An export or import must not duplicate a file that the target has in the other form.
 */
final class LookalikeNames {
    private final Tree source;
    private final Tree target;
    private final Map<String, String> targetByForm = new HashMap<>();
    private final Map<String, String> respelled = new HashMap<>();

    LookalikeNames(Tree source, Tree target) {
        this.source = source;
        this.target = target;
        target.entries().keySet().stream()
                .filter(path -> !LocalNames.isAscii(path))
                .forEach(path -> targetByForm.put(composed(path), path));
    }

    /** The path in the target for one in the source. Ask for a directory before its children. */
    String inTarget(String from) {
        if (LocalNames.isAscii(from)) {
            return from;
        }
        String parent = respelled.getOrDefault(Tree.parent(from), Tree.parent(from));
        String path = Tree.child(parent, Tree.leaf(from));
        String twin = target.entries().containsKey(path) ? null : targetByForm.remove(composed(path));
        if (twin != null
                && Tree.parent(twin).equals(parent)
                && !source.entries().containsKey(Tree.child(Tree.parent(from), Tree.leaf(twin)))) {
            path = twin;
        }
        if (!path.equals(from)) {
            respelled.put(from, path);
        }
        return path;
    }

    /** A new path and another one that differ only in case or in the form of accents, after these changes; empty if there are none. */
    static List<String> lookalikes(Tree target, List<TreeChange> changes) {
        Set<String> staying = new HashSet<>(target.entries().keySet());
        staying.addAll(target.specials().keySet());
        changes.stream()
                .filter(change -> change.action() == TreeChange.Action.DELETE)
                .forEach(change -> staying.remove(change.path()));
        Map<String, String> byLook = new HashMap<>();
        staying.forEach(path -> byLook.put(folded(path), path));
        for (TreeChange change : changes) {
            String other = change.action() == TreeChange.Action.CREATE
                    ? byLook.putIfAbsent(folded(change.path()), change.path())
                    : null;
            if (other != null && !other.equals(change.path())) {
                return List.of(other, change.path());
            }
        }
        return List.of();
    }

    private static String folded(String path) {
        return composed(path).toLowerCase(Locale.ROOT);
    }

    /** The form in which an accented letter is one character. */
    static String composed(String path) {
        return Normalizer.normalize(path, Normalizer.Form.NFC);
    }
}
