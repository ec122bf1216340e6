package io.lockservice.api;

import io.lockservice.text.Utf8;
import org.jspecify.annotations.Nullable;

/**
 * The kinds of sidecar files, called <i>marks</i>, that can be stored next to the file of a service instance. A mark holds data that the
 * instance's program must not overwrite, or that the service's clients must not see. The mark's name is a prefix followed by the instance's
 * id. Because a mark is a separate file in the service's directory, it has the service's ACLs and is preserved when the program registers
 * again.
 */
public enum InstanceMark {
    /** Marks an instance that an operator or the service's team has drained. */
    DRAIN(".drain:"),

    /** The result of the cell's health checks. */
    CHECK(".check:"),
    /** The HTTP headers that the cell's health check sends. The instance's program writes them, and others cannot read them. */
    HEADERS(".headers:");

    private static final int INSTANCE_FILE_DEPTH = 3;

    private final String prefix;

    InstanceMark(String prefix) {
        this.prefix = prefix;
    }

    /** Returns the kind of mark that the file {@code name} holds, or null if that file is not a mark of a service instance. */
    public static @Nullable InstanceMark of(Name name) {
        if (name.isIn("services") && name.depth() == INSTANCE_FILE_DEPTH) {
            for (InstanceMark each : values()) {
                if (name.leaf().startsWith(each.prefix)) {
                    return each;
                }
            }
        }
        return null;
    }

    /**
     * Whether {@code name} is a {@link #DRAIN} or {@link #CHECK} file, or is below one. Writes to these names are restricted, because the
     * files decide whether an instance gets traffic.
     */
    public static boolean reserves(Name name) {
        Name at = name.isIn("services") ? name : null;
        while (at != null && at.depth() > INSTANCE_FILE_DEPTH) {
            at = at.parent();
        }
        InstanceMark mark = at == null ? null : of(at);
        return mark == DRAIN || mark == CHECK;
    }

    /**
     * Whether a sidecar file of this kind can be named after the service instance {@code instance}. The file name, a prefix followed by the
     * instance's id, must not exceed {@link Name#MAX_COMPONENT_BYTES}.
     */
    public boolean fitsBeside(Name instance) {
        return Utf8.length(prefix + instance.leaf()) <= Name.MAX_COMPONENT_BYTES;
    }

    /**
     * Returns the name of the sidecar file of this kind for the service instance {@code instance}. The name is valid only if
     * {@link #fitsBeside} returns true.
     */
    public Name beside(Name instance) {
        return sibling(instance, prefix + instance.leaf());
    }

    /** Returns the name of the service instance's file to which the file {@code mark} belongs. */
    public Name instanceOf(Name mark) {
        return sibling(mark, mark.leaf().substring(prefix.length()));
    }

    private static Name sibling(Name name, String leaf) {
        return new Name(name.path().substring(0, name.path().lastIndexOf('/') + 1) + leaf);
    }
}
