package io.lockservice.client.cli.tree;

import java.util.NavigableMap;
import java.util.TreeMap;

/** One side of an export or import: its files and directories by path, and the entries that cannot be copied. Parents sort before their children. */
final class Tree {
    /** The path of the top. */
    static final String TOP = "";

    /** A file with its length in bytes, or a directory. */
    record Entry(boolean isDirectory, long length) {
        static final Entry DIRECTORY = new Entry(true, 0);
    }

    /**
     * Why something is neither copied nor deleted.
     *
     * @param why the end of a sentence that begins with its name
     * @param isHarmless whether a copy is complete without it
     */
    record Special(String why, boolean isHarmless) {}

    private final String top;
    private final NavigableMap<String, Entry> entries = new TreeMap<>();
    private final NavigableMap<String, Special> specials = new TreeMap<>();

    /** {@code top} is how messages name the top. */
    Tree(String top) {
        this.top = top;
    }

    NavigableMap<String, Entry> entries() {
        return entries;
    }

    /** A path that also has an entry is copied and written as usual, but not deleted. */
    NavigableMap<String, Special> specials() {
        return specials;
    }

    void leaveOut(String path, String why) {
        specials.put(path, new Special(why, true));
    }

    void cannotCopy(String path, String why) {
        specials.put(path, new Special(why, false));
    }

    /** The whole name of a path. */
    String name(String path) {
        return path.isEmpty() ? top : top + (top.endsWith("/") ? "" : "/") + path;
    }

    /** The top is its own parent. */
    static String parent(String path) {
        return path.substring(0, Math.max(0, path.lastIndexOf('/')));
    }

    static String leaf(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    static String child(String directory, String leaf) {
        return directory.isEmpty() ? leaf : directory + "/" + leaf;
    }
}
