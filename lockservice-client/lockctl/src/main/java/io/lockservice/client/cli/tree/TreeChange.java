package io.lockservice.client.cli.tree;

import java.util.Locale;

/**
 * One difference between two trees, as what has to happen to the target.
 *
 * @param path the path in the target
 * @param from the path in the source, whose accents may be encoded differently
 * @param entry what is created, written or deleted
 * @param oldLength the length in bytes of the file that is updated, or 0
 */
record TreeChange(Action action, String path, String from, Tree.Entry entry, long oldLength) {
    TreeChange(Action action, String path, String from, Tree.Entry entry) {
        this(action, path, from, entry, 0);
    }

    enum Action {
        CREATE,
        UPDATE,
        DELETE;

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    boolean writesFile() {
        return action != Action.DELETE && !entry.isDirectory();
    }
}
