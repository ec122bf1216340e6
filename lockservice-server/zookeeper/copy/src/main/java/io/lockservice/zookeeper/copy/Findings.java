package io.lockservice.zookeeper.copy;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** What a run has to say before it writes. An obstacle stops it, and a warning does not. */
final class Findings {
    private static final int FEW = 10;

    private record Finding(boolean isObstacle, String text, SortedSet<String> paths) {}

    private final List<Finding> all = new ArrayList<>();

    void obstacle(String text) {
        all.add(new Finding(true, text, new TreeSet<>()));
    }

    /** Does nothing if there are no paths. */
    void obstacle(String text, Address address, Collection<String> paths) {
        add(true, text, address, paths);
    }

    void warning(String text) {
        all.add(new Finding(false, text, new TreeSet<>()));
    }

    /** Does nothing if there are no paths. */
    void warning(String text, Address address, Collection<String> paths) {
        add(false, text, address, paths);
    }

    private void add(boolean isObstacle, String text, Address address, Collection<String> paths) {
        if (!paths.isEmpty()) {
            all.add(new Finding(
                    isObstacle,
                    text,
                    paths.stream().map(address::resolve).collect(Collectors.toCollection(TreeSet::new))));
        }
    }

    boolean hasObstacles() {
        return all.stream().anyMatch(Finding::isObstacle);
    }

    /** The obstacles come last, where a reader looks first. Unless {@code namesAll}, each finding names only a few znodes. */
    void print(PrintWriter out, boolean namesAll) {
        all.sort(Comparator.comparing(Finding::isObstacle));
        for (Finding each : all) {
            out.println((each.isObstacle() ? "obstacle: " : "warning: ") + each.text());
            int shown = namesAll ? each.paths().size() : FEW;
            each.paths().stream().limit(shown).forEach(path -> out.println("  " + path));
            if (each.paths().size() > shown) {
                out.println("  and " + Progress.number(each.paths().size() - shown) + " more, which --dry-run lists");
            }
        }
    }
}
