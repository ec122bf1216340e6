package io.lockservice.api;

import java.util.Locale;

/** The kind of a node. Every node also has a lock. */
public enum NodeKind {
    /**
     * A node with content. A file normally has no children, with these exceptions:
     *
     * <ul>
     *   <li>Acquiring a lock can create the lock's node below a file that no session owns.
     *   <li>{@link Request.CreateFile} can create a child of a permanent file.
     *   <li>A permanent file with {@linkplain Ledger ZooKeeper metadata} can have any kind of child.
     * </ul>
     */
    FILE,
    /** A node that has children and no content. */
    DIRECTORY;

    private final String label = name().toLowerCase(Locale.ROOT);

    /** The name used in JSON. */
    public String label() {
        return label;
    }
}
