package io.lockservice.server.driver;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The lengths of the paths that have recursive watches. To look up each level of a deep path would copy it a thousand times. */
public final class PathLengths {
    private final Map<Integer, Integer> counts = new HashMap<>();

    /** No path. */
    public PathLengths() {}

    /** Counts a path that was added, for 1, or removed, for -1. */
    public void count(String path, int change) {
        counts.merge(path.length(), change, (had, more) -> had + more == 0 ? null : had + more);
    }

    /** Those of the paths above {@code path} that are as long as a counted one, the nearest first. */
    public List<String> above(String path) {
        List<String> found = new ArrayList<>(0);
        for (int slash = path.lastIndexOf('/');
                slash >= 0 && !counts.isEmpty();
                slash = path.lastIndexOf('/', slash - 1)) {
            int length = Math.max(1, slash);
            if (length < path.length() && counts.containsKey(length)) {
                found.add(path.substring(0, length));
            }
        }
        return found;
    }
}
