package io.lockservice.api;

/**
 * The location of the <i>leader marks</i> of a service. A leader mark is a file that gives one instance a tag for as long as a sequencer is
 * valid. The marks are in a subdirectory of the service, so they have its ACLs and are deleted with it.
 */
public final class LeaderMarks {
    private static final String DIRECTORY = ".leaders";
    private static final int DIRECTORY_DEPTH = 3;

    private LeaderMarks() {}

    /** Returns the directory that contains the leader marks of a service. */
    public static Name directoryOf(Name service) {
        return service.child(DIRECTORY);
    }

    /** Returns whether {@code name} is the directory of the leader marks of a service. */
    public static boolean isDirectory(Name name) {
        return name.isIn(Name.SERVICES) && name.depth() == DIRECTORY_DEPTH && name.hasLeaf(DIRECTORY);
    }

    /** Returns whether {@code name} is directly in such a directory. */
    public static boolean isMark(Name name) {
        Name parent = name.isIn(Name.SERVICES) && name.depth() == DIRECTORY_DEPTH + 1 ? name.parent() : null;
        return parent != null && parent.hasLeaf(DIRECTORY);
    }
}
