package io.lockservice.api;

import io.lockservice.text.Utf8;
import org.jspecify.annotations.Nullable;

/**
 * The kinds of <i>marks</i>: extra files that are stored next to the file of a service instance. A mark's file name is a prefix followed by
 * the instance's id, such as {@code .drain:web-1}.
 *
 * <p>Marks hold data that the instance's program must not overwrite, or that the service's clients must not see. As separate files in the
 * service's directory, they have the service's ACLs and survive when the program registers again.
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

    /**
     * Returns the kind of mark, based on the prefix of the file name. Returns null unless the file is directly in a service's directory and
     * has a known prefix, such as {@code .drain:}.
     */
    public static @Nullable InstanceMark of(Name name) {
        if (name.isIn(Name.SERVICES) && name.depth() == INSTANCE_FILE_DEPTH) {
            for (InstanceMark each : values()) {
                if (name.leaf().startsWith(each.prefix)) {
                    return each;
                }
            }
        }
        return null;
    }

    /**
     * Whether {@code name} is at or below a file that stores a service instance's {@linkplain #DRAIN drain status} or
     * {@linkplain #CHECK health check result}. Writes to these names are restricted, because the files decide whether the instance gets
     * traffic.
     */
    public static boolean reserves(Name name) {
        Name at = name.isIn(Name.SERVICES) ? name : null;
        while (at != null && at.depth() > INSTANCE_FILE_DEPTH) {
            at = at.parent();
        }
        InstanceMark mark = at == null ? null : of(at);
        return mark == DRAIN || mark == CHECK;
    }

    /**
     * Whether the id of a service instance is short enough to be used in this mark's file name. The prefix and the id together must not
     * exceed {@link Name#MAX_COMPONENT_BYTES}.
     */
    public boolean fitsBeside(Name instance) {
        return Utf8.length(prefix + instance.leaf()) <= Name.MAX_COMPONENT_BYTES;
    }

    /**
     * Returns the name of the file that stores this mark for a service instance, such as {@code .drain:web-1} next to {@code web-1}. The
     * name is valid only if {@link #fitsBeside} returns true.
     */
    public Name beside(Name instance) {
        return sibling(instance, prefix + instance.leaf());
    }

    /** Returns the name of the service instance that {@code mark} belongs to, such as {@code web-1} for {@code .drain:web-1}. */
    public Name instanceOf(Name mark) {
        return sibling(mark, mark.leaf().substring(prefix.length()));
    }

    private static Name sibling(Name name, String leaf) {
        return new Name(name.path().substring(0, name.path().lastIndexOf('/') + 1) + leaf);
    }
}
