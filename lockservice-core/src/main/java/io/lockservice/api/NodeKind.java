package io.lockservice.api;

import java.util.Locale;

/** The kind of a node. Every node also has a lock. */
public enum NodeKind {
    /** A node with content. A file can have children, but only nodes that were created for a lock or by {@link Request.CreateFile}. */
    FILE,
    /** A node that has children and no content. */
    DIRECTORY;

    private final String label = name().toLowerCase(Locale.ROOT);

    /** The name used in JSON. */
    public String label() {
        return label;
    }
}
