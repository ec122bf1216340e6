package io.lockservice.api;

import io.lockservice.text.Utf8;
import org.jspecify.annotations.Nullable;

/**
 * A file beside an instance of a service, with something that its program must not overwrite, or its callers must not see. Its name is a prefix
 * and the id of the instance. So it has the ACLs of the service, and it stays when the program registers again.
 */
public enum InstanceMark {
    /** An operator or its team has drained the instance. */
    DRAIN(".drain:"),

    /** The result of the cell's health checks. */
    CHECK(".check:"),
    /** The headers that the check sends. The instance's program writes them, and others cannot read them. */
    HEADERS(".headers:");

    private static final int INSTANCE_DEPTH = 3;

    private final String prefix;

    InstanceMark(String prefix) {
        this.prefix = prefix;
    }

    /** The kind of mark that has this name, or null if it is the name of something else. */
    public static @Nullable InstanceMark of(Name name) {
        if (name.isIn("services") && name.depth() == INSTANCE_DEPTH) {
            for (InstanceMark each : values()) {
                if (name.leaf().startsWith(each.prefix)) {
                    return each;
                }
            }
        }
        return null;
    }

    /** Whether a node of this name is a drain or a result, or would put a directory in the place of one. */
    public static boolean reserves(Name name) {
        Name at = name.isIn("services") ? name : null;
        while (at != null && at.depth() > INSTANCE_DEPTH) {
            at = at.parent();
        }
        InstanceMark mark = at == null ? null : of(at);
        return mark == DRAIN || mark == CHECK;
    }

    /** Whether the instance's id leaves room for the prefix. */
    public boolean fitsBeside(Name instance) {
        return Utf8.length(prefix + instance.leaf()) <= Name.MAX_COMPONENT_BYTES;
    }

    /** The name of this mark of an instance. It is valid only if the mark {@link #fitsBeside fits}. */
    public Name beside(Name instance) {
        return sibling(instance, prefix + instance.leaf());
    }

    /** The instance that a mark of this kind is about. */
    public Name instanceOf(Name mark) {
        return sibling(mark, mark.leaf().substring(prefix.length()));
    }

    private static Name sibling(Name name, String leaf) {
        return new Name(name.path().substring(0, name.path().lastIndexOf('/') + 1) + leaf);
    }
}
