package io.lockservice.api;

import java.util.Locale;

/** The kind of a node. Every node also has a lock. */
public enum NodeKind {
    /** A node with content. Its children can only be lock nodes, or files that {@link Request.CreateFile} has created. */
    FILE,
    /** A node that has children and no content. */
    DIRECTORY;

    private final String label = name().toLowerCase(Locale.ROOT);

    /** The name used in JSON. */
    public String label() {
        return label;
    }
}
